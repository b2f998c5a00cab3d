package target

import (
	"cmp"
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/neighbor"
)

// homeFill is the backfill of a slot on its home: from an in-sync replica, or else from one witness of each replica
// set. It covers several copy counts, lowest first, while records move between them. Each source is then scanned for
// all of the counts, because one replica may have moved a record that another has not.
type homeFill struct {
	fills     []*slotFill
	inquiries []*neighbor.Inquiry
	committed map[itemKey]ais.Stamp // the newest stamp of a key that a source knows to be on all replicas
	inSync    ais.NodeID            // a source that is in sync for all counts, or 0
}

func (h *homeFill) run(ctx context.Context) error {
	t, s := h.fills[0].t, h.fills[0].s
	for _, f := range h.fills {
		if err := f.begin(); err != nil {
			return err
		}
		h.inquiries = append(h.inquiries, neighbor.NewInquiry(t.disks.View(s.slot, f.class), f.st, t.opt.Self))
	}
	s.mu.Lock()
	l, ready := looking{t: t, since: s.since}, s.ready
	s.mu.Unlock()
	if !ready {
		return ais.Errorf(ais.Unavailable, "slot %d is being taken over", s.slot)
	}
	h.committed = map[itemKey]ais.Stamp{}
	asked := map[ais.NodeID]bool{}
	var last error
	for _, q := range h.inquiries {
		for from := q.Next(asked); from != 0 && h.inSync == 0; from = q.Next(asked) {
			asked[from] = true
			last = cmp.Or(h.scan(ctx, from), last)
		}
		if h.inSync == 0 && !q.Final() {
			return ais.Errorf(ais.Unavailable, "cannot backfill slot %d: %w", s.slot, cmp.Or(last, neighbor.NoWitness(t.disks, t.opt.Self, s.slot)))
		}
	}
	for _, f := range h.fills {
		if err := h.finish(ctx, f, &l); err != nil {
			return err
		}
	}
	return nil
}

func (h *homeFill) scan(ctx context.Context, from ais.NodeID) error {
	for _, f := range h.fills {
		f.first, f.seen = replica.Word{}, map[itemKey]ais.Stamp{}
		if err := f.scan(ctx, from); err != nil {
			return err
		}
	}
	inSync := true
	for i, f := range h.fills {
		h.inquiries[i].Answer(from, f.first.Groups)
		for k, at := range f.seen {
			if !f.first.Stable.Less(at) && h.committed[k].Less(at) {
				h.committed[k] = at
			}
		}
		inSync = inSync && f.first.Whole && len(f.first.Groups) > 0
	}
	if inSync {
		h.inSync = from
	}
	return nil
}

// finish drops the records that were never acknowledged, and replicates those that some replica may lack.
func (h *homeFill) finish(ctx context.Context, f *slotFill, l *looking) (err error) {
	if h.inSync != 0 {
		if err := f.dropExtra(ctx, h.inSync, func(it *replica.Item) bool { return !l.ownTenure(it) }); err != nil {
			return err
		}
	}
	for k, it := range f.have {
		switch {
		case !h.committed[k].Less(it.Modified) || l.ownTenure(it):
		case h.inSync != 0:
			err = f.t.spread(ctx, f.s.slot, f.tn, f.mounts, it)
		default:
			err = f.t.writeAnew(ctx, f.s, f.tn, f.mounts, it, false)
		}
		if err != nil {
			return err
		}
	}
	if h.inSync != 0 { // as in adoptWatermarks
		setStable(f.mounts, f.s.slot, uint8(f.class), f.first.Stable)
	}
	return nil
}
