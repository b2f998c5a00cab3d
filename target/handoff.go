package target

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/replica"
)

// handOn gives the write to the new group of its slot. The new home goes first: once it serves it takes nothing
// that was stamped before, and then nobody else of the group may get it either.
func (w *write) handOn(ctx context.Context) error {
	giveIn := sync.OnceFunc(w.giveIn)
	defer giveIn()
	ctx, cancel := context.WithTimeout(ctx, handOnMost)
	defer cancel()
	w.s.mu.Lock()
	group, epoch, copies := slices.Clone(w.tn.standing().Group()), w.t.epochFor(w.tn.standing(), w.keys.bucket), w.tn.copies()
	next := w.t.nextHome(w.s, w.pending.Modified())
	w.s.mu.Unlock()
	lost := ais.Errorf(ais.Unavailable, "slot %d has a new home; write outcome unknown", w.s.slot)
	if len(group) == 0 || group[0] == w.t.opt.Self || !next {
		return lost
	}
	msg := replica.Write{Slot: w.s.slot, Copies: uint8(copies), Epoch: epoch, Incarnation: w.t.clock.Epoch(), HandedOn: true, Records: w.wire()}
	for i := 0; i < len(group); {
		if group[i] == w.t.opt.Self {
			i++
			continue
		}
		err := w.t.deliverHandedOn(ctx, group[i], &msg)
		if ais.IsKind(err, ais.Precondition) && ais.NounOf(err) == ais.NounPayload {
			if w.t.givePayload(ctx, w.s.slot, w.tn, member{node: group[i]}, w.lead, w.records) == nil {
				continue
			}
		}
		if err != nil {
			return lost
		}
		i++
	}
	w.t.lock(w.s)
	sure := w.s.tenure(copies) == w.tn
	w.s.mu.Unlock()
	giveIn() // first, because the other targets may be waiting for this one's seal too
	// Whoever may still answer by an older group has the write, too.
	if !sure || !w.t.awaitTakeover(context.WithoutCancel(ctx), w.tn.standing()) {
		return lost
	}
	return nil
}

// nextHome reports whether the home of a slot is the first one after this target, which stamped an entry as its home: nobody
// has evaluated a condition without knowing of the entry. s.mu is held.
func (t *Target) nextHome(s *slotState, stamp ais.Stamp) bool {
	homes := 0
	var last ais.NodeID
	if s.ranks[0].Version > ais.MapVersion(stamp.MapVersion()) {
		return false // what was between is not known
	}
	for i := range s.ranks {
		if i+1 < len(s.ranks) && s.ranks[i+1].Version <= ais.MapVersion(stamp.MapVersion()) {
			continue // it was over before
		}
		var home ais.NodeID
		if len(s.ranks[i].Nodes) > 0 {
			home = s.ranks[i].Nodes[0]
		}
		if home != last {
			homes++
			last = home
		}
	}
	return homes == 2
}

// nounMap marks the error of a receiver that has not applied the sender's map yet.
const nounMap = "map"

// deliverHandedOn is deliver for a receiver that may not have applied the new map yet.
func (t *Target) deliverHandedOn(ctx context.Context, to ais.NodeID, w *replica.Write) error {
	for {
		if err := t.deliver(ctx, to, w); ais.NounOf(err) != nounMap || ctx.Err() != nil {
			return err
		}
		_ = flow.Sleep(ctx, resendFirst)
	}
}

// awaitTakeover reports whether, within the time of a handoff, no node outside a replica set can answer for the slot.
func (t *Target) awaitTakeover(ctx context.Context, st *replica.Standing) bool {
	for end := time.Now().Add(handOnMost); !t.mayTakeOver(st, st.Group()...); _ = flow.Sleep(ctx, resendFirst) {
		if ctx.Err() != nil || time.Now().After(end) {
			return false
		}
	}
	return true
}
