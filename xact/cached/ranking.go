package cached

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/cached/readcount"
	"github.com/ais/ais/xact/job"
)

var readsCall = rpc.Method[readsQuery, reads]{Path: "/cache/reads"}

const (
	// A copy is hot if it has hotFactor times the reads of the average copy, and of a copy that was read once.
	hotFactor = 2
	// readsFade is applied to the counts by each automatic job, which evicts about a twentieth of the copies.
	readsFade = 0.95
	// hotRank is the lowest rank of a hot copy.
	hotRank = 1 << 62
)

// ranking is the order in which one automatic job evicts copies: at random, and the hot ones last. An order by age or by
// the last read would always take the copy that a loop over a dataset needs next.
type ranking struct {
	jobID string // seeds the order
	hot   map[readcount.Key]bool
}

// of returns a positive number. Low ranks go first.
func (r ranking) of(key string) int64 {
	rank := int64(readcount.KeyOf(r.jobID+key)%(hotRank-1)) + 1
	if r.hot[readcount.KeyOf(key)] {
		rank += hotRank
	}
	return rank
}

// rankingOf returns the same ranking for the samples and for the job. Otherwise the evictions of other targets would raise
// the average meanwhile, and a hot copy would go.
func (e *evictor) rankingOf(ctx context.Context, env *job.Env, t *job.Task, b *ais.Bucket, jobID string) ranking {
	last, _ := e.rankings.Load(b.ID)
	order, _ := last.(ranking)
	if order.jobID != jobID {
		order = ranking{jobID, e.hotKeys(ctx, env, t, b)}
		e.rankings.Store(b.ID, order)
	}
	return order
}

// hotKeys returns the hot keys of this home. Any replica serves reads, so it asks all targets. Without the answer of one, a
// hot copy may be evicted, which costs one miss. t may be nil.
func (e *evictor) hotKeys(ctx context.Context, env *job.Env, t *job.Task, b *ais.Bucket) map[readcount.Key]bool {
	usage, err := e.Usage(ctx, []*ais.Bucket{b})
	if err != nil {
		return nil
	}
	return hotAmong(askTargets(ctx, env, t, func(ctx context.Context, id ais.NodeID) (reads, error) {
		return readsCall.Call(ctx, env.Peers, id, readsQuery{uint64(b.ID)})
	}), usage[0].Objects)
}

// hotAmong adds up the counts of the targets. copies is the number in the whole bucket.
func hotAmong(all []reads, copies int64) map[readcount.Key]bool {
	sums := map[readcount.Key]float64{}
	var total float64
	for _, r := range all {
		total += r.Total
		for _, k := range r.Keys {
			sums[readcount.Key(k.Key)] += k.Reads
		}
	}
	average := max(1, total/float64(max(1, copies)))
	hot := map[readcount.Key]bool{}
	for key, sum := range sums {
		if sum >= hotFactor*average {
			hot[key] = true
		}
	}
	return hot
}

// readsFor returns what this target has counted for the keys of a home.
func (e *evictor) readsFor(env *job.Env, home ais.NodeID, id ais.BucketID) (reads, error) {
	b, err := env.Bucket(id)
	if err != nil {
		return reads{}, err
	}
	m := env.State.View().Map()
	return readsOf(e.Cache.Reads(b), func(slot ais.Slot) bool {
		id, _ := m.Home(slot)
		return id == home
	}), nil
}

func readsOf(table *readcount.Table, wanted func(ais.Slot) bool) reads {
	counts, total := table.Counts(wanted)
	r := reads{Total: total}
	for key, count := range counts {
		r.Keys = append(r.Keys, keyReads{uint64(key), count})
	}
	return r
}

// askTargets calls all targets that are alive. One that fails gives the zero value. t may be nil.
func askTargets[T any](ctx context.Context, env *job.Env, t *job.Task, call func(context.Context, ais.NodeID) (T, error)) []T {
	targets := slices.DeleteFunc(env.State.View().Map().Members(), func(n *cmap.Node) bool { return n.State != cmap.Alive })
	return flow.Map(len(targets), flow.Unlimited, func(i int) (answer T) {
		id := targets[i].ID
		_ = env.WhileUp(ctx, t, []ais.NodeID{id}, func(ctx context.Context) (err error) {
			answer, err = call(ctx, id)
			return err
		})
		return answer
	})
}
