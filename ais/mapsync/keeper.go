package mapsync

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/target"
	"github.com/ais/ais/target/erasure"
	"github.com/ais/ais/target/restorecheck"
)

// Keeper is the standing of one node, which need not be a target.
type Keeper struct {
	Dir        *nodedir.Dir
	Replica    *consensus.Replica
	State      *nodestate.State
	Restores   *restorecheck.Checker
	Weight     func() uint32 // see consensus.Stands
	Withdrawn  func() bool   // likewise
	Rebuilding func() bool   // likewise
	Log        *slog.Logger

	opened atomic.Pointer[target.Target]
	sets   *erasure.Sets            // set before opened
	tended atomic.Pointer[cmap.Map] // of which sets has heard; one that has settled is another

	// dispensable says that the last survey found all data on other targets. It counts only while no shard here is intact,
	// because a disk that returns brings its shards back.
	dispensable atomic.Bool
}

// Attach supplies the target once its stores are open.
func (k *Keeper) Attach(t *target.Target, sets *erasure.Sets) {
	k.sets = sets
	k.opened.Store(t)
}

// Target returns the target of this node, unless it may claim writes that a restored disk is known to have lost, or has
// yet to look for such a disk.
func (k *Keeper) Target() (*target.Target, error) {
	t, err := k.Unchecked()
	if err == nil && !k.Restores.Trusted() {
		return nil, ais.Errorf(ais.Unavailable, "node %s is comparing its disks with the other targets", k.State.Self())
	}
	return t, err
}

// Unchecked returns the target as soon as its stores are open. Its claims must not decide that another node or a shard
// may go.
func (k *Keeper) Unchecked() (*target.Target, error) {
	if t := k.opened.Load(); t != nil {
		return t, nil
	}
	return nil, ais.Errorf(ais.Unavailable, "node %s has no disks, or they are being opened", k.State.Self())
}

// Apply gives the target each newer version of the map, before any lease under it.
func (k *Keeper) Apply(m *cmap.Map) {
	t := k.opened.Load()
	if t == nil {
		return
	}
	k.Restores.BeforeMap(m)
	if err := t.Apply(m); err != nil {
		k.Log.Error("cannot drop slots that moved to other targets", "err", err)
	}
	if k.tended.Swap(m) != m {
		k.sets.Changed()
	}
}

// Stands is how this node stands with its slots, for the primary: one that is no target holds none.
func (k *Keeper) Stands() consensus.Stands {
	t := k.opened.Load()
	switch {
	case k.Dir.Roles.Has(ais.RoleTarget) && (t == nil || !k.Restores.Checked()):
		return consensus.Stands{Opening: true, Rebuilding: k.Rebuilding()}
	case t == nil:
		v := k.Replica.View().Map().Version()
		return consensus.Stands{Whole: v, Sealed: v}
	}
	life := k.Dir.Epoch() // what is said below may be of a later life, which is told then
	s := consensus.Stands{Whole: settleable(t, k.Restores, t.Map().Settled()), Sealed: t.Sealed(), Life: life, Weight: k.Weight(), Withdrawn: k.Withdrawn()}
	s.Rebuilding = k.Rebuilding()
	if k.leaving() && (!k.mayLeave() || t.Writing()) {
		s.Sealed = 0 // it is needed until its shards of coded sets have moved, too, and its uploads have ended
	}
	return s
}

// OnNewIncarnation has the map know that this target begins a new life.
func (k *Keeper) OnNewIncarnation(e ais.Epoch) {
	k.Dir.RaiseEpoch(e)
	k.Replica.StandingChanged()
}

// FollowTarget tells the primary what is new about the slots of this target.
func (k *Keeper) FollowTarget(ctx context.Context) error {
	for {
		changed := k.opened.Load().Changed()
		k.Replica.StandingChanged()
		if !flow.Wait(ctx, changed) {
			return nil
		}
	}
}

// FollowBuckets tells the target of new buckets, once everybody here sees them.
func (k *Keeper) FollowBuckets(ctx context.Context) error {
	return k.State.Follow(ctx, func(*control.View) error {
		k.opened.Load().BucketsChanged()
		return nil
	})
}

// AwaitServing waits for the first lease, and until the target serves its slots, for a while: a node without a lease
// runs, and refuses what needs it.
func (k *Keeper) AwaitServing(ctx context.Context, longest time.Duration) error {
	t := k.opened.Load()
	end := time.Now().Add(longest)
	for (k.State.Lease() != nil || t != nil && (!k.Restores.Serving() || !t.AllReady())) && time.Now().Before(end) {
		if err := flow.Sleep(ctx, 2*time.Millisecond); err != nil {
			return err
		}
	}
	return nil
}

// Recall asks the peers about this node. It must run before the node has sent any other message, and after the
// replica has applied its committed entries: the first of those make every founder the only voter.
// unannounced is the first incarnation that no peer can know.
func (k *Keeper) Recall(ctx context.Context, endpoint transport.Network, hosts []string, unannounced ais.Epoch) error {
	start := restorecheck.Start{Generation: k.State.Map().Generation(), Epoch: unannounced, Seat: k.Dir.Boot.Seat,
		SoleVoter: k.Replica.Status().SoleVoter, Logged: logged(k.Dir)}
	return start.Judge(recall(ctx, endpoint, hosts))
}

// FollowIncarnation returns an error if the map shows that the node was restored.
func (k *Keeper) FollowIncarnation(ctx context.Context) error {
	return k.State.Follow(ctx, func(v *control.View) error { return restorecheck.Superseded(v.Map(), k.State.Self(), k.Dir.Epoch()) })
}

// CheckRestore compares the disks with the peers before the target runs, and marks their data as outdated if they
// were restored. It calls outdating before it does that.
func (k *Keeper) CheckRestore(ctx context.Context, outdating func(context.Context) error) error {
	if t := k.opened.Load(); t != nil {
		disks := t.RestoreDisks()
		record := func(ctx context.Context, only []ais.MountpathID) error { return k.outdate(ctx, disks, only, outdating) }
		if err := k.Restores.Check(ctx, disks, k.Dir.Restored, record); err != nil {
			return err
		}
	}
	if !k.Dir.Restored {
		return nil
	}
	return restorecheck.Forget(k.Dir.Machine.FS, k.Dir.Path)
}

// outdate withdraws what some disks, or all, claim of the maps before this incarnation.
func (k *Keeper) outdate(ctx context.Context, claims restorecheck.Claims, only []ais.MountpathID, outdating func(context.Context) error) error {
	k.Log.Warn("the disks may lack acknowledged writes: comparing all slots with their other replicas", "only", only)
	invariant.Mark(k.Log, invariant.Event{Step: invariant.RestoreFound})
	k.Replica.StandingChanged()
	var m *cmap.Map
	err := k.State.Await(ctx, func(v *control.View) bool {
		m = v.Map()
		me, ok := m.Node(k.State.Self())
		return ok && me.Epoch == k.Dir.Epoch()
	})
	if err != nil {
		return err
	}
	if err := outdating(ctx); err != nil {
		return err
	}
	return claims.Outdate(ctx, m.Version()-1, only...) // this incarnation began under a map of its own
}
