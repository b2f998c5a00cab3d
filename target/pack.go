package target

import (
	"cmp"
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/packing"
	"github.com/ais/ais/target/replica"
)

// Packer returns the home's part in making coded sets. The methods below are the part of every replica.
func (t *Target) Packer() *packing.Packer { return t.packer }

func (t *Target) newPacker() *packing.Packer {
	return packing.New(packing.Options{
		Self: t.opt.Self, Maps: t.cluster, Disks: t.disks, Slots: t.slots, Buckets: bucketCounts{&t.opt, t.cluster},
		Home: t, Peers: t.opt.Peers, Logger: t.opt.Logger,
	})
}

// WherePacked answers a copy that may have missed that records were packed.
func (t *Target) WherePacked(_ context.Context, _ ais.NodeID, q *replica.Packed) (*replica.Packed, error) {
	by := map[*volume.Store][][]byte{}
	for _, r := range q.References {
		slot, err := volume.PackedAt(r)
		if err != nil {
			return nil, err
		}
		if st := t.disks.View(slot, 1).LeadDisk(1).Store(); st != nil {
			by[st] = append(by[st], r)
		}
	}
	answer := &replica.Packed{}
	for st, refs := range by {
		packed, err := st.PackedOf(refs)
		if err != nil {
			return nil, err
		}
		for _, r := range packed {
			answer.References = append(answer.References, r)
		}
	}
	return answer, nil
}

// Packed repoints what is held here of records that lie in a coded set, too.
func (t *Target) Packed(ctx context.Context, _ ais.NodeID, q *replica.Packed) (*replica.Repointed, error) {
	t.disks.Pin()
	defer t.disks.Unpin()
	to := map[*volume.Store][][]byte{}
	for _, r := range q.References {
		slot, err := volume.PackedAt(r)
		if err != nil {
			return nil, err
		}
		for _, mount := range t.disks.Holders(slot) {
			if st := mount.Store(); st != nil {
				to[st] = append(to[st], r)
			}
		}
	}
	done := make(chan error, len(to))
	for st, refs := range to {
		go func() { done <- t.repoint(ctx, st, refs) }()
	}
	var first error
	for range to {
		first = cmp.Or(first, <-done)
	}
	if first != nil {
		return nil, first
	}
	return &replica.Repointed{}, nil
}

// repoint needs no flush of the index: a location list is a synced record, and vacuum flushes before it removes a replica.
func (t *Target) repoint(ctx context.Context, st *volume.Store, references [][]byte) error {
	if err := st.Take(ctx, references, volume.TakeOptions{Held: true}); err != nil {
		return err
	}
	invariant.Mark(t.opt.Logger, invariant.Event{Step: invariant.RecordsRepointed})
	return nil
}

// Stores returns the stores that are in service.
func (t *Target) Stores() map[ais.MountpathID]*volume.Store {
	all := map[ais.MountpathID]*volume.Store{}
	for m, st := range t.disks.Serving() {
		all[m.Path.ID] = st
	}
	return all
}
