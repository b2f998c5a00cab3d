package integration

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

// BenchmarkTimingIdleNode measures a sole node with some thousand objects, once their writes are half a minute old.
func BenchmarkTimingIdleNode(b *testing.B) {
	const objects, window = 3000, time.Minute
	measure(b, func(t testing.TB) {
		n := startRealFleet(t, 1).nodes[0]
		c := newRaw(n)
		importOK(t, makeBucket(t.Context(), c, "photos"))
		for i := range objects {
			r, err := c.do(t.Context(), call{method: "PUT", path: fmt.Sprint("/photos/", i), body: make([]byte, 4096)})
			if err != nil || r.status != http.StatusOK {
				t.Fatalf("object %d: %v, %v", i, r, err)
			}
		}
		<-time.After(window / 2)
		cpu, switches := cpuSeconds(t, n), contextSwitches(t, n)
		<-time.After(window)
		record(t, "cpu-percent", 100*(cpuSeconds(t, n)-cpu)/window.Seconds())
		record(t, "wakeups/s", (contextSwitches(t, n)-switches)/window.Seconds())
	}, atMost("cpu-percent", 0.5), atMost("wakeups/s", 100))
}

// contextSwitches returns how often the threads of a running node have left a processor, voluntarily or not.
func contextSwitches(t testing.TB, n *node) (sum float64) {
	threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", n.cmd.Process.Pid))
	importOK(t, err)
	for _, thread := range threads {
		status, err := os.ReadFile(thread)
		importOK(t, err)
		for line := range strings.Lines(string(status)) {
			if _, value, ok := strings.Cut(line, "voluntary_ctxt_switches:"); ok {
				count, err := strconv.ParseFloat(strings.TrimSpace(value), 64)
				importOK(t, err)
				sum += count
			}
		}
	}
	return sum
}
