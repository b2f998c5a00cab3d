package backfill

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/uncommitted"
	"github.com/ais/ais/target/replica"
)

// dropUnacknowledged removes the local items that an in-sync replica neither has nor is writing, except those to keep.
// That replica was scanned last. It then fetches the writes that such items may have hidden, also in an earlier pass.
func (t *transfer) dropUnacknowledged(ctx context.Context, inSync ais.NodeID, keep func(*volume.Item) bool) error {
	mayLack := len(t.word.Pending) > 0
	for _, it := range slices.Backward(uncommitted.InOrder(t.have)) { // a closing record must not outlast its COMMIT
		if !uncommitted.Suspect(it, t.seen[neighbor.KeyOf(it)], &t.word) || keep(it) {
			continue
		}
		if err := t.dropIfUnknown(ctx, inSync, it); err != nil {
			return err
		}
		mayLack = true
	}
	if !mayLack {
		return nil
	}
	return t.catchUp(ctx, inSync)
}

// dropIfUnknown asks again before it drops an item, which may have reached the other replica since the scan.
func (t *transfer) dropIfUnknown(ctx context.Context, inSync ais.NodeID, it *volume.Item) error {
	writers := t.opt.Disks.Writers(t.slot, t.copies)
	alone := neighbor.DropsAlone(ctx, writers, it)
	held, err := t.look(ctx, inSync, it, alone)
	if err != nil {
		return err
	}
	if !uncommitted.Denies(held, it) {
		return nil
	}
	if alone {
		held.Items = neighbor.OfVersion(held.Items, it.Version)
	}
	return t.opt.Neighbors.Replace(ctx, inSync, t.slot, writers, held.Items, func(store *volume.Store, records [][]byte) error {
		if err := t.opt.Slots.At(t.slot).AssertMayDrop(it.Modified, t.m); err != nil {
			return err
		}
		if err := t.opt.Disks.WithholdDenied(ctx, store, t.slot, t.copies, *it); err != nil {
			return err
		}
		if alone {
			return store.DropVersion(ctx, *it, records)
		}
		return store.DropName(ctx, it.Bucket, it.Name, it.Modified, records)
	})
}

// look returns what an in-sync replica has of an item's key, or with alone at least of its version.
func (t *transfer) look(ctx context.Context, inSync ais.NodeID, it *volume.Item, alone bool) (*replica.Held, error) {
	copies := min(t.copies, t.opt.Buckets.Copies(it.Bucket))
	q := &replica.Look{Map: t.m.Version(), Slot: t.slot, Copies: uint8(copies), Bucket: it.Bucket, Name: it.Name}
	if alone {
		q.From, q.Limit = ais.Stamp(it.Version), 1
	}
	held, err := neighbor.Ask(ctx, t.opt.Peers.Look, inSync, q)
	if err != nil {
		return nil, err
	}
	if held.Word.Map != t.m.Version() || !held.Word.Whole {
		return nil, ais.Errorf(ais.Unavailable, "node %s is no longer in sync", inSync)
	}
	return held, nil
}
