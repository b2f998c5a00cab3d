package target

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/redundancy/precopy"
	"github.com/ais/ais/target/internal/neighbor"
)

// LocateLogs tells a backfilling node which disks hold some slots.
func (t *Target) LocateLogs(ctx context.Context, from ais.NodeID, q precopy.Locate) (precopy.Located, error) {
	if err := t.awaitSameMap(ctx, q.Map); err != nil {
		return precopy.Located{}, err
	}
	return t.disks.Source().LocateLogs(ctx, from, q)
}

// ReadPage returns the next records of one disk, in the order in which they are stored.
func (t *Target) ReadPage(ctx context.Context, from ais.NodeID, q precopy.Read) (precopy.Page, error) {
	if err := t.awaitSameMap(ctx, q.Map); err != nil {
		return precopy.Page{}, err
	}
	t.fills.walkedAt.Store(uint64(q.Map))
	page, err := t.disks.Source().ReadPage(ctx, from, q)
	now := t.opt.Now()
	for i := range page.Items {
		if it := &page.Items[i]; it.Object {
			t.fills.sent(q.Map, it.Size, now)
		}
	}
	return page, err
}

func (t *Target) awaitSameMap(ctx context.Context, v ais.MapVersion) error {
	if t.Map().Version() > v {
		return ais.Errorf(ais.StaleMap, "a newer cluster map exists")
	}
	return t.awaitMap(ctx, v)
}

// beingCopied reports whether a pre-copy of this target's disks may not be verified yet. Vacuum then keeps purged
// tombstones: they count in the digests, which would no longer match those of the copy.
func (t *Target) beingCopied() bool {
	return ais.MapVersion(t.fills.walkedAt.Load()) > t.Map().Cut() || t.disks.Precopied()
}

// backfillSource reaches the sources of a backfill, this target included, and applies the rebalance settings.
type backfillSource struct {
	t *Target
	m *cmap.Map
}

func (s backfillSource) LocateLogs(ctx context.Context, from ais.NodeID, q precopy.Locate) (precopy.Located, error) {
	t := s.t
	switch {
	case from == t.opt.Self:
		return t.disks.Source().LocateLogs(ctx, from, q)
	case t.walker == nil:
		return precopy.Located{}, ais.Errorf(ais.NotFound, "the peers cannot read in disk order")
	}
	q.Map = s.m.Version()
	return neighbor.Ask(ctx, t.walker.LocateLogs, from, q)
}

func (s backfillSource) ReadPage(ctx context.Context, from ais.NodeID, q precopy.Read) (precopy.Page, error) {
	t := s.t
	how := t.opt.Filling()
	if !how.Enabled && !trivial(s.m) {
		return precopy.Page{}, ais.Errorf(ais.Canceled, "the rebalance was stopped")
	}
	if from == t.opt.Self {
		return t.disks.Source().ReadPage(ctx, from, q)
	}
	q.Map = s.m.Version()
	q.Before = ais.MakeStamp(uint16(s.m.Generation()), uint64(s.m.Version()), 0, 0) // later writes have come here too
	q.Bytes = t.pacer.PageBytes(q.Bytes)
	if err := t.pacer.Wait(ctx); err != nil {
		return precopy.Page{}, err
	}
	page, err := neighbor.Ask(ctx, t.walker.ReadPage, from, q)
	t.pacer.Spend(int64(page.SizeBytes()))
	return page, err
}

// sourcesOf returns the nodes from which a copy count of a slot may be backfilled, beginning with the one that fillSlot
// asks first. That is this target if another of its disks is in sync. s.mu is held.
func (t *Target) sourcesOf(s *slotState, copies int) []ais.NodeID {
	v := t.disks.View(s.slot, copies)
	switch home := s.home(); {
	case v.InSync.Has(copies):
		return []ais.NodeID{t.opt.Self}
	case home == 0:
		return nil
	case home != t.opt.Self:
		return []ais.NodeID{home}
	}
	q := neighbor.NewInquiry(v, s.tenure(copies).standing(), t.opt.Self)
	first := q.Next(nil)
	if first == 0 {
		return nil
	}
	others := slices.DeleteFunc(q.Ask(t.opt.Self), func(id ais.NodeID) bool { return id == first || !running(s.m, id) })
	return append([]ais.NodeID{first}, others...)
}

func running(m *cmap.Map, id ais.NodeID) bool {
	node, ok := m.Node(id)
	return ok && (node.State == cmap.Alive || node.State == cmap.Decommission)
}
