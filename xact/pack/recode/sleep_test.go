package recode

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestSweepRestsForADayUnlessHurried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s sweep
		wantRounds := func(when string, want int) {
			t.Helper()
			got := 0
			for ; got <= want && !s.rests(); got++ {
				s.pass(nil, true, nil)
			}
			if got != want {
				t.Errorf("%s: got %d rounds, want %d", when, got, want)
			}
		}
		wantRounds("at the start", 1)
		<-time.After(sweepRest - time.Second)
		wantRounds("within the day", 0)
		<-time.After(time.Second)
		wantRounds("after a day", 1)
		s.hurry()
		wantRounds("when hurried", 2)
	})
}
