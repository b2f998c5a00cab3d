package diskset

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/internal/redundancy/restore"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/holding"
)

// token is the right to extend a slot's claims, taken before its records are copied. It is void once the slot's claims
// or order have changed, or a disk was lost, opened again or damaged.
type token struct {
	view  *View
	turn  uint32
	above int // as in Backfill.Done
}

func (s *Set) token(slot ais.Slot) token {
	s.building.RLock()
	defer s.building.RUnlock()
	return token{view: s.state().view(slot), turn: s.turns[slot]}
}

// valid is called with s.writing held.
func (s *Set) valid(st *state, slot ais.Slot, t token) bool {
	was := t.view.state
	return t.turn == s.turns[slot] && was.arrangement.Epoch == st.arrangement.Epoch && slices.Equal(was.stores, st.stores) &&
		slices.Equal(was.arrangement.Returning, st.arrangement.Returning) &&
		slices.EqualFunc(t.view.stored, st.view(slot).stored, func(a, b stored) bool { return a.Damage == b.Damage })
}

// extend gives each disk a new claim for the slots whose tokens are valid, returns those, and runs Step on them.
func (s *Set) extend(ctx context.Context, tokens map[ais.Slot]token, claim func(t token, disk int) holding.Claim) (done []ais.Slot, err error) {
	if len(tokens) == 0 {
		return nil, nil
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	e, alike := s.edit(s.state()), map[token][]ais.Slot{}
	for slot, t := range tokens {
		if s.valid(e.state, slot, t) {
			t.turn = 0
			alike[t], done = append(alike[t], slot), append(done, slot)
		}
	}
	for t, slots := range alike {
		for disk := range t.view.Disks {
			e.do(t.view, disk, holding.Effect{After: claim(t, disk)}, slots...)
			t.view.state.live[disk].copiedTo.Store(true)
		}
	}
	if err = e.commit(ctx); err == nil {
		_, err = s.step(ctx, e.state, done, holding.Occasion{Next: e.state.next()})
	}
	return done, err
}

// Backfill is one pass of a backfill over some slots, under one map.
type Backfill struct {
	set    *Set
	tokens map[ais.Slot]token
}

// Backfill begins a pass. It leaves out the slots with outdated records, which Check must see first.
func (s *Set) Backfill(ctx context.Context, m *cmap.Map, slots *ais.SlotSet) *Backfill {
	for at := s.doubted.Load(); at != nil && time.Since(*at) < restore.DoubtPause && ctx.Err() == nil; at = s.doubted.Load() {
		_ = flow.Sleep(ctx, restore.DoubtPause-time.Since(*at))
	}
	b, inUse := &Backfill{s, make(map[ais.Slot]token, slots.Count())}, s.opt.Buckets.InUse()
	for slot := range slots.All() {
		if t := s.token(slot); t.view.Map.Version() == m.Version() && t.view.Outdated&inUse == 0 {
			b.tokens[slot] = t
		}
	}
	return b
}

// Done records that slots are in sync, each for the copy counts above a number, and releases the disks that they no
// longer need. It returns the slots for which the pass is still valid.
func (b *Backfill) Done(ctx context.Context, above map[ais.Slot]int) ([]ais.Slot, error) {
	tokens := make(map[ais.Slot]token, len(above))
	for slot, above := range above {
		if t, ok := b.tokens[slot]; ok {
			tokens[slot] = token{t.view, t.turn, above}
		}
	}
	return b.set.extend(ctx, tokens, func(t token, disk int) holding.Claim { return t.view.Backfilled(disk, t.above) })
}

// Level is the local part of a slot's backfill: it copies to each disk that is to hold a replica what the others have.
func (s *Set) Level(ctx context.Context, slot ais.Slot, copies int) error {
	v := s.View(slot, copies)
	for from, source := range v.state.stores {
		if !v.Roles[from].Read.Has(copies) {
			continue
		}
		for to, dest := range v.state.stores {
			if to == from || !(v.Roles[to].Replica &^ v.Roles[to].InSync).Has(copies) {
				continue
			}
			if source == nil || dest == nil || s.opt.Buckets.Incomplete(source, copies) {
				return ais.Errorf(ais.Unavailable, "slot %d is not readable on all of its mountpaths", slot)
			}
			watermark := v.Resume(v.state.live[from], slot, copies)
			if _, err := (pair{source, dest}).copySlot(ctx, slot, copies, v.Resume(v.state.live[to], slot, copies)); err != nil {
				return errors.Join(err, s.opt.Slots.Heal(ctx, v.state.live[from], slot)) // a record may be damaged, or an extent missing
			}
			dest.SetStable(slot, uint8(copies), watermark)
		}
	}
	return nil
}

// fillStandIns copies a slot to the disks that stand in for an absent node, if they have missed a record of that time.
func (s *Set) fillStandIns(ctx context.Context, copies int) error {
	filled := map[ais.Slot]token{}
	for _, slot := range s.opt.Scope {
		if len(s.Writers(slot, copies)) < 2 {
			continue
		}
		t := s.token(slot)
		v, lead := t.view, t.view.state.stores[t.view.Lead(copies)]
		if slices.Contains(v.state.stores, nil) {
			return ais.Errorf(ais.Unavailable, "a mountpath is out of service")
		}
		missed := v.missedRecord(slot, copies)
		for disk, st := range v.state.stores {
			if missed && v.Behind(disk, copies) != 0 {
				if _, err := (pair{lead, st}).copySlot(ctx, slot, copies, ais.Stamp{}); err != nil {
					return err
				}
				filled[slot] = t
			}
		}
	}
	done, err := s.extend(ctx, filled, func(t token, disk int) holding.Claim {
		if v := t.view; v.Behind(disk, copies) != 0 {
			return v.Disks[disk].Claim.Copied(v.Disks[v.Lead(copies)].Claim, 1<<copies)
		}
		return t.view.Disks[disk].Claim
	})
	if err == nil && len(done) < len(filled) {
		return ais.Errorf(ais.Unavailable, "the mountpaths have changed")
	}
	return err
}

// missedRecord reports whether the lead has a record of the time that some stand-in does not claim.
func (v *View) missedRecord(slot ais.Slot, copies int) bool {
	for disk, d := range v.Disks {
		if from := v.Behind(disk, copies); from != 0 {
			first, _, _ := v.state.stores[v.Lead(copies)].Log(slot, uint8(copies), ais.MakeStamp(uint16(from.Generation()), uint64(from.Version()), 0, 0), 1)
			if len(first) > 0 && !slices.ContainsFunc(d.Claim.Spans, func(x holding.Span) bool {
				return x.To == holding.Forever && x.Counts.Has(copies) && x.From <= momentOf(first[0].Modified)
			}) {
				return true
			}
		}
	}
	return false
}

func momentOf(s ais.Stamp) replica.Moment {
	return replica.MomentOf(ais.Generation(s.Generation()), ais.MapVersion(s.MapVersion()))
}
