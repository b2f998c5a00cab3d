package node

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/diskservice"
	"github.com/ais/ais/ais/mapsync"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/proxy/clusterstatus"
	"github.com/ais/ais/target"
	"github.com/ais/ais/target/pacing"
	"github.com/ais/ais/target/restorecheck"
)

// openTarget opens the stores on the disks, and replays what the last life has left behind.
func (n *node) openTarget(ctx context.Context) (*target.Target, error) {
	stopWatching := n.disks.WatchStart(ctx)
	defer stopWatching()
	if err := n.disks.Weigher.Spread(ctx); err != nil {
		return nil, err
	}
	n.closers = append(n.closers, n.shards.Close)
	n.shards.Open(ctx)
	events := diskservice.StoreEvents()
	view := n.replica.View()
	n.state.Applying(view)
	memory := n.openStoreMemory()
	n.metrics.MustRegister(indexCacheMetrics(memory)...)
	n.ahead = mapsync.NewAheadCheck(n.dir, n.state, n.log)
	t, err := target.Open(ctx, target.Options{
		Self: n.dir.Record.Node, Disks: n.dir.Disks, Seed: uint64(view.Cluster().HashSeed), Map: view.Map(),
		BucketOpen:       n.state.BucketOpen,
		AwaitThaw:        n.state.AwaitThaw,
		Bucket:           n.state.BucketByID,
		Buckets:          n.state.Buckets,
		Copies:           n.state.CopiesOf,
		Histories:        n.state.CopyHistories,
		PlainCounts:      n.state.PlainCopyCounts,
		Forward:          n.handover.Forward,
		SetGone:          n.shards.Rules.Gone,
		SetFreed:         n.shards.Rules.Freed,
		HoldersAnswer:    n.shards.Sets.HoldersAnswer,
		SetsConfirmed:    n.shards.Sets.Confirmed,
		Peers:            n.courier,
		Lease:            n.ahead.Lease,
		Opened:           n.ahead.Opened,
		LeaseMost:        n.state.LeaseMost,
		SpinUp:           n.state.SpinUp,
		Clock:            n.machine.Boot,
		Latest:           n.state.Time.Latest,
		Earliest:         n.state.Time.Earliest,
		Accuse:           n.accuse,
		OnNewIncarnation: n.standing.OnNewIncarnation,
		OnLastDiskLost:   n.group.fail,
		Filling:          n.dispatch.Filling,
		Budget:           n.shards.Budget,
		Resilvering:      n.dispatch.Resilvering,
		AwaitRoom:        n.shards.AwaitRoom,
		Admission:        &n.shards.Admission,
		Vacant:           n.shards.Sets.Empty,
		Overclaims:       n.standing.Restores.Overclaims,
		OverclaimsTo:     n.standing.Restores.OverclaimsTo,
		WentBack: func(p *mountpath.Path) bool {
			return n.standing.Restores.WentBack(restorecheck.Mountpath{ID: p.ID, FS: p.FS, Dir: p.Data()})
		},
		Reopens: func(p *mountpath.Path, status *target.Reopening) {
			n.disks.NoteReopening(p, status)
			n.replica.StandingChanged()
		},
		ShardFolder: func(id ais.MountpathID) *shard.Folder {
			if n.state.View().Level() < feature.ShardInventory {
				return nil
			}
			return n.shards.Sets.Folder(id)
		},
		Returned:   n.standing.Restores.Returned,
		Shards:     n.shards.Reader(context.WithoutCancel(ctx)),
		Compressed: n.state.Compressed,
		WriteLists: func() bool { return n.state.View().Level() >= feature.WriteLists },
		Withholds:  n.state.Withholds,
		Coded:      n.shards.Coded,
		Coding:     n.shards.Coding,
		Receives:   n.shards.Receives,
		Hot:        n.shards.Rules.Hot,
		Volume:     volumeConfig(n.configured()),
		Memory:     memory,
		Index:      n.openIndexDevice(),
		Logger:     n.log, Events: func(m ais.MountpathID, e volume.Event) {
			events.WithLabelValues(m.String(), e.Kind.String()).Inc()
			n.disks.Note(m, e)
			if e.Kind == volume.EventVacuumed && e.Volume.Coded() {
				n.shards.Sets.Released(e.Volume)
			}
		},
	})
	if err != nil {
		return nil, err
	}
	n.metrics.MustRegister(append(n.disks.Metrics(t), events)...)
	n.standing.Attach(t, n.shards.Sets)
	n.applied(n.replica.View()) // it may have moved on meanwhile
	return t, nil
}

// repairLimits returns the settings of the node's pacing.Budget.
func (n *node) repairLimits() pacing.Limits {
	c := n.state.Config()
	return pacing.Limits{Bandwidth: c.Get(control.RebalanceBandwidth).Size(), Multiplier: int(c.Get(control.RebalanceMultiplier).Int())}
}

// accuse implements target.Options.Accuse.
func (n *node) accuse(id ais.NodeID) {
	if !n.disks.Stopped() {
		n.reportFailure(id)
	}
}

// checkForget implements diskservice.CheckForget.
func (n *node) checkForget(ctx context.Context, disk ais.MountpathID) (clusterstatus.DiskOrder, error) {
	if !n.doors.Started() {
		return clusterstatus.DiskOrder{}, ais.Errorf(ais.Unavailable, "the node is starting")
	}
	return clusterstatus.ForgetOwnDisk(ctx, n.status.Load(), n.state.Self(), disk)
}

// holds is the target of this node.
func (n *node) holds() (*target.Target, error) { return n.standing.Target() }

// volumeConfig takes the settings of the stores from the configuration.
func volumeConfig(c *control.Config) volume.Config {
	v := volume.DefaultConfig()
	v.VolumeSize = c.Get(control.VolumeSize).Size()
	v.SealAt = float64(c.Get(control.VolumeSealAt).Percent()) / 100
	v.VacuumGarbage = float64(c.Get(control.VacuumGarbage).Percent()) / 100
	v.VacuumAsked = true // by jobs
	v.VacuumMinAge = c.Get(control.VacuumMinAge).Duration()
	v.CopyWait = c.Get(control.VacuumCopyTime).Duration()
	v.VerifyGet = c.Get(control.ChecksumVerifyGet).Bool()
	// The reserve is at most what client writes must leave free: 90 % is a tenth. The divisor is rounded up.
	rest := int64(100 - c.Get(control.MountpathOutOfSpace).Percent())
	v.ReserveDivisor = (100 + rest - 1) / rest
	v.StageBuffers = int(max(c.Get(control.LimitsUploadsMemory).Size()/ais.ExtentMax, 1))
	if sleep := c.Get(control.MountpathSleep).Duration(); sleep > 0 { // a later flush would wake the disk again
		v.DiskSleeps = true
		v.FlushInterval = min(v.FlushInterval, max(sleep/2, time.Second))
	}
	return v
}
