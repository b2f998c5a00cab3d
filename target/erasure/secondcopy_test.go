package erasure

import (
	"context"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/target/erasure/spread"
	"github.com/ais/ais/target/tolerance"
)

// rot damages a shard on one disk, unknown to its node.
func (n *town) rot(one *member, on ais.MountpathID, v ais.VolumeID) {
	n.t.Helper()
	if err := one.disks[on-1].Corrupt(shardFile(v), shard.HeaderSize+testSize-1, 4); err != nil {
		n.t.Fatal(err)
	}
}

// wantIntact checks that maintenance leaves one copy of each shard, and none that is damaged.
func (n *town) wantIntact(set ais.SetID, data [][]byte) {
	n.t.Helper()
	n.tendAll(4)
	for id, one := range n.nodes {
		damaged, err := one.Inspect(n.t.Context(), 0, unpaced, nil)
		if damaged != 0 || err != nil {
			n.t.Errorf("node %v: got %d damaged shards and %v, want none", id, damaged, err)
		}
	}
	n.check(set, data)
}

// A crash has come between the rebuild of a shard and the removal of its damaged file.
func TestDamagedSecondCopyOnAnotherDiskIsNotKept(t *testing.T) {
	for rotten := range 2 {
		n, data := newTown(t, 3, 2), bodies(1, 2, testSize)
		set := n.encode(1, 2, 1, data)
		v, one := set.Volume(2), n.nodes[n.cluster.Load().Holders(set)[2]]
		first, _ := one.shelfOf(v)
		other := func([]spread.Disk, int64) (int, error) { return int(first.Mountpath) % 2, nil }
		err := one.bring(t.Context(), v, func(_ context.Context, size int64) (sink, error) {
			return one.begin(disktime.Repair, order{v, size, forRepair}, other)
		})
		if err != nil {
			t.Fatal(err)
		}
		n.rot(one, ais.MountpathID(rotten+1), v)
		n.wantIntact(set, data)
		if n.mended() != 0 {
			t.Error("the intact copy was removed, and had to be rebuilt")
		}
	}
}

func TestDamagedSecondCopyAtTheHolderIsNotKept(t *testing.T) {
	n, data := newTown(t, 3, 2), bodies(1, 2, testSize)
	set := n.encode(1, 2, 1, data)
	v, holder := set.Volume(2), n.cluster.Load().Holders(set)[2]
	one := n.nodes[holder]
	err := one.bring(t.Context(), v, func(ctx context.Context, size int64) (sink, error) {
		return one.open(ctx, holder%3+1, order{v, size, forRepair})
	})
	if err != nil {
		t.Fatal(err)
	}
	shelf, _ := one.shelfOf(v)
	n.rot(one, shelf.Mountpath, v)
	n.wantIntact(set, data)
}

func TestShardThatStaysOnItsDiskIsNotRead(t *testing.T) {
	n, data := newTown(t, 3, 2), bodies(1, 2, testSize)
	set := n.encode(1, 2, 1, data)
	v, one := set.Volume(2), n.nodes[n.cluster.Load().Holders(set)[2]]
	shelf, _ := one.shelfOf(v)
	n.rot(one, shelf.Mountpath, v) // a read would fail
	if err := one.shift(t.Context(), v, spread.Keep, forRepair); err != nil {
		t.Fatal(err)
	}
}

func TestReportNamesADamagedShardApart(t *testing.T) {
	n := newTown(t, 3, 1)
	set := n.encode(1, 2, 1, bodies(1, 2, testSize))
	v, one := set.Volume(0), n.nodes[n.cluster.Load().Holders(set)[0]]
	n.rot(one, 1, v)
	shelf, _ := one.shelfOf(v)
	if err := shelf.Folder.Verify(t.Context(), v, nil); err == nil {
		t.Fatal("the damage was not found")
	}
	r := &tolerance.Report{Disks: []tolerance.Disk{{ID: 1}}}
	if err := one.Answer(r, tolerance.Question{}); err != nil {
		t.Fatal(err)
	}
	if d := r.Disks[0]; len(d.Shards) != 0 || !slices.Equal(d.DamagedShards, []ais.VolumeID{v}) {
		t.Errorf("got the intact shards %v and the damaged ones %v, want only %v as damaged", d.Shards, d.DamagedShards, v)
	}
}
