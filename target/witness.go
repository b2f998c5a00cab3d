package target

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/volume"
)

// serves reports whether clients may be answered from an inquiry. A salvage will not do while records move between copy
// counts: the replica sets of another count may still have them, and only a backfill asks those.
func (t *Target) serves(q *replica.Inquiry, copies int) bool {
	return q.Witnessed() || q.Final() && len(t.withMixed(copies)) == 1
}

// withSelf lets a home ask its own disks as it asks a neighbor.
type withSelf struct {
	Peers
	t *Target
}

func (p withSelf) Fetch(ctx context.Context, to ais.NodeID, q *replica.Fetch) (*replica.Fetched, error) {
	if to == p.t.opt.Self {
		return p.t.Fetch(ctx, to, q)
	}
	return p.Peers.Fetch(ctx, to, q)
}

func (p withSelf) FetchExtent(ctx context.Context, to ais.NodeID, q *replica.FetchExtent) (*replica.FetchedExtent, error) {
	if to == p.t.opt.Self {
		return p.t.FetchExtent(ctx, to, q)
	}
	return p.Peers.FetchExtent(ctx, to, q)
}

// currentHere reports whether the lead store has the current version of the key, although older replica sets have no
// reachable witness. That holds if the version is committed and this target witnessed every set since it was written.
func (l *looking) currentHere(ctx context.Context) bool {
	items, err := l.o.lead.NameItems(l.o.bucket.ID, l.o.name)
	i := slices.IndexFunc(items, func(it volume.Item) bool { return it.Kind == volume.ItemEntry || it.Kind == volume.ItemMarker })
	if err != nil || i < 0 {
		return false
	}
	current := neighbor.ItemOf(&items[i])
	for _, a := range l.answers {
		if slices.ContainsFunc(a.held.Items, func(it replica.Item) bool { return a.from == l.t.opt.Self && current.Modified.Less(it.Modified) }) {
			return false // another local disk has a later record
		}
	}
	written := ais.MapVersion(current.Created.MapVersion())
	for k, witness := range neighbor.OwnWords(l.view, l.st, l.t.opt.Self)[:len(l.st.Chain)] {
		over := k+1 < len(l.st.Chain) && l.st.Chain[k+1].Version <= written
		if !over && !witness && len(l.st.Chain[k].Nodes) > 0 {
			return false
		}
	}
	if written <= l.st.Chain[0].Version || l.st.Chain[0].Version == 0 {
		return false
	}
	return l.ownTenure(&current) || !l.o.lead.Stable(l.o.s.slot, current.Copies).Less(current.Modified) ||
		l.t.writeAnew(ctx, l.o.s, l.tn, l.mounts, &current, true) == nil
}

// outdatedCheck compares the outdated records of one copy count with a witness of each slot's first replica set.
type outdatedCheck struct {
	t       *Target
	m       *cmap.Map
	class   int
	answers neighbor.Answers
}

// checkOutdated reports whether the outdated records of all slots could be checked.
func (t *Target) checkOutdated(ctx context.Context, m *cmap.Map, slots []ais.Slot) bool {
	var failed atomic.Bool
	_ = flow.Each(ctx, fillWorkers, slices.Collect(slices.Chunk(slots, neighbor.BulkSlots)), func(ctx context.Context, part []ais.Slot) error {
		for _, class := range t.classes() {
			err := outdatedCheck{t: t, m: m, class: class}.run(ctx, part)
			if err != nil {
				t.opt.Logger.Debug("cannot check outdated records yet", "err", err)
				failed.Store(true)
			}
		}
		return nil
	})
	return !failed.Load()
}

func (c outdatedCheck) run(ctx context.Context, candidates []ais.Slot) error {
	slots, sets := &ais.SlotSet{}, neighbor.Questions{}
	for _, slot := range candidates {
		if !c.t.disks.View(slot, c.class).Outdated.Has(c.class) {
			continue
		}
		slots.Add(slot)
		for _, id := range c.peers(c.t.standingOf(c.m, slot, c.class)) {
			sets.Add(id, c.class, slot)
		}
	}
	c.answers = c.t.neighbors.Words(ctx, c.m, sets)
	return c.t.disks.Check(ctx, c.m, slots, c.class, func(slot ais.Slot) (func() ([]volume.Item, error), error) { return c.witness(ctx, slot) })
}

func addTo[K comparable](sets map[K]*ais.SlotSet, k K, slot ais.Slot) {
	if sets[k] == nil {
		sets[k] = &ais.SlotSet{}
	}
	sets[k].Add(slot)
}

func (c outdatedCheck) peers(st *replica.Standing) []ais.NodeID {
	if st.Chain[0].Version == 0 {
		return nil // no node can tell what was deleted before this generation
	}
	return slices.DeleteFunc(slices.Concat(st.Chain[0].Nodes, st.Group()), func(id ais.NodeID) bool { return id == c.t.opt.Self })
}

func (c outdatedCheck) witness(ctx context.Context, slot ais.Slot) (_ func() ([]volume.Item, error), err error) {
	st := c.t.standingOf(c.m, slot, c.class)
	current := func(w *replica.Word) bool { return w.Map == c.m.Version() && w.Cut == c.m.Cut() && len(w.Groups) > 0 }
	for _, id := range c.peers(st) {
		w, _ := c.answers.Word(id, c.class, slot)
		if current(&w) && w.Groups[0] {
			return func() (items []volume.Item, err error) {
				listed, err := c.t.neighbors.ScanAll(ctx, id, c.m, slot, c.class, ais.Stamp{}, func(w *replica.Word) bool { return current(w) && w.Groups[0] })
				for i := range listed {
					items = append(items, neighbor.VolumeItem(&listed[i]))
				}
				return items, err
			}, nil
		}
		if waived := current(&w) && len(w.Groups) > len(st.Chain); !waived && slices.Contains(st.Chain[0].Nodes, id) {
			err = ais.Errorf(ais.Unavailable, "slot %d has outdated records, and waits for node %s", slot, id)
		}
	}
	return nil, err
}
