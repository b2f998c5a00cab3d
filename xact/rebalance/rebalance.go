package rebalance

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = control.KindRebalance

// Needs is what the kind needs from its node.
type Needs struct {
	Mover Mover
	// CaughtUp reports whether a target is away and the others have nothing left to move under a map.
	CaughtUp func(ctx context.Context, m *cmap.Map) bool
}

// Mover is this node's target as it receives and sends replicas.
type Mover interface {
	// Backfill returns the work done under one map version.
	Backfill(v ais.MapVersion) (job.Backfill, bool)
}

// New returns the kind. It follows the cluster map, which also says when the job is done.
func New(n Needs) job.Kind {
	return job.Kind{
		Name: Name, Says: "Recheck all targets and restore missing replicas",
		Way: job.Fleet, Scope: job.OfCluster, Startable: true, Preempted: true, Kept: 100,
		Tracker: &job.Tracker{Track: n.track, Survey: survey, Begin: begin, DryRun: true},
		Routes:  n.routes,
	}
}

// Allowed reports whether targets may backfill, and whether an operator has stopped them. While rebalance.enabled is
// false they backfill only for an unfinished job, and only until a newer map moves data.
func Allowed(env *job.Env, v *control.View) (allowed, stopped bool) {
	id, stopped := v.Rebalance()
	if stopped || v.Config().Get(control.RebalanceEnabled).Bool() {
		return !stopped, stopped
	}
	x, ok := v.Xaction(id)
	return ok && !x.State.Finished() && versionOf(x) >= env.Moved(v), false
}

// versionOf returns the map version of a rebalance, and 0 for any other job.
func versionOf(x *control.Xaction) ais.MapVersion {
	v, _ := x.RebalanceVersion()
	return v
}

// beginTries bounds the map versions that one request with a key uses up while other requests compete for them.
const beginTries = 3

// begin makes a new map version with the same placement, and records its job.
func begin(ctx context.Context, state job.Proposer, x *control.Xaction) (*control.Xaction, error) {
	v := state.View()
	if i := slices.IndexFunc(v.Xactions(), func(o *control.Xaction) bool { return o.Key == x.Key }); i >= 0 && x.Key != "" {
		return v.Xactions()[i], job.Refuse(ais.Exists, "the idempotency key was used before")
	}
	for try := 1; ; try++ {
		if _, _, err := state.Propose(ctx, control.MapTouch{}); err != nil {
			return nil, err
		}
		record := *x
		record.ID = control.RebalanceID(state.View().Map().Touched())
		_, result, err := state.Propose(ctx, control.XactionCreate{Xaction: record})
		other := result.Xaction
		switch {
		case !ais.IsKind(err, ais.Exists) || other == nil:
			return other, err
		case other.ID != record.ID:
			// A repetition of this request was faster. The new version ends its job, so it needs one of its own.
			record.Key = ""
			if _, _, late := state.Propose(ctx, control.XactionCreate{Xaction: record}); late != nil && !ais.IsKind(late, ais.Exists) {
				return nil, late
			}
			return other, err
		case x.Key == "" || x.Key == other.Key: // the primary or another request has recorded this version
			return other, nil
		case try == beginTries:
			return nil, job.Refuse(ais.Unavailable, "other rebalances are being started; try again")
		}
	}
}
