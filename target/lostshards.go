package target

import (
	"context"
	"errors"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/volume"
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

// runLostShards completes recoveries that met unreadable shards. After a restore or the return of a disk it also
// replaces the records that point into coded sets which the cluster has freed since.
func (t *Target) runLostShards(ctx context.Context) {
	restored := slices.ContainsFunc(t.opt.Disks.Arrangement().Forgotten, func(x mountpath.Missed) bool { return x.Restored })
	for t.opt.SetGone != nil && ctx.Err() == nil {
		if t.incomplete(t.disks.Disks(), 0) {
			for _, st := range t.disks.Stores() {
				if err := st.ReplayDeferred(ctx, t.opt.SetGone); err != nil && ctx.Err() == nil {
					t.opt.Logger.Warn("cannot index the keys in coded sets", "err", err)
				}
			}
			t.disks.CountsChanged()
		}
		restored = t.disks.Revived.Swap(false) || restored
		if m := t.cluster.Load(); restored && m.Settled() == m.Version() && t.WholeUnder() == m.Version() {
			restored = t.replaceFreedShards(ctx) != nil
		}
		_ = flow.Sleep(ctx, shardsAgain)
	}
}

func (t *Target) replaceFreedShards(ctx context.Context) (failed error) {
	for on, st := range t.disks.Serving() {
		lost := false
		for _, ref := range st.ShardRefs() {
			if set, _ := ref.Volume.Shard(); t.opt.SetGone(ctx, set) {
				st.ShardLost(ref.Volume)
				lost = true
			}
		}
		if !lost {
			continue
		}
		for _, held := range st.HeldSlots() {
			_, err := t.healRead(ctx, on, held.Slot)
			failed = errors.Join(failed, err)
		}
	}
	return failed
}
