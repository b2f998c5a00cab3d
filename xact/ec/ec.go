package ec

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/convert"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/pack"
)

// Name is the name of the kind.
const Name = "ec"

// Needs is what the kind needs from its node.
type Needs struct {
	Convert convert.Needs
	Volumes Volumes
	// Pressed reports whether this target's main pool fills too soon to wait for ec.idle, or for a node. May be nil.
	Pressed func() bool
	// Overdrawn reports whether the replicas that wait for coding take more of a disk than is otherwise free. May be nil.
	Overdrawn func() bool
	// LongestIdle returns for how long the oldest volume that Volumes.Packable counts has been idle. May be nil.
	LongestIdle func(bucket ais.BucketID, idle time.Duration) time.Duration
}

// Volumes finds this target's objects that wait for erasure coding.
type Volumes interface {
	// Packable returns the idle volumes that may hold objects of a bucket which are not erasure-coded yet.
	Packable(bucket ais.BucketID, idle time.Duration) (volumes int, bytes int64)
}

// New returns the kind. It has one runner direct all homes, which encode their sets at the same time or have workers do so.
func New(n Needs) job.Kind {
	return job.Kind{
		Name: Name, Says: "Erasure-code the objects of one bucket with an ec policy, or of all such buckets",
		Way: job.Leased, Scope: job.OfBucket, Startable: true, BucketOptional: true, Window: 10 * time.Second,
		Tries: 10, Step: 2 * time.Minute, Batch: 1, Memory: 64 << 20, Kept: 100,
		Check: check, Detect: n.detect, Work: n.work, Routes: n.routes,
	}
}

// parameterCold marks an automatic job, which takes only the volumes that have been idle for ec.idle.
const parameterCold = "cold"

// parameterOverdrawn marks an urgent job that is not for a main pool. It makes no interim sets while a node or disk is away.
const parameterOverdrawn = "overdrawn"

// SavesSpace reports whether the sets of a policy are smaller than the replicas that they replace.
func SavesSpace(p ais.Policy) bool { return p.Data > 1 }

// candidatesMax bounds the buckets in one heartbeat. The others follow when those are done.
const candidatesMax = 16

func coded(v *control.View, b *ais.Bucket) bool { return !b.Deleting && v.Policy(b).Data > 0 }

func check(s job.Start) error {
	b, named := s.View.BucketByID(s.Job.Scope.Bucket)
	if !named {
		if !slices.ContainsFunc(s.View.Buckets(), func(b *ais.Bucket) bool { return coded(s.View, b) }) {
			return job.Refuse(ais.Precondition, "no bucket has an ec policy: run 'ais bucket props BUCKET policy=ec=K+M' first")
		}
		return nil
	}
	policy := s.View.Policy(b)
	if policy.Data == 0 {
		return pack.NotCoded(b, policy)
	}
	err := pack.CheckRoom(s.View.Map(), ais.MakeSetID(1, pack.NarrowestData(policy), policy.Parity), func(id ais.NodeID) ([]ais.MountpathID, error) {
		if disks, known := s.Disks(id); known {
			return disks, nil
		}
		return nil, ais.Errorf(ais.Unavailable, "node %s does not answer", id)
	})
	if ais.IsKind(err, ais.Precondition) {
		return err
	}
	return nil // the job waits for a node that is away
}

func (n Needs) pressed() bool { return n.Pressed != nil && n.Pressed() }

func (n Needs) overdrawn() bool { return n.Overdrawn != nil && n.Overdrawn() }

// The priority rises by one for each priorityStep that data has waited beyond ec.idle. It stays below that of a target
// that is short of space, and so below that of every repair.
const (
	priorityStep    = 15 * time.Minute
	pressedPriority = 100
)

func (n Needs) priority(bucket ais.BucketID, idle time.Duration) int {
	if idle == pack.AllClosed {
		return pressedPriority
	}
	if n.LongestIdle == nil {
		return 0
	}
	waited := max(0, n.LongestIdle(bucket, idle)-idle)
	return int(min(waited/priorityStep, pressedPriority-1))
}

func (n Needs) detect(env *job.Env, now time.Time) (found []job.Candidate) {
	view := env.State.View()
	pressed, overdrawn := n.pressed(), n.overdrawn()
	interim := pressed && n.Convert.Coder.MakesInterimSets()
	usable := map[ais.Policy]bool{}
	for _, b := range env.CodedBuckets(view) {
		if view.Converting(b) {
			continue
		}
		policy := view.Policy(b)
		if _, known := usable[policy]; !known {
			usable[policy] = interim || !pack.Away(view.Map(), view.Map().Holders(n.Convert.Coder.Sets.NewSet(policy.Data, policy.Parity))...)
		}
		if !usable[policy] {
			continue
		}
		idle, kind := env.Config().Get(control.ECIdle).Duration(), "idle full volumes"
		parameters := map[string]string{parameterCold: "true"}
		switch {
		case pressed:
			idle, kind = pack.AllClosed, "the main pool is filling; closed volumes"
		case overdrawn && SavesSpace(policy):
			idle, kind = pack.AllClosed, "copies take more of a disk than is free; volumes"
			parameters[parameterOverdrawn] = "true"
		}
		if idle == pack.AllClosed {
			parameters[job.ParameterUrgent] = "true" // the job then takes every closed volume, on all homes
		}
		if volumes, bytes := n.Volumes.Packable(b.ID, idle); volumes > 0 {
			found = append(found, job.Candidate{Kind: Name, Scope: control.XactionScope{Bucket: b.ID}, Parameters: parameters,
				Priority: n.priority(b.ID, idle), Reason: fmt.Sprintf("%s: %d with %d MiB", kind, volumes, bytes>>20)})
		}
	}
	if len(found) <= candidatesMax {
		return found
	}
	first := int(now.Unix()) * candidatesMax % len(found) // rotate, so that buckets that keep failing hide no others
	return slices.Concat(found[first:], found[:first])[:candidatesMax]
}

func (n Needs) work(ctx context.Context, env *job.Env, t *job.Task) error {
	if id := t.Job.Scope.Bucket; id != 0 {
		if b, ok := env.State.View().BucketByID(id); ok {
			n.expect(ctx, env, t, b)
		}
		return n.encode(ctx, env, t, id)
	}
	buckets := env.CodedBuckets(env.State.View())
	n.expect(ctx, env, t, buckets...)
	for _, b := range buckets {
		switch err := n.encode(ctx, env, t, b.ID); {
		case err == nil, ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == ais.NounBucket:
		case ctx.Err() != nil || !job.Permanent(err) || ais.NounOf(err) == control.NounXaction:
			return err
		default:
			t.Leave(b.Name, err)
		}
		t.Pulse()
	}
	return nil
}

func (n Needs) encode(ctx context.Context, env *job.Env, t *job.Task, bucket ais.BucketID) error {
	// The entries must be as redundant as the sets that they will point into.
	if err := n.Convert.Apply(ctx, env, t, bucket); err != nil {
		return err
	}
	return pack.Pass{Coder: n.Convert.Coder, Bucket: bucket, Cold: isCold(t), Early: n.isEarly(t), ForPool: n.isForPool(t), Optional: isCold(t)}.Run(ctx, env, t)
}

func isCold(t *job.Task) bool { return t.Job.Parameters[parameterCold] != "" }

// isEarly also asks this node, because no urgent job starts beside a running one.
func (n Needs) isEarly(t *job.Task) bool {
	return t.Job.Parameters[job.ParameterUrgent] != "" || n.pressed()
}

func (n Needs) isForPool(t *job.Task) bool {
	return t.Job.Parameters[job.ParameterUrgent] != "" && t.Job.Parameters[parameterOverdrawn] == "" || n.pressed()
}
