package diskset

import (
	"cmp"
	"context"
	"errors"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/claims"
)

// Backfill is one pass of a backfill over some slots, under one map.
type Backfill struct {
	claims *claimWriter
	refs   *relinks
	tokens map[ais.Slot]token // invariant: taken before the pass copies any record
}

// Backfill begins a pass. It leaves out the slots with outdated records, which Check must see first.
func (s *Set) Backfill(ctx context.Context, m *cmap.Map, slots *ais.SlotSet) *Backfill {
	s.pauseAfterDoubt(ctx)
	s.refs.repair(ctx, slots)
	b := &Backfill{claims: s.claims, refs: s.refs, tokens: make(map[ais.Slot]token, slots.Count())}
	inUse := s.opt.Buckets.InUse()
	for slot := range slots.All() {
		t := s.views.token(slot)
		switch {
		case t.view.Outdated.Overlaps(inUse):
			// A cached view does not follow the records. If it was made while a disk had none, Check would never be called.
			s.views.markStale()
		case t.view.Map.Version() == m.Version():
			b.tokens[slot] = t
		}
	}
	return b
}

// Done records that slots are in sync, each for the copy counts above a number, and releases the disks that they no
// longer need. It returns the slots for which the pass is still valid.
func (b *Backfill) Done(ctx context.Context, above map[ais.Slot]int) ([]ais.Slot, error) {
	extensions := make([]extension, 0, len(above))
	for slot, place := range above {
		t, ok := b.tokens[slot]
		if ok && b.confirmed(t.view, slot) {
			extensions = append(extensions, extension{slot: slot, token: t, work: backfilled{above: place}})
		}
	}
	return b.claims.extend(ctx, extensions)
}

// confirmed reports whether the references of all disks that are to become in sync are confirmed.
func (b *Backfill) confirmed(v *View, slot ais.Slot) bool {
	for i, role := range v.Roles {
		if !b.refs.confirmed(v.disk(i), slot, role.Lacks()) {
			return false
		}
	}
	return true
}

// backfilled is the work of a backfill.
type backfilled struct{ above int }

func (b backfilled) claim(v *View, disk int) claims.Claim { return v.Backfilled(disk, b.above) }

// Level is the local part of a slot's backfill: it copies to each disk that is to hold a replica what the others have.
// It goes on after a failed copy, because a later disk may have the record that replaces an unreadable one.
func (s *Set) Level(ctx context.Context, slot ais.Slot, copies int) (failed error) {
	v := s.View(slot, copies)
	for from, source := range v.Roles {
		for to, destination := range v.Roles {
			if from == to || !source.Read.Has(copies) || !destination.Lacks().Has(copies) {
				continue
			}
			c := v.copier(from, to).within(s.opt.Budget)
			c.slots = s.opt.Slots
			if c.from == nil || c.to == nil || s.opt.Buckets.Incomplete(c.from, copies) {
				return ais.Errorf(ais.Unavailable, "slot %d is not readable on all of its mountpaths", slot)
			}
			watermark := v.Resume(v.disk(from), slot, copies) // read before the copy, which then includes all up to it
			start := v.Resume(v.disk(to), slot, copies)
			if _, err := c.copySlot(ctx, slot, copies, start); err != nil {
				healErr := s.opt.Slots.Heal(ctx, v.disk(from), slot) // a record may be damaged, or an extent missing
				failed = cmp.Or(failed, errors.Join(err, healErr))
				continue
			}
			c.to.SetStable(slot, uint8(copies), watermark)
		}
	}
	return failed
}
