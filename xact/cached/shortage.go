package cached

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// How long a target waits after an eviction before it judges its disks again. Evicted copies in coded sets count as dead
// only after a compaction.
const (
	restReplicated = 5 * time.Second
	restCoded      = 2 * time.Minute
)

// shortage returns the bytes that a target should evict. Eviction starts a margin above the reserve, which leaves vacuum
// time to free the space. Keys are spread evenly over the disks, so the fullest decides.
func shortage(disks []Space) (bytes int64) {
	for _, d := range disks {
		margin := min(d.Total/20, d.Live/4)
		if room := d.Free + d.Dead - d.Reserve; room < margin && d.Live > 0 {
			bytes = max(bytes, min(margin+margin/2-room, d.Live))
		}
	}
	return bytes * int64(len(disks))
}

func (e *evictor) detect(env *job.Env, now time.Time) []job.Candidate {
	if now.UnixNano() < e.restsUntil.Load() || !slices.ContainsFunc(env.State.View().Buckets(), (*ais.Bucket).Cached) {
		return nil
	}
	bytes := shortage(e.Disks.Space())
	if bytes == 0 {
		return nil
	}
	return []job.Candidate{{Kind: Evict, Scope: control.XactionScope{Target: env.Self}, Priority: 100,
		Reason: "a disk is near its reserve: " + control.FormatSize(bytes) + " of cached copies should go"}}
}

// relieve returns the rank up to which this target must evict its copies for the sake of its disks, or 0.
func (e *evictor) relieve(ctx context.Context, env *job.Env, t *job.Task) (int64, error) {
	if len(e.detect(env, time.Now())) == 0 {
		return 0, nil
	}
	var samples []sample
	for _, b := range env.State.View().Buckets() {
		if b.Cached() {
			more, err := e.sample(ctx, env, t, b, t.Job.ID)
			if err != nil && ais.NounOf(err) != ais.NounBucket {
				return 0, err
			}
			samples = append(samples, more...)
		}
	}
	if len(samples) == 0 { // other data fills the disk
		e.restsUntil.Store(time.Now().Add(restCoded).UnixNano())
	}
	return cutoff(samples, shortage(e.Disks.Space())), nil
}

func (e *evictor) rest(env *job.Env) {
	pause := restReplicated
	if slices.ContainsFunc(env.CodedBuckets(env.State.View()), (*ais.Bucket).Cached) {
		pause = restCoded
	}
	e.restsUntil.Store(time.Now().Add(pause).UnixNano())
}
