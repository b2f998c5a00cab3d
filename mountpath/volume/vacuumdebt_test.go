package volume

import (
	"testing"
	"testing/synctest"
	"time"
)

// In this model vacuum finds the least garbage that it accepts, and writers overwrite as fast as they are let.
func TestGarbageLevelsOffAtAnyWriteRate(t *testing.T) {
	const live, vacuumRate = 16 << 30, 10 << 20 // dead bytes in a second of work
	for _, wanted := range []float64{1 << 20, 5 << 20, 20 << 20, 1 << 30} {
		dead, most, rate := 0.0, 0.0, 0.0
		for range 20_000 {
			d := debtOf(int64(dead), live, 0.30)
			freed := min(dead, vacuumRate/4)
			if d.urgent() {
				freed = min(dead, vacuumRate)
			}
			if rate = wanted; d.price() > 0 {
				rate = min(wanted, freed/d.price())
			}
			dead += rate - freed
			most = max(most, dead)
		}
		if most > 0.6*live || rate < 0.9*min(wanted, vacuumRate) {
			t.Errorf("writers want %.0f bytes/s: they get %.0f, and the garbage reaches %.2f of the live data", wanted, rate, most/live)
		}
	}
}

func TestDebtFollowsTheThreshold(t *testing.T) {
	const live = 1 << 40
	for _, c := range []struct {
		dead, live int64
		garbage    float64
		urgent     bool
		price      float64
	}{
		{debtSlack, 0, 0.30, false, 0},
		{live * 3 / 10, live, 0.30, false, 0},
		{live * 3 / 10, live, 0.01, false, 0},
		{live, live, 0.30, true, 2},
		{live * 3, live, 0.80, false, 0},
		{live * 5, live, 0.80, true, 2},
		{live * 100, live, 1, false, 0},
	} {
		if d := debtOf(c.dead, c.live, c.garbage); d.urgent() != c.urgent || d.price() != c.price {
			t.Errorf("%+v: got urgent %v and price %v", c, d.urgent(), d.price())
		}
	}
}

func TestThrottleHoldsWritersOnlyWhileVacuumAdvances(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var th throttle
		wait := func(meanwhile func()) time.Duration {
			began, timer := time.Now(), time.AfterFunc(time.Millisecond, meanwhile)
			defer timer.Stop()
			th.charge(100)
			return time.Since(began)
		}
		for _, step := range []struct {
			what              string
			before, meanwhile func()
			want              time.Duration
		}{
			{"no debt", func() { th.grant(0) }, func() {}, 0},
			{"credit", func() { th.setPrice(2); th.grant(200) }, func() {}, 0},
			{"vacuum catches up", func() {}, func() { th.grant(200) }, time.Millisecond},
			{"vacuum is stuck", func() {}, func() { th.grant(199) }, throttleMax},
			{"it is still stuck", func() {}, func() {}, 0},
			{"vacuum ends", func() { th.grant(0) }, th.lift, time.Millisecond},
			{"the debt is paid", func() { th.grant(0) }, func() { th.setPrice(0) }, time.Millisecond},
		} {
			if step.before(); wait(step.meanwhile) != step.want {
				t.Errorf("%s: the writer did not wait %v", step.what, step.want)
			}
		}
	})
}
