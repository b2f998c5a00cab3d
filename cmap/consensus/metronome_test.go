package consensus

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestMetronomeRestsOnlyWhileNothingHappens(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMetronome(TickDefault)
		defer m.stop()
		ticksInASecond := func(mayRest bool) (count int) {
			for end := time.Now().Add(time.Second); time.Now().Before(end); count++ {
				<-m.next(mayRest)
				m.ticked()
			}
			return count
		}
		for i, c := range []struct {
			event, mayRest bool
			want           int
		}{{false, true, 20}, {false, true, 2}, {true, true, 20}, {false, true, 2}, {false, false, 20}, {false, false, 20}} {
			if c.event {
				m.next(c.mayRest)
			}
			if got := ticksInASecond(c.mayRest); got != c.want {
				t.Errorf("second %d: got %d ticks, want %d", i, got, c.want)
			}
		}
	})
}
