package pack

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/erasure/spread"
	"github.com/ais/ais/xact/job"
)

// staleAgain is the pause after a home has answered that it is not ready under the current map.
const staleAgain = 200 * time.Millisecond

const (
	// setLeast is the size down to which a set is halved while its shards do not fit.
	setLeast = 1 << 20
	// SpacePatience is how long a job waits for space before its run fails. That frees its worker slot for jobs that make room.
	SpacePatience = 5 * time.Minute
)

// AllClosed is target.AllClosed. A small volume is often closed before it is full, when a batch of writes does not fit.
const AllClosed time.Duration = -1

// Coder is a node's part in making coded sets.
type Coder struct {
	Sets      Sets
	Home      Home
	Compactor Compactor // nil on a node that is no target
	// Disks asks a target which of its mountpaths in service take shards.
	Disks   func(ctx context.Context, target ais.NodeID) ([]ais.MountpathID, error)
	Interim Interim // may be nil
}

// Sets computes coded sets. progress gets the amount since its last call.
type Sets interface {
	// NewSet generates the id of a set, with holders that are alive if possible.
	NewSet(data, parity int) ais.SetID
	// Encode reads a planned set from its home, computes parity and stores all shards.
	Encode(ctx context.Context, set ais.SetID, home ais.NodeID, size int64, progress func(bytes int64)) error
}

// Home puts the objects of which this target is the home into coded sets.
type Home interface {
	// Pack plans the contents of a coded set.
	Pack(ctx context.Context, r job.PackRequest) (job.PackPlan, error)
	// CommitPack checks that all shards of a planned set are stored, and points the objects into it.
	CommitPack(ctx context.Context, set ais.SetID) error
}

// Pass is one pass over all homes.
type Pass struct {
	Coder
	Bucket   ais.BucketID
	Cold     bool   // take only volumes that have been idle for ec.idle
	Early    bool   // space is short: take all closed volumes
	ForPool  bool   // a main pool is filling: wait for no node or disk
	Below    int    // if not 0, only slots with lower numbers
	Round    string // distinguishes the passes of one job
	Optional bool   // end without an error if too few targets are alive
	At       string // the job's checkpoint; the pass appends the last finished set to it

	Uncounted bool // the job measures its progress itself

	size int64 // if not 0, a bound on the records of one set
}

// Run has every home encode its part of the bucket, set by set. A home that fails does not stop the others.
// A new placement may move slots to a home that is already done, so it starts another pass.
func (p Pass) Run(ctx context.Context, env *job.Env, t *job.Task) error {
	turns := &turns{env: env}
	for {
		m := env.State.View().Map()
		homes := m.Members()
		errs := flow.Map(len(homes), len(homes), func(i int) error { return p.home(ctx, env, t, turns, homes[i].ID) })
		if err := cmp.Or(errs...); err != nil || p.Cold || env.State.View().Map().Placed() <= m.Version() {
			return err
		}
		p.Round += "+"
	}
}

// home encodes a home's objects. A set that does not fit is planned again at half the size. If the smallest does not fit
// either, it waits for vacuum to remove the replicas that earlier sets have replaced.
func (p Pass) home(ctx context.Context, env *job.Env, t *job.Task, turns *turns, home ais.NodeID) error {
	round := p.Round
	for refusals, since := 0, time.Now(); ; {
		encoder, planned := encoderFor(env.State.View(), env.Self, home), int64(0)
		err := turns.take(ctx, encoder, func() (err error) {
			planned, err = p.set(ctx, env, t, home, encoder)
			return err
		})
		switch {
		case err == nil && planned == 0:
			return nil
		case err == nil:
			p.size, since = min(2*p.size, math.MaxInt64/4), time.Now()
		case ais.IsKind(err, ais.StaleMap):
			err = flow.Sleep(ctx, staleAgain)
		case ais.IsKind(err, ais.Exhausted) && time.Since(since) < SpacePatience:
			refusals++
			p.Round = fmt.Sprintf("%s/%d", round, refusals) // the home counts the volumes of the refused set as done
			if size := max(planned/2, setLeast); p.size == 0 || size < p.size {
				p.size, err = size, nil
			} else {
				err = t.Wait(ctx, err)
			}
		}
		if err != nil {
			return err
		}
	}
}

// set makes one coded set of a home's objects, and returns the bytes that were planned for it; 0 if there were none.
func (p Pass) set(ctx context.Context, env *job.Env, t *job.Task, home, encoder ais.NodeID) (planned int64, err error) {
	view := env.State.View()
	if Away(view.Map(), home) {
		return 0, nil // the new homes of its slots encode them
	}
	b, err := env.Bucket(p.Bucket)
	if err != nil {
		return 0, err
	}
	policy := view.Policy(b)
	if policy.Data == 0 && policy.Auto {
		return 0, nil // a node or disk has come or gone meanwhile
	}
	if policy.Data == 0 {
		return 0, NotCoded(b, policy)
	}
	set, err := p.newSet(ctx, view, policy)
	if err != nil || set == 0 {
		return 0, err
	}
	o := order{Pass: t.Pass(), Set: set, Bucket: b.ID, Cold: p.Cold, Early: p.Early, Below: p.Below, Round: p.Round, Size: p.size}
	var plan job.PackPlan
	err = env.WhileUp(ctx, t, []ais.NodeID{home}, func(ctx context.Context) (err error) { // its first plan may scan the index
		plan, err = planSet.Call(ctx, env.Peers, home, o)
		return err
	})
	if err != nil || plan.Size == 0 {
		return 0, err
	}
	counted := int64(0)
	err = p.encodeOn(ctx, env, t, encoder, home, set, plan.Size, func(bytes int64) {
		bytes = min(bytes, plan.Bytes-counted) // without the padding of the shards
		counted += bytes
		p.count(t, 0, bytes)
	})
	if err == nil || ais.IsKind(err, ais.Exhausted) { // a commit without shards drops the plan, which keeps volumes from vacuum
		_, failed := commitSet.Call(ctx, env.Peers, home, o)
		err = cmp.Or(err, failed)
	}
	if err != nil {
		return plan.Bytes, err
	}
	p.count(t, int64(plan.Records), plan.Bytes-counted)
	t.Reached(p.At + " " + set.String())
	return plan.Bytes, nil
}

// newSet returns the id of the next set, or 0 if an optional pass ends because targets are away.
func (p Pass) newSet(ctx context.Context, view *control.View, policy ais.Policy) (ais.SetID, error) {
	if p.ForPool && p.MakesInterimSets() {
		return p.Interim(ctx, policy.Data, policy.Parity, true)
	}
	m := view.Map()
	set := p.Sets.NewSet(policy.Data, policy.Parity)
	if p.Optional && Away(m, m.Holders(set)...) {
		return 0, nil
	}
	if err := p.check(ctx, m, set); err != nil {
		return p.Interim.AfterLoss(ctx, m, policy, err)
	}
	return set, nil
}

// MakesInterimSets reports whether a pass for a main pool goes on without the nodes and disks that are missing.
func (c Coder) MakesInterimSets() bool { return c.Interim != nil }

// check refuses a set that cannot have its usual form now.
func (c Coder) check(ctx context.Context, m *cmap.Map, set ais.SetID) error {
	if Away(m, m.Holders(set)...) {
		data, parity, _ := set.Shape()
		return ais.Errorf(ais.Unavailable, "too few targets are alive for coded sets of %d+%d: objects stay as they are until one returns", data, parity)
	}
	return CheckRoom(m, set, func(id ais.NodeID) ([]ais.MountpathID, error) { return c.Disks(ctx, id) })
}

func (p Pass) count(t *job.Task, records, bytes int64) {
	if p.Uncounted {
		t.Pulse()
	} else {
		t.Done(records, bytes)
	}
}

// NotCoded is the error for a bucket whose policy has no erasure coding.
func NotCoded(b *ais.Bucket, policy ais.Policy) error {
	if policy.Auto {
		return ais.NounErrorf(ais.Precondition, ais.NounBucket, "bucket %q has the policy auto, which keeps copies on these nodes and disks: "+
			"add some, or run 'ais bucket props %[1]s policy=ec=K+M' first", b.Name)
	}
	return ais.NounErrorf(ais.Precondition, ais.NounBucket, "bucket %q has the policy %s: run 'ais bucket props %[1]s policy=ec=K+M' first", b.Name, policy)
}

// Away reports whether any of the nodes is not alive.
func Away(m *cmap.Map, nodes ...ais.NodeID) bool {
	return !spread.AllAlive(m, nodes...)
}

// CheckRoom refuses a set that would not be safe. Each shard needs a disk of its own, and parity must cover the loss of
// any node unless there is only one.
func CheckRoom(m *cmap.Map, set ais.SetID, disks func(ais.NodeID) ([]ais.MountpathID, error)) error {
	data, parity, _ := set.Shape()
	holders := m.Holders(set)
	if err := spread.CheckShare(holders, parity); err != nil {
		return err
	}
	if len(slices.Compact(slices.Sorted(slices.Values(holders)))) == data+parity {
		return nil
	}
	var nodes []spread.Node // with fewer members than shards, all may be needed
	for _, n := range m.Members() {
		if n.State != cmap.Alive {
			continue
		}
		serving, err := disks(n.ID)
		if err != nil {
			return err
		}
		nodes = append(nodes, spread.Empty(n.ID, len(serving)))
	}
	_, err := spread.PlaceNew(m, set, nodes)
	return err
}
