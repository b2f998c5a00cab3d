package target

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/internal/slots"
	"github.com/ais/ais/target/replica"
)

// handOn gives the write to the new group of its slot. The new home goes first: once it serves it takes nothing
// that was stamped before, and then nobody else of the group may get it either.
func (w *write) handOn(ctx context.Context) error {
	giveIn := sync.OnceFunc(w.giveIn)
	defer giveIn()
	ctx, cancel := context.WithTimeout(ctx, handOnMost)
	defer cancel()
	group, epoch := w.stamped.Handoff()
	lost := ais.Errorf(ais.Unavailable, "slot %d has a new home; write outcome unknown", w.s.ID())
	if len(group) == 0 {
		return lost
	}
	msg := replica.Write{Slot: w.s.ID(), Copies: uint8(w.stamped.Tenure().Copies()), Epoch: epoch, Incarnation: w.t.clock.Epoch(), HandedOn: true, Records: w.wire()}
	for i := 0; i < len(group); {
		if group[i] == w.t.opt.Self {
			i++
			continue
		}
		err := w.t.deliverHandedOn(ctx, group[i], &msg)
		if ais.IsKind(err, ais.Precondition) && ais.NounOf(err) == ais.NounPayload {
			if w.t.givePayload(ctx, w.s.ID(), w.stamped.Tenure(), member{Node: group[i]}, w.lead, w.records) == nil {
				continue
			}
		}
		if err != nil {
			return lost
		}
		i++
	}
	w.disks = len(group)
	if !slices.Contains(group, w.t.opt.Self) {
		w.disks++ // the record stays here until a map settles
	}
	sure := w.stamped.TenureLasts()
	giveIn() // first, because the other targets may be waiting for this one's seal too
	// Whoever may still answer by an older group has the write, too.
	if !sure || !w.t.awaitTakeover(context.WithoutCancel(ctx), w.stamped.Tenure().Standing()) {
		return lost
	}
	return nil
}

// deliverHandedOn is deliver for a receiver that may not have applied the new map yet.
func (t *Target) deliverHandedOn(ctx context.Context, to ais.NodeID, w *replica.Write) error {
	for {
		if err := t.deliver(ctx, to, w); ais.NounOf(err) != slots.NounMap || ctx.Err() != nil {
			return err
		}
		_ = flow.Sleep(ctx, resendFirst)
	}
}

// awaitTakeover reports whether, within the time of a handoff, no node outside a replica set can answer for the slot.
func (t *Target) awaitTakeover(ctx context.Context, st *replica.Standing) bool {
	for end := time.Now().Add(handOnMost); !t.seal.MayTakeOver(st, st.Group()...); _ = flow.Sleep(ctx, resendFirst) {
		if ctx.Err() != nil || time.Now().After(end) {
			return false
		}
	}
	return true
}
