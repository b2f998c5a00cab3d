package target

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
)

// complete returns an error while a store may lack keys of a bucket because recovery could not read a shard.
func complete(st *volume.Store, bucket ais.BucketID) error {
	if st.Incomplete(func(b ais.BucketID) bool { return b == bucket }) {
		return ais.Errorf(ais.Unavailable, "some keys of this bucket are in a coded set that is unreadable")
	}
	return nil
}

// incomplete reports whether mountpaths may lack keys with a copy count, or with any count if it is 0. They are no
// source for a backfill or a resilver then.
func (t *Target) incomplete(mounts []*mount, copies int) bool {
	return slices.ContainsFunc(mounts, func(m *mount) bool { return diskHost{t}.Incomplete(m.Store(), copies) })
}

// runLostShards repairs what points into coded sets that are unreadable or were freed.
func (t *Target) runLostShards(ctx context.Context) {
	for ctx.Err() == nil {
		t.relinker.Step(ctx)
		flow.Poll(ctx, shardsAgain)
	}
}

// Replicas returns the stores that a map assigns a slot to, or none if one is unusable or the target has another map.
func (t *Target) Replicas(under ais.MapVersion, slot ais.Slot, copies int) (stores []*volume.Store, inSync bool) {
	v := t.disks.View(slot, copies)
	for _, m := range t.disks.Replicas(slot, copies) {
		stores = append(stores, m.Store())
	}
	if v.Map.Version() != under || v.Outdated.Has(copies) || slices.Contains(stores, nil) {
		return nil, false
	}
	return stores, v.InSync.Has(copies) && slices.Contains(stores, v.LeadDisk(copies).Store())
}
