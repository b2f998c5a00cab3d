package volume

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestGroupWaitsOnlyForConcurrentWritersOfAHardDisk(t *testing.T) {
	const gap = 900 * time.Microsecond
	for name, c := range map[string]struct {
		before, coming, want int
		quick                bool
		wait                 time.Duration
	}{
		"hard disk":      {before: 2, coming: 3, want: 4, wait: 3*gap + lingerMax},
		"endless stream": {before: 2, coming: 100, want: 14, wait: lingersMax * lingerMax},
		"lone writer":    {before: 1, coming: 3, want: 1},
		"flash":          {before: 2, coming: 3, want: 1, quick: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			l := &smallLane{queue: make(chan *op, c.coming), group: make([]*op, c.before)}
			l.planLinger(time.Second, c.quick)
			for i := range c.coming {
				time.AfterFunc(time.Duration(i+1)*gap, func() { l.queue <- &op{} })
			}
			began := time.Now()
			l.gather(&op{})
			if len(l.group) != c.want || time.Since(began) != c.wait {
				t.Errorf("%s: got %d records after %v, want %d after %v", name, len(l.group), time.Since(began), c.want, c.wait)
			}
		})
	}
}

func TestOneOddSyncDoesNotChangeTheGauge(t *testing.T) {
	var s Store
	for _, usual := range []time.Duration{time.Millisecond, 24 * time.Millisecond, time.Millisecond} {
		for range 2 * syncScoreMax {
			s.syncs.note(4096, usual)
		}
		for range 2 * syncScoreMax {
			s.syncs.note(fillBytes, time.Second)
		}
		s.syncs.note(4096, 25*time.Millisecond-usual)
		if got := s.SyncsQuickly(); got != (usual < quickSync) {
			t.Errorf("syncs of %v: got quick %t", usual, got)
		}
	}
}
