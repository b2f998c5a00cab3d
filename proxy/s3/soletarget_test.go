package s3

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target"
	"github.com/ais/ais/target/pacing"
)

// noCluster stands for the peers and shards that a sole target never asks for. A call panics.
type noCluster struct {
	target.Peers
	volume.Shards
}

// withoutCluster completes the options of a target that has no peers, no erasure coding and no disk that fails.
func withoutCluster(o target.Options) target.Options {
	o.AwaitThaw = func(context.Context, *ais.Bucket) error { return ais.Errorf(ais.Internal, "no bucket thaws here") }
	o.Histories = func() map[ais.BucketID]*ais.CopyHistory { return nil }
	o.Peers = noCluster{}
	o.Forward = func(context.Context, ais.NodeID, *target.Received) (target.Committed, error) {
		return target.Committed{}, ais.Errorf(ais.Internal, "there is no other target")
	}
	o.SpinUp = func() time.Duration { return 0 }
	o.Earliest = time.Now
	o.Latest = time.Now
	o.Shards = noCluster{}
	o.SetGone = func(context.Context, ais.SetID) bool { return false }
	o.SetFreed = o.SetGone
	o.SetsConfirmed = func(_ context.Context, sets []ais.SetID) []bool { return make([]bool, len(sets)) }
	o.Hot = func(ais.BucketID, ais.SetID) bool { return false }
	o.Coded = func(ais.BucketID) bool { return false }
	o.HoldersAnswer = func(context.Context) bool { return true }
	o.Withholds = func(ais.BucketID) bool { return false }
	o.WriteLists = func() bool { return true }
	o.Coding = func(ais.BucketID, int64) *volume.Coding { return nil }
	o.Receives = func(string, string, int64) bool { return false }
	o.AwaitRoom = func(context.Context, *ais.Bucket, int64) error { return nil }
	o.Vacant = func(ais.MountpathID) bool { return true }
	o.WentBack = func(*mountpath.Path) bool { return false }
	o.Returned = func() {}
	o.Opened = func(ais.MountpathID, volume.Reach) {}
	o.Reopens = func(*mountpath.Path, *target.Reopening) {}
	o.Overclaims = func() bool { return false }
	o.OverclaimsTo = func(ais.NodeID, ais.Slot) bool { return false }
	o.OnNewIncarnation = func(ais.Epoch) {}
	o.OnLastDiskLost = func(error) {}
	o.Budget = pacing.New(func() pacing.Limits { return pacing.Limits{} })
	o.Resilvering = func() bool { return true }
	o.Events = func(ais.MountpathID, volume.Event) {}
	return o
}
