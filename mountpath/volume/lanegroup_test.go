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
			for range 8 {
				l.planLinger(time.Second)
			}
			if c.quick {
				l.planLinger(time.Millisecond)
				l.planLinger(time.Second) // one odd sync changes nothing
			}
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
