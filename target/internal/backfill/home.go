package backfill

import (
	"cmp"
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/uncommitted"
)

// homeCopy is the backfill of a slot on its home: from an in-sync replica, or else from one witness of each replica
// set. It covers several copy counts, lowest first, while records move between them. Each source is then scanned for
// all of the counts, because one replica may have moved a record that another has not.
type homeCopy struct {
	opt       *Options
	slot      ais.Slot
	transfers []*transfer

	inquiries []*neighbor.Inquiry           // one for each transfer
	committed map[diskset.ItemKey]ais.Stamp // the newest stamp of a key that a source knows to be on all replicas
	inSync    ais.NodeID                    // a source that is in sync for all counts, or 0. Invariant: it was scanned last
}

func (h *homeCopy) run(ctx context.Context) error {
	for _, t := range h.transfers {
		if err := t.begin(); err != nil {
			return err
		}
		h.inquiries = append(h.inquiries, neighbor.NewInquiry(h.opt.Disks.View(h.slot, t.copies), t.st, h.opt.Self))
	}
	state := h.opt.Slots.At(h.slot).LastState()
	if !state.Ready {
		return ais.Errorf(ais.Unavailable, "slot %d is being taken over", h.slot)
	}
	if err := h.scanSources(ctx); err != nil {
		return err
	}
	for _, t := range h.transfers {
		if err := h.finish(ctx, t, state.Since); err != nil {
			return err
		}
	}
	return nil
}

// scanSources ends when a source is in sync, or when every inquiry is final.
func (h *homeCopy) scanSources(ctx context.Context) error {
	h.committed = map[diskset.ItemKey]ais.Stamp{}
	asked := map[ais.NodeID]bool{}
	var last error
	for _, inquiry := range h.inquiries {
		for from := inquiry.Next(asked); from != 0; from = inquiry.Next(asked) {
			asked[from] = true
			err := h.scan(ctx, from)
			if diskset.Unreadable(last) == nil || !ais.IsKind(err, ais.Unavailable) { // damage says more than an absent source
				last = cmp.Or(err, last)
			}
			if h.inSync != 0 {
				return nil
			}
		}
		if !inquiry.Final() {
			cause := cmp.Or(last, neighbor.NoWitness(h.opt.Disks, h.opt.Self, h.slot))
			return ais.Errorf(ais.Unavailable, "cannot backfill slot %d: %w", h.slot, cause)
		}
	}
	return nil
}

func (h *homeCopy) scan(ctx context.Context, from ais.NodeID) error {
	for _, t := range h.transfers {
		if err := t.scan(ctx, from); err != nil {
			return err
		}
	}
	inSync := true
	for i, t := range h.transfers {
		h.inquiries[i].Answer(from, t.word.Groups)
		for key, at := range t.seen {
			if !t.word.Stable.Less(at) && h.committed[key].Less(at) {
				h.committed[key] = at
			}
		}
		inSync = inSync && t.word.Whole && len(t.word.Groups) > 0
	}
	if inSync {
		h.inSync = from
	}
	return nil
}

// finish drops the records that were never acknowledged, and replicates those that some replica may lack.
func (h *homeCopy) finish(ctx context.Context, t *transfer, takeover ais.Stamp) (err error) {
	own := func(it *volume.Item) bool { return h.opt.Home.StampedSince(takeover, it) }
	if h.inSync != 0 {
		if err := t.dropUnacknowledged(ctx, h.inSync, own); err != nil {
			return err
		}
	}
	for _, it := range uncommitted.InOrder(t.have) {
		switch {
		case !h.committed[neighbor.KeyOf(it)].Less(it.Modified) || own(it):
		case h.inSync != 0:
			err = h.opt.Replicator.Replicate(ctx, t.tenure, t.disks, it)
		default:
			err = h.opt.Replicator.Restamp(ctx, t.tenure, t.disks, it)
		}
		if err != nil {
			return err
		}
	}
	if h.inSync != 0 { // as in adoptWatermarks
		setWatermark(t.disks, h.slot, t.copies, t.word.Stable)
	}
	return nil
}
