package diskset

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/claims"
)

// switchBatch is the slots that switch together. Invariant: their writes are blocked, and their new disks have all
// records of their sources.
type switchBatch struct {
	state  *state
	plans  planner
	slots  ais.SlotSet
	byView map[*View][]ais.Slot // the same slots
}

// switchOver gives copied slots the order of the aim, and returns how many. The others are tried again.
func (p *pass) switchOver(ctx context.Context, slots []ais.Slot) int {
	if !p.opt.Node.MayResilver() {
		return 0
	}
	p.arranging.Lock()
	defer p.arranging.Unlock()
	if ctx.Err() != nil || p.views.layout().arrangement.Aim != p.began.arrangement.Aim {
		return 0
	}
	frozen, thaw := p.opt.Slots.Freeze(ctx, slots)
	defer thaw()
	p.claims.writing.Lock()
	defer p.claims.writing.Unlock()
	st := p.views.current()
	if st.m.Version() != p.began.m.Version() {
		return 0
	}

	batch := p.completeCopies(ctx, st, frozen)
	moved := slices.Collect(batch.slots.All())
	if len(moved) == 0 {
		return 0
	}
	if err := p.commitSwitch(ctx, batch); err != nil {
		p.reportFailure(moved[0], err)
		p.opt.Logger.Error("cannot switch copied slots to their new mountpath", "slots", len(moved), "err", err)
		return 0
	}
	p.release(ctx, batch)
	p.progress.addMoved(moved)
	return len(moved)
}

// completeCopies returns those frozen slots that can still move, and for which copyLast succeeds.
func (p *pass) completeCopies(ctx context.Context, st *state, frozen []ais.Slot) *switchBatch {
	batch := &switchBatch{state: st, plans: planner{}, byView: map[*View][]ais.Slot{}}
	for _, slot := range frozen {
		m := batch.plans.move(st, slot)
		if m == nil {
			continue
		}
		if err := p.copyLast(ctx, m); err != nil {
			p.reportFailure(slot, err)
			continue
		}
		batch.slots.Add(slot)
		batch.byView[m.view] = append(batch.byView[m.view], slot)
	}
	return batch
}

// copyLast copies the last records and the commit watermark of a frozen slot, and verifies the result.
func (p *pass) copyLast(ctx context.Context, m *move) error {
	for t, copies := range m.logs() {
		to := m.view.disk(t.To)
		kept := inPlace(t) && m.view.Disks[t.To].Held.Has(copies)
		if kept && !p.refs.confirmed(to, m.slot, claims.Only(copies)) {
			return ais.Errorf(ais.Unavailable, "slot %d on mountpath %s points into coded sets that are not confirmed", m.slot, to.Path.Dir)
		}
		c := m.copier(t)
		if _, err := c.copySlot(ctx, m.slot, copies, ais.Stamp{}); err != nil {
			return err
		}
		if t.Exact && !sameDigest(c.from, c.to, m.slot, copies) {
			p.prepared.remove(m.slot) // the next pass starts from an empty destination
			m.view.disk(t.To).resilvered.Forget(m.slot)
			return ais.Errorf(ais.Unavailable, "slot %d differs between mountpaths %s and %s",
				m.slot, m.view.disk(t.To).Path.Dir, m.view.disk(t.From).Path.Dir)
		}
		c.to.SetStable(m.slot, uint8(copies), c.from.Stable(m.slot, uint8(copies)))
		c.to.SetStable(m.slot, uint8(copies), p.opt.Slots.Watermark(c.from, m.slot, copies))
	}
	return nil
}

// commitSwitch writes the claims of the new disks, and then the new order. After a crash in between, both the old and
// the new disks claim the slots, so both get their writes.
func (p *pass) commitSwitch(ctx context.Context, batch *switchBatch) error {
	p.arranging.assertHeld("switch of slots")
	e := p.claims.newEdit(batch.state)
	for v, slots := range batch.byView {
		for disk := range v.Disks {
			e.setClaim(v, disk, v.Transferred(disk, batch.plans[v].transfers), slots...)
		}
	}
	if err := e.commit(ctx); err != nil {
		return err
	}
	return p.opt.Paths.Moved(context.WithoutCancel(ctx), batch.state.arrangement, &batch.slots)
}

// release publishes the new order, and lets Step take the slots from their old disks.
func (p *pass) release(ctx context.Context, batch *switchBatch) {
	st := p.views.publishLayout(p.views.draftLayout())
	p.views.invalidate(&batch.slots)
	err := p.claims.step(ctx, st, slices.Collect(batch.slots.All()), claims.Occasion{Next: st.next(), Verified: true})
	p.claims.logFailure(ctx, err)

	inUse := p.opt.Buckets.InUse()
	for v, slots := range batch.byView {
		if v.InSync.HasAll(v.Member.Intersect(inUse)) {
			continue
		}
		for _, slot := range slots {
			p.opt.Slots.Interrupt(slot) // the new lead lacks what the home has written since it took over
		}
	}
}
