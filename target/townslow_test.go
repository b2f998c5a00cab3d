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

// slowJobs delays the backfill of each slot, and replaces the resilver's loop by one that pauses between its steps.
func slowJobs(w *town, rng *rand.Rand) func() {
	w.hot = crowdedSlots
	equip, delay := w.equip, 100*time.Millisecond<<rng.IntN(5)
	w.equip = func(c *citizen, o *Options, mux *transport.Mux, end *transport.Endpoint) {
		if equip != nil {
			equip(c, o, mux, end)
		}
		filling := o.Filling
		o.Filling = func() Filling { c.dawdle(w.ctx, delay); return filling() }
		o.Resilvering = func() bool { return false }
	}
	w.beside = func(ctx context.Context, c *citizen, t *Target) {
		for ctx.Err() == nil {
			c.resilverSlowly(ctx, t)
			t.pause(ctx, resilverAgain)
		}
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

// resilverSlowly does the steps of resilverAll.
func (c *citizen) resilverSlowly(ctx context.Context, t *Target) {
	const most = 3 * time.Second
	g := t.ground.Load()
	if !t.begun.Load() || t.unborn.Load() || t.skipUnused(g, g.astray()) > 0 {
		return
	}
	var batch []*shift
	m, classes := t.cluster.Load(), t.classes()
	for slot := range g.astray().All() {
		if x := t.plan(m, g, slot, classes); x != nil {
			batch = append(batch, x)
		}
	}
	if len(batch) == 0 {
		return
	}
	c.dawdle(ctx, most)
	next := func() (x *shift) {
		if now := t.ground.Load(); len(batch) > 0 && t.cluster.Load() == m && now.arrangement.Epoch == g.arrangement.Epoch && now.arrangement.Aim == g.arrangement.Aim {
			x, batch = t.plan(m, now, batch[0].slot, classes), batch[1:]
		}
		return x
	}
	copied, _ := t.copyStep(ctx, next, 1<<30)
	c.dawdle(ctx, most)
	c.dawdle(ctx, most)
	t.shiftTogether(ctx, copied)
}
