package node

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/consensus"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/redundancy/restore"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target"
	"github.com/ais/ais/volume"
)

// openTarget opens the stores on the disks, and replays what the last life has left behind.
func (n *node) openTarget(ctx context.Context) (err error) {
	n.openShards()
	events := newStoreEvents()
	view := n.replica.View()
	n.state.Applying(view)
	memory := n.openStoreMemory()
	n.metrics.MustRegister(indexCacheMetrics(memory)...)
	n.target, err = target.Open(ctx, target.Options{
		Self: n.record.Node, Disks: n.disks, Seed: uint64(view.Cluster().HashSeed), Map: view.Map(),
		BucketOpen:  n.state.BucketOpen,
		Bucket:      n.state.BucketByID,
		Buckets:     n.state.Buckets,
		Copies:      n.state.CopiesOf,
		Histories:   n.state.CopyHistories,
		PlainCounts: n.state.PlainCopyCounts,
		Forward:     n.handover.Forward,
		SetGone:     n.reclaim.Gone,
		Peers:       n.courier,
		Lease:       n.state.Lease,
		LeaseMost:   n.state.LeaseMost,
		Clock:       consensus.BootClock,
		Accuse:      n.replica.Accuse,
		Reborn:      n.reborn,
		Bereft:      func(err error) { n.group.fail(err) },
		Filling:     n.dispatch.Filling,
		Resilvering: n.dispatch.Resilvering,
		Vacant:      n.coded.Empty,
		WentBack: func(p *mountpath.Path) bool {
			return n.restores.WentBack(restore.Mountpath{ID: p.ID, FS: p.FS, Dir: p.Data()})
		},
		Shards: packed{ctx: context.WithoutCancel(ctx), sets: n.coded, rules: n.reclaim},
		Hot:    n.reclaim.Hot,
		Volume: volumeConfig(n.configured()),
		Memory: memory,
		Index:  n.openIndexDevice(),
		Logger: n.log, Events: func(m ais.MountpathID, e volume.Event) {
			events.WithLabelValues(m.String(), e.Kind.String()).Inc()
			if p := n.disks.Arrangement().Path(m); p != nil && e.Err != nil && !e.IndexDevice {
				p.Traffic.Note(e.Err) // of the index, which Pebble writes by itself
			}
			if e.Kind == volume.EventVacuumed && e.Volume.Coded() {
				n.coded.Released(e.Volume)
			}
		},
	})
	if err != nil {
		return err
	}
	n.metrics.MustRegister(events, storeMetrics{n.target, func() time.Duration { return n.configured().Get(control.InspectPeriod).Duration() }})
	n.opened.Store(n.target)
	n.applied(n.replica.View()) // it may have moved on meanwhile
	return nil
}

// standing is how this node stands with its slots, for the primary: one that is no target holds none.
func (n *node) standing() consensus.Stands {
	t := n.opened.Load()
	switch {
	case n.cfg.Roles.Has(ais.RoleTarget) && (t == nil || !n.restores.Checked()):
		return consensus.Stands{Opening: true}
	case t == nil:
		v := n.replica.View().Map().Version()
		return consensus.Stands{Whole: v, Sealed: v}
	}
	life := n.epoch() // what is said below may be of a later life, which is told then
	s := consensus.Stands{Whole: t.Settleable(), Sealed: t.Sealed(), Life: life, Weight: n.weigher.told.Load()}
	if me, ok := n.replica.View().Map().Node(n.record.Node); ok && me.State == cmap.Decommission && (!n.coded.Vacant() || t.Writing()) {
		s.Sealed = 0 // it is needed until its shards of coded sets have moved, too, and its uploads have ended
	}
	return s
}

// epoch is that of this node's life: of its process, or, where a target has lost a mountpath since, a later one.
func (n *node) epoch() ais.Epoch { return max(n.record.Epoch, ais.Epoch(n.life.Load())) }

// reborn has the map know that this target begins a new life.
func (n *node) reborn(e ais.Epoch) {
	n.life.Store(uint32(e))
	n.replica.StandingChanged()
}

// followTarget tells the primary what is new about the slots of this target.
func (n *node) followTarget(ctx context.Context) error {
	for {
		changed := n.target.Changed()
		n.replica.StandingChanged()
		select {
		case <-changed:
		case <-ctx.Done():
			return nil
		}
	}
}

// followBuckets tells the target of new buckets, once everybody here sees them.
func (n *node) followBuckets(ctx context.Context) error {
	view := n.replica.View()
	for {
		n.target.BucketsChanged()
		var err error
		if view, err = n.replica.Watch(ctx, view.Index()); err != nil {
			return endOf(ctx, err)
		}
	}
}

// applied gives the target each newer version of the map, before any lease under it, and ends what is done here for jobs
// that are not their runner's any more.
func (n *node) applied(v *control.View) {
	n.state.Applying(v)
	if g := n.guard.Load(); g != nil {
		g.Changed(v)
	}
	if t := n.opened.Load(); t != nil {
		n.restores.BeforeMap(v.Map())
		if err := t.Apply(v.Map()); err != nil {
			n.log.Error("cannot drop slots that moved to other targets", "err", err)
		}
		if m := v.Map(); n.tended.Swap(m) != m {
			n.coded.Changed()
		}
	}
}

// volumeConfig takes the settings of the stores from the configuration.
func volumeConfig(c *control.Config) volume.Config {
	v := volume.DefaultConfig()
	v.VolumeSize = c.Get(control.VolumeSize).Size()
	v.SealAt = float64(c.Get(control.VolumeSealAt).Percent()) / 100
	v.VacuumGarbage = float64(c.Get(control.VacuumGarbage).Percent()) / 100
	v.VacuumAsked = true // by jobs
	v.VacuumMinAge = c.Get(control.VacuumMinAge).Duration()
	v.VerifyGet = c.Get(control.ChecksumVerifyGet).Bool()
	// The reserve is at most what client writes must leave free: 90 % is a tenth. The divisor is rounded up.
	rest := int64(100 - c.Get(control.MountpathOutOfSpace).Percent())
	v.ReserveDivisor = (100 + rest - 1) / rest
	v.StageBuffers = int(max(c.Get(control.LimitsUploadsMemory).Size()/ais.ExtentMax, 1))
	return v
}
