package target

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/pacing"
)

type slotClass struct {
	slot   ais.Slot
	copies int
}

// settleTaken makes stable what slots held that were taken over.
func (t *Target) settleTaken(ctx context.Context) {
	for _, x := range t.slots.Watermarks.Takings() {
		if t.budget.Visit(ctx); ctx.Err() != nil {
			return
		}
		x.Commit()
	}
}

// stableEvery is how often copies are told what no write has told them.
const stableEvery = time.Second

// runStables tells the copies how far the slots of this home are stable.
func (t *Target) runStables(ctx context.Context) {
	var told *cmap.Map
	seen := t.cluster.Load()
	for flow.Poll(ctx, stableEvery) {
		// Maps come in quick succession, and Apply sends all that is left at once while requests wait. So a map must last a tick.
		m := t.cluster.Load()
		if m != told && m == seen {
			t.tellAgain(m)
			told = m
		}
		seen = m
		t.settleTaken(ctx)
		for left := t.slots.Watermarks.Due(); left > 0; left -= pacing.BatchSlots {
			t.budget.Yield(ctx)
			t.tellStables(pacing.BatchSlots) // a replica applies no write of this home while it reads the message
		}
	}
}

// tellAgain has the copies told of all slots anew, once under each map: somebody in it may have forgotten, or has
// become whole, or has not heard it.
func (t *Target) tellAgain(m *cmap.Map) {
	for _, st := range t.disks.Stores() {
		for _, h := range st.HeldSlots() {
			if home, ok := m.Home(h.Slot); ok && home == t.opt.Self {
				t.slots.Watermarks.Moved(h.Slot, int(h.Copies))
			}
		}
	}
}

// tellStables tells the copies of up to n slots.
func (t *Target) tellStables(n int) {
	for id, l := range t.slots.Watermarks.Publish(n) {
		t.opt.Peers.Stable(id, l)
	}
}
