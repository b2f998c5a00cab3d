package backfill

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// outdatedCheck compares the outdated records of one copy count with a witness of each slot's first replica set.
type outdatedCheck struct {
	opt    *Options
	m      *cmap.Map
	copies int
}

// lister returns all items that a witness has of a slot.
type lister = func() ([]volume.Item, error)

// checkOutdated checks the outdated records of some slots, as far as their witnesses answer.
func (r *Runner) checkOutdated(ctx context.Context, m *cmap.Map, slots []ais.Slot) {
	batches := slices.Collect(slices.Chunk(slots, neighbor.BulkSlots))
	_ = flow.Each(ctx, Workers, batches, func(ctx context.Context, batch []ais.Slot) error {
		for _, copies := range r.opt.Buckets.Counts() {
			err := outdatedCheck{opt: r.opt, m: m, copies: copies}.run(ctx, batch)
			if err != nil {
				r.opt.Logger.Debug("cannot check outdated records yet", "err", err)
			}
		}
		return nil
	})
}

func (c outdatedCheck) run(ctx context.Context, candidates []ais.Slot) error {
	slots := &ais.SlotSet{}
	questions := neighbor.Questions{}
	for _, slot := range candidates {
		if !c.opt.Disks.View(slot, c.copies).Outdated.Has(c.copies) {
			continue
		}
		slots.Add(slot)
		for _, id := range c.peers(c.opt.Cluster.Standing(c.m, slot, c.copies)) {
			questions.Add(id, c.copies, slot)
		}
	}
	answers := c.opt.Neighbors.Words(ctx, c.m, questions)
	return c.opt.Disks.Check(ctx, c.m, slots, c.copies, func(slot ais.Slot) (lister, error) { return c.witness(ctx, slot, answers) })
}

func (c outdatedCheck) peers(st *replica.Standing) []ais.NodeID {
	if st.Chain[0].Version == 0 {
		return nil // no node can tell what was deleted before this generation
	}
	return slices.DeleteFunc(st.Holders(), func(id ais.NodeID) bool { return id == c.opt.Self || !st.Had(id) })
}

// witness returns an error if a witness may still appear, and no lister if none can.
func (c outdatedCheck) witness(ctx context.Context, slot ais.Slot, answers neighbor.Answers) (lister, error) {
	st := c.opt.Cluster.Standing(c.m, slot, c.copies)
	var awaited error
	for _, id := range c.peers(st) {
		word, _ := answers.Word(id, c.copies, slot)
		if c.witnesses(&word) {
			return func() ([]volume.Item, error) { return c.list(ctx, id, slot) }, nil
		}
		waived := c.current(&word) && len(word.Groups) > len(st.Chain)
		if !waived && (slices.Contains(st.Chain[0].Nodes, id) || st.MayRegain(id, nil)) {
			awaited = ais.Errorf(ais.Unavailable, "slot %d has outdated records, and waits for node %s", slot, id)
		}
	}
	return nil, awaited
}

func (c outdatedCheck) current(w *replica.Word) bool {
	return w.Map == c.m.Version() && w.Cut == c.m.Cut() && len(w.Groups) > 0
}

func (c outdatedCheck) witnesses(w *replica.Word) bool { return c.current(w) && w.Groups[0] }

func (c outdatedCheck) list(ctx context.Context, from ais.NodeID, slot ais.Slot) ([]volume.Item, error) {
	return c.opt.Neighbors.ScanAll(ctx, from, c.m, slot, c.copies, ais.Stamp{}, c.witnesses)
}
