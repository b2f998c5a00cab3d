package diskset

import (
	"cmp"
	"context"
	"errors"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/pace"
	"github.com/ais/ais/volume"
)

// workerStep is what a worker copies between two rests.
type workerStep struct {
	moves []*move
	small map[copier][]volume.Item // all items of the small slots whose destinations are empty
}

// takeStep takes slots from the queue until they have so many bytes. It reports whether the queue may have more.
func (p *pass) takeStep(ctx context.Context, limitBytes int64) (step workerStep, more bool) {
	step.small = map[copier][]volume.Item{}
	plans := planner{}
	var takenBytes int64
	for takenBytes < limitBytes && len(step.moves) < stepSlots {
		slot, ok := p.takeSlot(ctx)
		if !ok {
			return step, false
		}
		m := plans.move(p.views.current(), slot)
		if m != nil {
			takenBytes += step.add(m, limitBytes)
		}
	}
	return step, true
}

// add adds a move, and returns the bytes in the first pages of its logs.
func (s *workerStep) add(m *move, limitBytes int64) (addedBytes int64) {
	s.moves = append(s.moves, m)
	for t, copies := range m.logs() {
		c := m.copier(t)
		items, more, err := c.from.Log(m.slot, uint8(copies), ais.Stamp{}, pageItems)
		var sizeBytes int64
		for i := range items {
			sizeBytes += pace.ItemBytes + items[i].Size
		}
		addedBytes += sizeBytes

		small := err == nil && !more && sizeBytes <= limitBytes
		emptyDestination := t.Exact && !m.view.Disks[t.To].Held.Has(copies)
		if small && emptyDestination {
			s.small[c] = append(s.small[c], items...)
		}
	}
	return addedBytes
}

// copyStep returns the slots that are copied, and may switch.
func (p *pass) copyStep(ctx context.Context, step workerStep) []ais.Slot {
	if err := p.prepare(ctx, step.moves); err != nil {
		p.reportFailure(step.moves[0].slot, err)
		return nil
	}
	// This only saves seeks and syncs: copyMove copies what is left, and meets any error again.
	for c, items := range step.small {
		gained, err := c.copyBatch(ctx, items)
		if err == nil {
			p.progress.addCopied(gained)
		}
	}
	var copied []ais.Slot
	for _, m := range step.moves {
		err := p.copyMove(ctx, m)
		if err == nil {
			copied = append(copied, m.slot)
		} else if ctx.Err() == nil {
			p.reportFailure(m.slot, err)
		}
	}
	return copied
}

// prepare drops the outdated records of slots from the disks that are to get them, now that the copy begins. Equal
// digests would not do: those records may be damaged, or point into coded sets that were freed.
func (p *pass) prepare(ctx context.Context, moves []*move) error {
	var dropping []*move
	for _, m := range moves {
		if m.dropsRecords() && !p.prepared.has(m.slot) && !m.catchesUp() {
			dropping = append(dropping, m)
		} else {
			p.prepared.add(m.slot)
		}
	}
	if len(dropping) == 0 {
		return nil
	}
	for _, m := range dropping {
		if err := p.repairSources(ctx, m); err != nil {
			return err
		}
	}

	p.claims.writing.Lock()
	defer p.claims.writing.Unlock()
	st := p.views.current()
	e := p.claims.newEdit(st)
	plans := planner{}
	for _, verified := range dropping {
		m := plans.move(st, verified.slot) // the earlier plan was made without the lock
		if m == nil {
			continue
		}
		for disk := range m.view.Disks {
			e.add(m.view, disk, m.view.Clean(disk, m.transfers), m.slot)
		}
		p.prepared.add(m.slot)
	}
	return e.commit(ctx)
}

// repairSources verifies and repairs what replaces outdated records: an outdated record may be the last intact copy of it.
func (p *pass) repairSources(ctx context.Context, m *move) error {
	v := m.view
	for copies := 1; copies <= ais.CopiesMax; copies++ {
		lead := v.Lead(copies)
		if !v.InSync.Has(copies) || !v.Disks[lead].Held.Has(copies) {
			continue
		}
		readErr := findDamage(ctx, v.store(lead), m.slot, copies)
		healErr := p.opt.Slots.Heal(ctx, v.disk(lead), m.slot)
		if err := cmp.Or(readErr, healErr); err != nil {
			return err
		}
	}
	return nil
}

// findDamage reads all records of a slot, so that the store marks the damaged ones.
func findDamage(ctx context.Context, store *volume.Store, slot ais.Slot, copies int) error {
	items, err := Items(store, slot, copies, ais.Stamp{})
	if err != nil {
		return err
	}
	for _, it := range items {
		_, err := store.Verify(ctx, it)
		damaged := ais.IsKind(err, ais.Corrupt)
		shardsAway := ais.IsKind(err, ais.Unavailable) // neither disk has a copy of those
		if err != nil && !damaged && !shardsAway {
			return err
		}
		if err := pace.Of(ctx).Next(ctx); err != nil {
			return err
		}
	}
	return nil
}

// copyMove copies a slot that is in use.
func (p *pass) copyMove(ctx context.Context, m *move) error {
	for t, copies := range m.logs() {
		gained, err := m.copier(t).copySlot(ctx, m.slot, copies, ais.Stamp{})
		if err != nil {
			healErr := p.opt.Slots.Heal(ctx, m.view.disk(t.From), m.slot) // for the next pass
			return errors.Join(err, healErr)
		}
		p.progress.addCopied(gained)
		m.view.disk(t.To).unflushed.Store(true)
	}
	return nil
}
