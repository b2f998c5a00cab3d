package cached

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
)

var samplesCall = rpc.Method[samplesQuery, sampled]{Path: "/cache/ages"}

// samplesMax bounds the samples of one bucket on one target. Up to that many copies, eviction is exact.
const samplesMax = 4096

func (e *evictor) routes(env *job.Env) []rpc.Route {
	return []rpc.Route{
		samplesCall.Handle(func(ctx context.Context, _ ais.NodeID, q samplesQuery) (s sampled, err error) {
			b, err := env.Bucket(ais.BucketID(q.Bucket))
			if err == nil {
				s.Samples, err = e.sample(ctx, env, nil, b, q.Job)
			}
			return s, err
		}),
		readsCall.Handle(func(_ context.Context, home ais.NodeID, q readsQuery) (reads, error) {
			return e.readsFor(env, home, ais.BucketID(q.Bucket))
		}),
	}
}

// sample lists this target's keys, and gives some of them their rank in a job. t may be nil.
func (e *evictor) sample(ctx context.Context, env *job.Env, t *job.Task, b *ais.Bucket, jobID string) (samples []sample, err error) {
	var chosen sampler
	for list, more := (ais.ListRequest{Bucket: b, Partial: true, Limit: ais.ListLimitMax}), true; more; {
		page, err := env.Home.List(ctx, env.State.View().Map().Version(), &list)
		if err != nil {
			return nil, err
		}
		for _, entry := range page.Entries {
			chosen.add(pick{entry.Name, entry.Size})
		}
		t.Pulse()
		more, list.After = page.Truncated, page.Next
	}
	order := e.rankingOf(ctx, env, t, b, jobID)
	for _, p := range chosen.picks {
		evictable, err := e.Cache.Evictable(ctx, b, p.key)
		if err != nil && job.General(err) {
			return nil, err
		}
		if t.Pulse(); evictable {
			samples = append(samples, sample{order.of(p.key), p.bytes})
		}
	}
	return samples, nil
}

// pick is one key out of a run of keys, and the bytes of the whole run.
type pick struct {
	key   string
	bytes int64
}

// with joins two runs. Each byte is as likely as any other to be in the key that stays.
func (p pick) with(next pick) pick {
	if p.bytes += next.bytes; rand.N(p.bytes+1) < next.bytes {
		p.key = next.key
	}
	return p
}

// sampler divides any number of keys into at most samplesMax runs of similar size.
type sampler struct {
	picks []pick
	step  int64 // the most bytes of a run with several keys; 0 while there are few
}

func (s *sampler) add(p pick) {
	if n := len(s.picks); n > 0 && s.step > 0 && s.picks[n-1].bytes+p.bytes <= s.step {
		s.picks[n-1] = s.picks[n-1].with(p)
		return
	}
	if s.picks = append(s.picks, p); len(s.picks) <= samplesMax {
		return
	}
	all := s.picks
	s.picks, s.step = nil, total(all, func(p pick) int64 { return p.bytes })/(samplesMax/4)+1
	for _, p := range all { // two neighbors exceed a step, so at most half remain
		s.add(p)
	}
}

func total[T any](items []T, bytes func(T) int64) (sum int64) {
	for _, item := range items {
		sum += bytes(item)
	}
	return sum
}

func sampleBytes(s sample) int64 { return s.Bytes }

// cutoff returns the rank up to which copies must go to free some bytes, or 0 if none must. It sorts the samples.
func cutoff(samples []sample, bytes int64) (until int64) {
	slices.SortFunc(samples, func(a, b sample) int { return cmp.Compare(a.Rank, b.Rank) })
	for i := 0; i < len(samples) && bytes > 0; i++ {
		until, bytes = samples[i].Rank, bytes-samples[i].Bytes
	}
	return until
}
