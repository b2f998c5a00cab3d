package diskset

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/precopy"
)

// precopy copies, in disk order, the slots that replace no records. It returns the slots to continue with.
func (p *pass) precopy(ctx context.Context, moves []*move) []ais.Slot {
	var slots []ais.Slot
	var tasks []precopy.Task
	for _, m := range moves {
		slots = append(slots, m.slot)
		if !m.dropsRecords() || m.resumes() {
			p.prepared.add(m.slot)
		}
		if !p.prepared.has(m.slot) {
			continue
		}
		for t, copies := range m.logs() {
			if t.From != m.view.Lead(copies) {
				continue
			}
			to := precopy.Destination{Store: m.view.store(t.To), Progress: m.view.disk(t.To).resilvered}
			tasks = append(tasks, precopy.Task{Log: precopy.Log{Slot: m.slot, Copies: uint8(copies)},
				From: []ais.NodeID{p.opt.Self}, InSyncOnly: true, To: []precopy.Destination{to}})
		}
	}
	var copied atomic.Bool
	unfinished := precopy.Run(ctx, precopy.Options{
		Source: passSource{source{p.views, p.opt.Budget}, p},
		Budget: p.opt.Budget,
		Pages:  precopy.PagesPerUnit * p.opt.Resources.Multiplier(),
		Takes:  func(*volume.Store, precopy.Log) bool { return true }, // any change ends the pass
		Stored: func(f volume.Filled) {
			if f.Objects > 0 {
				copied.Store(true)
				p.progress.addCopied(Gain{Objects: f.Objects, Bytes: f.Bytes})
			}
		},
		Advanced: p.progress.setAdvance,
	}, tasks)
	if copied.Load() { // the next pass may pre-copy more
		return slices.DeleteFunc(slots, unfinished.Has)
	}
	return slots
}

// passSource is a source that ends with its pass.
type passSource struct {
	source
	pass *pass
}

func (s passSource) ReadPage(ctx context.Context, from ais.NodeID, q precopy.Read) (precopy.Page, error) {
	page, err := s.source.ReadPage(ctx, from, q)
	if !s.pass.goesOn(ctx) {
		return precopy.Page{}, ctx.Err()
	}
	return page, err
}

// copyStep copies what some slots still lack, and sends those that may switch.
func (p *pass) copyStep(ctx context.Context, slots []ais.Slot, copied chan<- ais.Slot) {
	var moves []*move
	plans := planner{}
	for _, slot := range slots {
		if m := plans.move(p.views.current(), slot); m != nil {
			moves = append(moves, m)
		}
	}
	moves = p.each(ctx, moves, func(m *move) error {
		if !p.mustDrop(m) || m.catchesUp() {
			p.prepared.add(m.slot)
			return nil
		}
		return p.repairSources(ctx, m)
	})
	if err := p.prepare(ctx, moves); err != nil {
		p.reportFailure(moves[0].slot, err)
		return
	}
	p.each(ctx, moves, func(m *move) error {
		err := p.copyMove(ctx, m)
		if err == nil {
			copied <- m.slot
		}
		return err
	})
}

// each has the workers do something for moves, and returns those for which it has succeeded.
func (p *pass) each(ctx context.Context, moves []*move, do func(*move) error) []*move {
	done := flow.Map(len(moves), moveWorkers*p.opt.Resources.Multiplier(), func(i int) *move {
		if !p.goesOn(ctx) {
			return nil
		}
		err := do(moves[i])
		if err == nil {
			return moves[i]
		}
		if ctx.Err() == nil {
			p.reportFailure(moves[i].slot, err)
			p.blocked.Note(moves[i].slot, err)
		}
		return nil
	})
	return slices.DeleteFunc(done, func(m *move) bool { return m == nil })
}

func (p *pass) mustDrop(m *move) bool { return m.dropsRecords() && !p.prepared.has(m.slot) }

// prepare drops the outdated records of slots from the disks that are to get them, now that the copy begins. Equal
// digests would not do: those records may be damaged, or point into coded sets that were freed.
func (p *pass) prepare(ctx context.Context, moves []*move) error {
	var dropping []*move
	for _, m := range moves {
		if p.mustDrop(m) {
			dropping = append(dropping, m)
		} else {
			p.prepared.add(m.slot)
		}
	}
	if len(dropping) == 0 {
		return nil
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
			m.view.disk(disk).resilvered.Forget(m.slot)
		}
		p.prepared.add(m.slot)
	}
	return e.commit(ctx)
}

// repairSources verifies and repairs what replaces outdated records: an outdated record may be the last intact copy of it.
// It withholds those that nothing replaces.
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
	return m.withholdReplaced(ctx, p.opt)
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
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	return nil
}

// copyMove copies a slot that is in use.
func (p *pass) copyMove(ctx context.Context, m *move) error {
	for t, copies := range m.logs() {
		gained, err := m.copier(t).within(p.opt.Budget).copySlot(ctx, m.slot, copies, ais.Stamp{})
		if err != nil {
			healErr := p.opt.Slots.Heal(ctx, m.view.disk(t.From), m.slot) // for the next pass
			return errors.Join(err, healErr)
		}
		p.progress.addCopied(gained)
		m.view.disk(t.To).unflushed.Store(true)
	}
	return nil
}
