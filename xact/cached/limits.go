package cached

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

const (
	measureEvery = time.Second
	sampleMax    = 10 * time.Minute
	// After an automatic job was stopped or has failed, the bucket gets no other for so long.
	restAfter = 10 * time.Minute
	// A bucket whose excess cannot be evicted is sampled again after so long.
	retryAfter = 10 * time.Second
)

// marks returns the bytes above which a bucket evicts, and those that it keeps. A quota refuses copies before it is exceeded,
// so eviction has to begin below it.
func marks(b *ais.Bucket) (high, low int64) {
	if high = b.CopyLimit(); high == b.Quota().Bytes {
		high -= high / 10
	}
	return high, high - high/20
}

// watchLimits runs on the primary, and starts a job for each bucket that exceeds its limit.
func (e *evictor) watchLimits(ctx context.Context, env *job.Env) {
	retries := map[ais.BucketID]time.Time{}
	for flow.Poll(ctx, measureEvery) {
		view, now := env.State.View(), time.Now()
		var limited []*ais.Bucket
		busy := evicting(view, now)
		for _, b := range view.Buckets() {
			if b.Cached() && b.CopyLimit() > 0 && !b.Deleting && now.After(retries[b.ID]) && !busy[b.ID] {
				delete(retries, b.ID)
				limited = append(limited, b)
			}
		}
		if len(limited) == 0 {
			continue
		}
		usage, err := e.Usage(ctx, limited)
		for i := 0; err == nil && i < len(limited); i++ {
			if high, _ := marks(limited[i]); usage[i].Bytes > high && !e.startEviction(ctx, env, limited[i]) {
				retries[limited[i].ID] = now.Add(retryAfter)
			}
		}
	}
}

// evicting returns the buckets that have an automatic job, or rest from one.
func evicting(v *control.View, now time.Time) map[ais.BucketID]bool {
	busy := map[ais.BucketID]bool{}
	for _, x := range v.Xactions() {
		if x.Kind != Evict || !job.Automatic(x) || x.State == control.XactionCompleted || x.State == control.XactionDuplicate {
			continue
		}
		if !x.State.Finished() || now.Sub(time.UnixMilli(x.Ended)).Abs() < restAfter {
			busy[x.Scope.Bucket] = true
		}
	}
	return busy
}

func (e *evictor) startEviction(ctx context.Context, env *job.Env, b *ais.Bucket) bool {
	ctx, cancel := context.WithTimeout(ctx, sampleMax)
	defer cancel()
	q := samplesQuery{Bucket: uint64(b.ID), Job: e.NewID()}
	all := askTargets(ctx, env, nil, func(ctx context.Context, id ais.NodeID) (sampled, error) {
		return samplesCall.Call(ctx, env.Peers, id, q)
	}) // without a target's copies the job evicts less, and the next makes up for it
	var samples []sample
	for _, s := range all {
		samples = append(samples, s.Samples...)
	}
	high, low := marks(b)
	until := excess(samples, high, low)
	if until == 0 {
		return false
	}
	err := env.Propose(ctx, control.XactionCreate{Xaction: control.Xaction{ID: q.Job, Kind: Evict, Scope: control.XactionScope{Bucket: b.ID},
		Created: time.Now().UnixMilli(), Parameters: map[string]string{job.ParameterAutomatic: "true", parameterUntil: strconv.FormatInt(until, 10)}}})
	if err != nil && ctx.Err() == nil {
		env.Log.Warn("cannot start an eviction", "bucket", b.Name, "error", err)
	}
	return err == nil
}

// excess returns the rank up to which copies must go, or 0. The copy with the highest rank stays if it fits by itself.
func excess(samples []sample, high, low int64) int64 {
	bytes := total(samples, sampleBytes)
	if bytes <= high {
		return 0
	}
	if last := slices.MaxFunc(samples, func(a, b sample) int { return cmp.Compare(a.Rank, b.Rank) }); last.Bytes <= high {
		low = max(low, last.Bytes)
	}
	return cutoff(samples, bytes-low)
}
