package harddisk

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

const timelineStep = time.Second / 2

// printTimeline prints the work of each disk in each step of a repair, on the standard error.
func printTimeline(t testing.TB, readings []reading, caused time.Time) {
	var text strings.Builder
	text.WriteString("seconds, requests/s, CPU %; for each disk: busy %, seeks/s, MB/s read, MB/s written\n")
	from := readings[0]
	for _, to := range readings[1:] {
		if to.time.Sub(from.time) < timelineStep {
			continue
		}
		seconds := to.time.Sub(from.time).Seconds()
		fmt.Fprintf(&text, "%5.1f %4.0f %3.0f", to.time.Sub(caused).Seconds(), float64(to.answered-from.answered)/seconds, to.cpu.percentSince(from.cpu))
		for i := range to.disks {
			work := to.disks[i].Since(from.disks[i])
			fmt.Fprintf(&text, " | %3.0f %3.0f %3.0f %3.0f", 100*work.Head.Seconds()/seconds, float64(work.Seeks)/seconds,
				float64(work.ReadBytes)/1e6/seconds, float64(work.WrittenBytes)/1e6/seconds)
		}
		text.WriteByte('\n')
		from = to
	}
	_, err := os.Stderr.WriteString(text.String())
	must(t, err)
}
