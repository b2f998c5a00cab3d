package target

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/transport"
)

const (
	crowdedSlots = 4
	crowdedEach  = 5
)

// TestTownInSlowMotion is TestTownOfDisks with the timing of a large store. Backfill and resilver take seconds, so that
// faults and other jobs come between their steps. Most keys are written rarely, so that no later write hides a loss.
func TestTownInSlowMotion(t *testing.T) {
	from, to := seeds(t, 3)
	for seed := from; seed <= to; seed++ {
		extras := []func(*town, *rand.Rand) func(){changePolicies, slowJobs, watchWitnesses}
		if seed%3 != 0 {
			extras = extras[1:]
		}
		t.Run(fmt.Sprint(seed), func(t *testing.T) { runTownOf(t, seed, true, crowdedKeys(), extras...) })
	}
}

// crowdedKeys are keys that share a few slots of the first bucket. The first ones are each in another slot.
var crowdedKeys = sync.OnceValue(func() []string {
	keys, bySlot := make([]string, crowdedSlots*crowdedEach), map[ais.Slot][]string{}
	for i, full := 0, 0; full < crowdedSlots; i++ {
		key := fmt.Sprint("k", i)
		slot := cmap.SlotOf(townSeed, 1, key)
		if bySlot[slot] = append(bySlot[slot], key); len(bySlot[slot]) == crowdedEach {
			for j, name := range bySlot[slot] {
				keys[j*crowdedSlots+full] = name
			}
			full++
		}
	}
	return keys
})

// slowJobs delays the backfill of each slot, and each step of the resilver.
func slowJobs(w *town, rng *rand.Rand) func() {
	w.hot = crowdedSlots
	equip, delay := w.equip, 100*time.Millisecond<<rng.IntN(5)
	w.equip = func(c *citizen, o *Options, mux *transport.Mux, end *transport.Endpoint) {
		if equip != nil {
			equip(c, o, mux, end)
		}
		filling := o.Filling
		o.Filling = func() Filling { c.dawdle(w.ctx, delay); return filling() }
		o.Resilvering = func() bool { c.dawdle(w.ctx, 3*time.Second); return true }
	}
	return func() {}
}

// dawdle pauses in one of four calls.
func (c *citizen) dawdle(ctx context.Context, most time.Duration) {
	c.w.mu.Lock()
	d := time.Duration(c.rng.Int64N(4*int64(most))) - 3*most
	c.w.mu.Unlock()
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
