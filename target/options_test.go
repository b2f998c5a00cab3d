package target

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/pacing"
)

// plainOptions returns the options of a target that has a lease, no peers and no erasure coding. A rig adds its
// disks, map and buckets, and replaces what else it needs.
func plainOptions() *Options {
	o := &Options{
		Logger:           slog.New(slog.DiscardHandler),
		BucketOpen:       func(ais.BucketID) error { return nil },
		Bucket:           func(ais.BucketID) (*ais.Bucket, bool) { return nil, false },
		AwaitThaw:        func(context.Context, *ais.Bucket) error { return ais.Errorf(ais.Internal, "no bucket thaws here") },
		Histories:        func() histories { return nil },
		Peers:            nobody{},
		Forward:          nobody{}.forward,
		Lease:            func() error { return nil },
		LeaseMost:        func() time.Duration { return time.Second },
		SpinUp:           func() time.Duration { return 0 },
		Clock:            bootClock(),
		Earliest:         time.Now,
		Latest:           time.Now,
		Accuse:           func(ais.NodeID) {},
		Shards:           nobody{},
		SetGone:          func(context.Context, ais.SetID) bool { return false },
		SetFreed:         func(context.Context, ais.SetID) bool { return false },
		HoldersAnswer:    func(context.Context) bool { return true },
		Hot:              func(ais.BucketID, ais.SetID) bool { return false },
		Coded:            func(ais.BucketID) bool { return true },
		Compressed:       func(ais.BucketID) bool { return false },
		WriteLists:       func() bool { return true },
		Withholds:        func(ais.BucketID) bool { return true },
		Coding:           func(ais.BucketID, int64) *volume.Coding { return nil },
		Receives:         func(string, string, int64) bool { return false },
		AwaitRoom:        func(context.Context, *ais.Bucket, int64) error { return nil },
		Vacant:           func(ais.MountpathID) bool { return true },
		WentBack:         func(*mountpath.Path) bool { return false },
		Returned:         func() {},
		Opened:           func(ais.MountpathID, volume.Reach) {},
		Reopens:          func(*mountpath.Path, *Reopening) {},
		Overclaims:       func() bool { return false },
		OverclaimsTo:     func(ais.NodeID, ais.Slot) bool { return false },
		OnNewIncarnation: func(ais.Epoch) {},
		OnLastDiskLost:   func(error) {},
		Filling:          func() Filling { return Filling{Enabled: true, Multiplier: 1} },
		Budget:           pacing.New(func() pacing.Limits { return pacing.Limits{Multiplier: 1} }),
		Resilvering:      func() bool { return true },
		Events:           func(ais.MountpathID, volume.Event) {},
	}
	o.SetsConfirmed = func(ctx context.Context, sets []ais.SetID) (confirmed []bool) {
		for _, set := range sets {
			confirmed = append(confirmed, o.Shards.Hold(ctx, set) == nil)
		}
		return confirmed
	}
	return o
}

func (nobody) forward(_ context.Context, to ais.NodeID, _ *Received) (Committed, error) {
	return Committed{}, ais.Errorf(ais.Unavailable, "node %s is not there", to)
}

func (nobody) ReadShard(v ais.VolumeID, _ []byte, _ int64) error {
	return ais.Errorf(ais.Unavailable, "no node has shard %s", v)
}

func (nobody) Hold(_ context.Context, set ais.SetID) error {
	return ais.Errorf(ais.Unavailable, "no node has coded set %s", set)
}

func TestOpenNamesTheMissingOptions(t *testing.T) {
	o := plainOptions()
	o.Shards = nil
	o.SetGone = nil
	const want = "lack Disks, Map, Buckets, Copies, PlainCounts, SetGone, Shards"
	if _, err := Open(t.Context(), *o); !ais.IsKind(err, ais.Invalid) || !strings.HasSuffix(err.Error(), want) {
		t.Errorf("got %v, want Invalid: %s", err, want)
	}
}
