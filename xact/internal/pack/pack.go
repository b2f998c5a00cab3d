package pack

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/coded/spread"
	"github.com/ais/ais/xact/job"
)

// staleAgain is the pause after a home has answered that it is not ready under the current map.
const staleAgain = 200 * time.Millisecond

// Pass is one pass over all homes.
type Pass struct {
	Bucket   ais.BucketID
	Cold     bool   // take only volumes that have been idle for ec.idle
	Below    int    // if not 0, only slots with lower numbers
	Round    string // distinguishes the passes of one job
	Optional bool   // end without an error if too few targets are alive
	At       string // the job's checkpoint; the pass appends the last finished set to it
}

// Run has every home encode its part of the bucket, set by set. A home that fails does not stop the others.
// A new placement may move slots to a home that is already done, so it starts another pass.
func (p Pass) Run(ctx context.Context, env *job.Env, t *job.Task) error {
	turns := &turns{env: env}
	for {
		m := env.State.View().Map()
		homes := m.Members()
		errs := make([]error, len(homes))
		var lanes sync.WaitGroup
		for i, home := range homes {
			lanes.Go(func() { errs[i] = p.home(ctx, env, t, turns, home.ID) })
		}
		lanes.Wait()
		if err := cmp.Or(errs...); err != nil || p.Cold || env.State.View().Map().Placed() <= m.Version() {
			return err
		}
		p.Round += "+"
	}
}

func (p Pass) home(ctx context.Context, env *job.Env, t *job.Task, turns *turns, home ais.NodeID) error {
	for more := true; more; {
		encoder := encoderFor(env.State.View(), env.Self, home)
		err := turns.take(ctx, encoder, func() (err error) {
			more, err = p.set(ctx, env, t, home, encoder)
			return err
		})
		if ais.IsKind(err, ais.StaleMap) {
			more, err = true, job.Sleep(ctx, staleAgain)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// set makes one coded set of a home's objects, and reports whether there were any.
func (p Pass) set(ctx context.Context, env *job.Env, t *job.Task, home, encoder ais.NodeID) (found bool, err error) {
	view := env.State.View()
	if Away(view.Map(), home) {
		return false, nil // the new homes of its slots encode them
	}
	b, err := env.Bucket(p.Bucket)
	if err != nil {
		return false, err
	}
	policy := view.Policy(b)
	if policy.Data == 0 {
		return false, NotCoded(b, policy)
	}
	set := env.Sets.NewSet(policy.Data, policy.Parity)
	if Away(view.Map(), view.Map().Holders(set)...) {
		if p.Optional {
			return false, nil
		}
		return false, ais.Errorf(ais.Unavailable, "too few targets are alive for coded sets of %d+%d: objects stay in copies until one returns", policy.Data, policy.Parity)
	}
	err = CheckRoom(view.Map(), set, func(id ais.NodeID) ([]ais.MountpathID, error) { return env.Disks(ctx, id) })
	if err != nil {
		return false, err
	}
	o := order{Pass: t.Pass(), Set: set, Bucket: b.ID, Cold: p.Cold, Below: p.Below, Round: p.Round}
	plan, err := planSet.Call(ctx, env.Peers, home, o)
	if err != nil || plan.Size == 0 {
		return false, err
	}
	counted := int64(0)
	err = encodeOn(ctx, env, t, encoder, home, set, plan.Size, func(bytes int64) {
		bytes = min(bytes, plan.Bytes-counted) // without the padding of the shards
		counted += bytes
		t.Done(0, bytes)
	})
	if err == nil {
		_, err = commitSet.Call(ctx, env.Peers, home, o)
	}
	if err != nil {
		return false, err
	}
	t.Done(int64(plan.Records), plan.Bytes-counted)
	t.Reached(p.At + " " + set.String())
	return true, nil
}

// NotCoded is the error for a bucket whose policy has no erasure coding.
func NotCoded(b *ais.Bucket, policy ais.Policy) error {
	return ais.NounErrorf(ais.Precondition, ais.NounBucket, "bucket %q has the policy %s: run 'ais bucket props %[1]s policy=ec=K+M' first", b.Name, policy)
}

// Away reports whether any of the nodes is not alive.
func Away(m *cmap.Map, nodes ...ais.NodeID) bool {
	return slices.ContainsFunc(nodes, func(id ais.NodeID) bool { n, ok := m.Node(id); return !ok || n.State != cmap.Alive })
}

// CheckRoom refuses a set that would not be safe. Each shard needs a disk of its own, and parity must cover the loss of
// any node unless there is only one.
func CheckRoom(m *cmap.Map, set ais.SetID, disks func(ais.NodeID) ([]ais.MountpathID, error)) error {
	data, parity, _ := set.Shape()
	shards := map[ais.NodeID]int{}
	for _, id := range m.Holders(set) {
		shards[id]++
	}
	for _, count := range shards {
		if count > parity && len(shards) > 1 {
			return ais.Errorf(ais.Precondition, "with %d targets, one would store %d shards of a set, and only %d may be lost: objects stay in copies", len(shards), count, parity)
		}
	}
	if len(shards) == data+parity {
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
