package health

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/ais/ais"
)

// However slow a machine is, as long as it is so for all disks, none is disabled; one that breaks or hangs
// then is, within 30 s, and it alone. One that becomes slow is named after three of its answers, and stays in service.
func TestOnlyTheSickOne(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		s := &story{t: t, cfg: Config{Probe: 5 * time.Second, ErrorLimit: 10, Slow: 10}}
		s.judge = NewJudge(s.cfg)
		least := time.Duration(rapid.IntRange(1, 900).Draw(rt, "least, ms")) * time.Millisecond
		for i := range rapid.IntRange(2, 6).Draw(rt, "disks") {
			s.disks = append(s.disks, &fake{id: ais.MountpathID(i + 1), draw: func() time.Duration {
				return least * time.Duration(rapid.IntRange(10, 90).Draw(rt, "factor")) / 10
			}})
		}
		run := func(span time.Duration) {
			for end := s.now + ais.Instant(span); s.now < end; {
				s.tick()
			}
		}
		run(2 * time.Minute)
		if s.out.Len() > 0 {
			rt.Fatalf("no disk is sick, but:\n%s", s.out.String())
		}
		sick := s.disks[rapid.IntRange(0, len(s.disks)-1).Draw(rt, "sick")]
		limit := 30 * time.Second
		verdict := Disable
		switch rapid.SampledFrom([]string{"EIO", "read-only", "hangs", "slow"}).Draw(rt, "how") {
		case "EIO":
			sick.work.Major, sick.work.Err = 1, syscall.EIO
		case "read-only":
			sick.fault = syscall.EROFS
		case "hangs":
			sick.hangs = true
		case "slow":
			takes := max(12*9*least, time.Second)
			sick.draw = func() time.Duration { return takes }
			limit += 3 * takes
			verdict = Slow
		}
		run(limit)
		if got := s.out.String(); !strings.Contains(got, fmt.Sprintf("disk %d %s", sick.id, verdict)) || strings.Count(got, "\n") != 1 {
			rt.Fatalf("disk %d is sick; got:\n%s", sick.id, s.out.String())
		}
	})
}
