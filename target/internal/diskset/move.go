package diskset

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/bufpool"
	"github.com/ais/ais/target/internal/holding"
	"github.com/ais/ais/target/internal/pace"
	"github.com/ais/ais/volume"
)

const (
	moveWorkers = 16                     // for each unit of rebalance.multiplier; on a disk that is not cached each waits for its reads
	stepSlots   = 256                    // bounds the slots that one step copies
	switchSlots = 512                    // slots that switch their disks together, while their writers wait
	switchEvery = 250 * time.Millisecond // the longest that a copied slot waits for others
)

// move is a slot on its way to the disks of the aim. It is copied while it is in use. Its writes are then blocked for a
// moment: the newest records are copied, the new disks take the claims of their sources, the identity records the new
// order, and Step releases the old disks. Each part is durable before the next.
type move struct {
	slot      ais.Slot
	view      *View
	transfers []holding.Transfer
}

// plans remembers holding's answer for each view.
type plans map[*View]*move

// plan returns nil if the slot cannot move now.
func (p plans) plan(s *Set, v *View, slot ais.Slot) *move {
	x, known := p[v]
	if !known {
		transfers, ok := v.Plan(s.opt.Buckets.InUse())
		if ok && !v.unmigrated() && !slices.ContainsFunc(v.state.stores, func(st *volume.Store) bool { return s.opt.Buckets.Incomplete(st, 0) }) {
			x = &move{view: v, transfers: transfers}
		}
		p[v] = x
	}
	if x == nil {
		return nil
	}
	return &move{slot, v, x.transfers}
}

// copies yields each transfer with each copy count of which one of its stores has any records.
func (x *move) copies() iter.Seq2[holding.Transfer, int] {
	return func(yield func(holding.Transfer, int) bool) {
		for _, t := range x.transfers {
			p := x.pair(t)
			for copies := 1; copies <= ais.CopiesMax; copies++ {
				if (t.Counts & holding.Counts(p.from.HeldCounts()|p.to.HeldCounts())).Has(copies) && !yield(t, copies) {
					return
				}
			}
		}
	}
}

func (x *move) pair(t holding.Transfer) pair {
	return pair{x.view.state.stores[t.From], x.view.state.stores[t.To]}
}

// empty reports whether neither side of any transfer has records, and nothing is to be verified.
func (x *move) empty() bool {
	return x.view.Replaced() == 0 && !slices.ContainsFunc(x.transfers, func(t holding.Transfer) bool {
		return (x.view.Disks[t.From].Held|x.view.Disks[t.To].Held)&t.Counts != 0
	})
}

// pass moves slots until it has tried all, or the map or the aim changes. It returns how many have moved.
func (r *resilver) pass(ctx context.Context, st *state, astray *ais.SlotSet) (moved int) {
	s := r.set
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var free, copied []ais.Slot
	waiting, planned, unused := &ais.SlotSet{}, plans{}, *astray
	for _, slot := range s.opt.Scope {
		if unused.Remove(slot); !astray.Has(slot) {
			continue
		}
		if x := planned.plan(s, st.view(slot), slot); x == nil {
			waiting.Add(slot)
		} else if x.empty() {
			free = append(free, slot)
		} else {
			copied = append(copied, slot)
		}
	}
	if unused.Count() > 0 { // in a test of few slots
		s.arranging.Lock()
		defer s.arranging.Unlock()
		defer s.rearrange(nil)
		return int(bit(s.opt.Paths.Moved(ctx, st.arrangement, &unused) == nil))
	}
	r.waiting.Store(waiting)
	throttle, multiplier := s.opt.Throttle()
	_, w := throttle.Worker(ctx) // not in ctx: nothing may rest while writers wait
	for len(free) > 0 && w.Next(ctx) == nil {
		n := min(len(free), 8*switchSlots)
		if w.Yielding() {
			n = min(n, switchSlots)
		}
		moved, free = moved+r.switchOver(ctx, st, free[:n]), free[n:]
	}
	w.Rest(ctx)
	var taken atomic.Int64
	next := func() (ais.Slot, bool) {
		i := int(taken.Add(1)) - 1
		if now := s.state(); now.m != st.m || now.arrangement.Epoch != st.arrangement.Epoch || now.arrangement.Aim != st.arrangement.Aim || !r.allowed() {
			cancel()
		}
		if i >= len(copied) || ctx.Err() != nil {
			return 0, false
		}
		return copied[i], true
	}
	ready := make(chan ais.Slot, switchSlots)
	var workers sync.WaitGroup
	for range min(len(copied), moveWorkers*max(1, multiplier)) {
		workers.Go(func() {
			ctx, w := throttle.Worker(ctx)
			defer w.Rest(ctx)
			for more := true; more && w.Next(ctx) == nil; {
				var slots []ais.Slot
				slots, more = r.copyStep(ctx, next, w.StepBytes())
				w.Rest(ctx)
				for _, slot := range slots {
					ready <- slot
				}
			}
		})
	}
	go func() { workers.Wait(); close(ready) }()
	defer s.flushCopies(ctx)
	return moved + r.switchReady(ctx, st, ready)
}

// copyStep copies slots until they have so many bytes. It reads the records of small slots in disk order, and stores
// them with one sync. It returns the slots that may switch, and whether next may have more.
func (r *resilver) copyStep(ctx context.Context, next func() (ais.Slot, bool), bytes int) (copied []ais.Slot, more bool) {
	var moves []*move
	planned, small := plans{}, map[pair][]volume.Item{}
	for left := int64(bytes); left > 0 && len(moves) < stepSlots; {
		var slot ais.Slot
		if slot, more = next(); !more {
			break
		}
		x := planned.plan(r.set, r.set.state().view(slot), slot)
		if x == nil {
			continue
		}
		moves = append(moves, x)
		for t, copies := range x.copies() {
			items, long, err := x.pair(t).from.Log(slot, uint8(copies), ais.Stamp{}, pageItems)
			size := int64(0)
			for i := range items {
				size += pace.ItemBytes + items[i].Size
			}
			if left -= size; err == nil && !long && size <= int64(bytes) && t.Exact && !x.view.Disks[t.To].Held.Has(copies) {
				small[x.pair(t)] = append(small[x.pair(t)], items...)
			}
		}
	}
	if err := r.clean(ctx, moves); err != nil {
		r.failed(moves[0].slot, err)
		return nil, more
	}
	r.copySmall(ctx, small)
	for _, x := range moves {
		if err := r.copy(ctx, x); err == nil {
			copied = append(copied, x.slot)
		} else if ctx.Err() == nil {
			r.failed(x.slot, err)
		}
	}
	return copied, more
}

// clean drops the outdated records of slots from the disks that are to get them, now that the copy begins. Equal
// digests would not do: those records may be damaged, or point into coded sets that were freed.
func (r *resilver) clean(ctx context.Context, moves []*move) error {
	var dirty []*move
	r.locked(func() {
		for _, x := range moves {
			occupied := slices.ContainsFunc(x.transfers, func(t holding.Transfer) bool { return t.Exact && x.view.Disks[t.To].Held&t.Counts != 0 })
			if !r.begun.Has(x.slot) && (occupied || x.view.Replaced() != 0) {
				dirty = append(dirty, x)
			} else {
				r.begun.Add(x.slot)
			}
		}
	})
	if len(dirty) == 0 {
		return nil
	}
	s := r.set
	for _, x := range dirty {
		if err := r.healSources(ctx, x); err != nil {
			return err
		}
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	e, planned := s.edit(s.state()), plans{}
	for _, old := range dirty {
		if x := planned.plan(s, e.state.view(old.slot), old.slot); x != nil {
			for disk := range x.view.Disks {
				e.do(x.view, disk, x.view.Clean(disk, x.transfers), x.slot)
			}
			r.locked(func() { r.begun.Add(x.slot) })
		}
	}
	return e.commit(ctx)
}

// healSources verifies and repairs what replaces outdated records: an outdated record may be the last intact copy of it.
func (r *resilver) healSources(ctx context.Context, x *move) error {
	for copies := 1; copies <= ais.CopiesMax; copies++ {
		lead := x.view.Lead(copies)
		if !(x.view.InSync & x.view.Disks[lead].Held).Has(copies) {
			continue
		}
		st := x.view.state.stores[lead]
		items, err := Items(st, x.slot, copies, ais.Stamp{})
		for i := 0; i < len(items) && err == nil; i++ {
			if _, err = st.Verify(ctx, items[i]); err == nil || ais.IsKind(err, ais.Corrupt) || ais.IsKind(err, ais.Unavailable) {
				err = pace.Of(ctx).Next(ctx) // damage is repaired below, and neither disk has a copy of shards
			}
		}
		if err = cmp.Or(err, r.set.opt.Slots.Heal(ctx, x.view.state.live[lead], x.slot)); err != nil {
			return err
		}
	}
	return nil
}

// copySmall ignores errors, which copy meets again.
func (r *resilver) copySmall(ctx context.Context, small map[pair][]volume.Item) {
	buffer := bufpool.Get(pace.BytesRoom)
	defer bufpool.Put(buffer)
	for p, items := range small {
		all, _ := p.from.ReadItems(ctx, items, buffer)
		in := Intake{Cold: true, New: true}
		for i := 0; i < len(all) && p.add(ctx, &in, &items[i], all[i]); i++ {
		}
		if in.Wait(ctx) == nil {
			r.gained(in.Gained)
		}
	}
}

func (r *resilver) copy(ctx context.Context, x *move) error {
	for t, copies := range x.copies() {
		gained, err := x.pair(t).copySlot(ctx, x.slot, copies, ais.Stamp{})
		if err != nil {
			return errors.Join(err, r.set.opt.Slots.Heal(ctx, x.view.state.live[t.From], x.slot))
		}
		r.gained(gained)
		x.view.state.live[t.To].copiedTo.Store(true)
	}
	return nil
}

// switchReady switches copied slots, many together.
func (r *resilver) switchReady(ctx context.Context, st *state, ready <-chan ais.Slot) (moved int) {
	for slot := range ready {
		batch, due := []ais.Slot{slot}, time.After(switchEvery)
		for open := true; open && len(batch) < switchSlots; {
			select {
			case slot, open = <-ready:
				if open {
					batch = append(batch, slot)
				}
			case <-due:
				open = false
			}
		}
		moved += r.switchOver(ctx, st, batch)
	}
	return moved
}

// switchOver gives copied slots the order of the aim, and returns how many. The others are tried again.
func (r *resilver) switchOver(ctx context.Context, copiedFor *state, slots []ais.Slot) int {
	s := r.set
	if !r.allowed() {
		return 0
	}
	s.arranging.Lock()
	defer s.arranging.Unlock()
	if ctx.Err() != nil || s.Arrangement().Aim != copiedFor.arrangement.Aim {
		return 0
	}
	slots, thaw := s.opt.Slots.Freeze(ctx, slots)
	defer thaw()
	s.writing.Lock()
	defer s.writing.Unlock()
	e, moved := s.edit(s.state()), &ais.SlotSet{}
	if e.state.m.Version() != copiedFor.m.Version() {
		return 0
	}
	alike, planned := map[*View][]ais.Slot{}, plans{}
	for _, slot := range slots {
		if x := planned.plan(s, e.state.view(slot), slot); x == nil {
			continue
		} else if err := r.complete(ctx, x); err != nil {
			r.failed(slot, err)
		} else {
			alike[x.view] = append(alike[x.view], slot)
			moved.Add(slot)
		}
	}
	for v, slots := range alike {
		for disk, d := range v.Disks {
			for _, t := range planned[v].transfers {
				if t.To == disk {
					d.Claim = d.Claim.Copied(v.Disks[t.From].Claim, t.Counts)
				}
			}
			e.do(v, disk, holding.Effect{After: d.Claim}, slots...)
		}
	}
	if slots = slices.Collect(moved.All()); len(slots) == 0 {
		return 0
	}
	err := e.commit(ctx)
	if err == nil {
		err = s.opt.Paths.Moved(context.WithoutCancel(ctx), e.state.arrangement, moved)
	}
	if err != nil {
		r.failed(slots[0], err)
		s.opt.Logger.Error("cannot switch copied slots to their new mountpath", "slots", len(slots), "err", err)
		return 0
	}
	after := newLayout(s.opt.Paths.Arrangement(), e.state.disks, nil)
	st := s.publish(nil, after)
	s.void(moved)
	_, err = s.step(ctx, st, slots, holding.Occasion{Next: st.next(), Verified: true})
	s.complain(ctx, err)
	for v, slots := range alike {
		for i := 0; i < len(slots) && v.Member&^v.InSync&s.opt.Buckets.InUse() != 0; i++ {
			s.opt.Slots.Interrupt(slots[i]) // the new lead lacks what the home has written since it took over
		}
	}
	r.locked(func() {
		for _, slot := range slots {
			r.failing.Remove(slot)
		}
		if r.status.SlotsDone += len(slots); r.failing.Count() == 0 {
			r.status.Err = ""
		}
	})
	return len(slots)
}

// complete copies the last records of a frozen slot, and verifies the result.
func (r *resilver) complete(ctx context.Context, x *move) error {
	for t, copies := range x.copies() {
		p := x.pair(t)
		_, err := p.copySlot(ctx, x.slot, copies, ais.Stamp{})
		if err == nil && t.Exact && !sameDigest(p.from, p.to, x.slot, copies) {
			r.locked(func() { r.begun.Remove(x.slot) })
			err = ais.Errorf(ais.Unavailable, "slot %d differs between mountpaths %s and %s", x.slot, x.view.state.live[t.To].Path.Dir, x.view.state.live[t.From].Path.Dir)
		}
		if err != nil {
			return err
		}
		p.to.SetStable(x.slot, uint8(copies), p.from.Stable(x.slot, uint8(copies)))
		p.to.SetStable(x.slot, uint8(copies), r.set.opt.Slots.Watermark(p.from, x.slot, copies))
	}
	return nil
}
