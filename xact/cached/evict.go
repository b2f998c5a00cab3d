package cached

import (
	"context"
	"errors"
	"math"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

// Evict is the name of the kind that deletes copies.
const Evict = "evict"

// parameterUntil limits an automatic job to the copies up to a rank.
const parameterUntil = "until"

// evictsAtOnce is how many copies are deleted together, so that they share disk syncs.
const evictsAtOnce = 32

// evictor is the kind on one node.
type evictor struct {
	Needs
	restsUntil atomic.Int64 // before which this target reports no shortage, in Unix nanoseconds
	rankings   sync.Map     // ais.BucketID to the ranking of its last automatic job
}

// NewEvict returns the kind.
func NewEvict(n Needs) job.Kind {
	e := &evictor{Needs: n}
	return job.Kind{
		Name: Evict, Says: "Delete copies from a cached bucket; its backend keeps the objects",
		Way: job.Partitioned, Scope: job.OfBucket, Startable: true, BySlot: true,
		Parameters: selecting(job.Parameter{Name: "forget", Flag: true, Says: "deprecated, and has no effect"}),
		Tries:      10, Step: time.Minute, Batch: 4, Memory: 8 << 20, Kept: 200,
		Check: check, Detect: e.detect, Watch: e.watchLimits, Routes: e.routes, Work: e.work,
	}
}

func (e *evictor) work(ctx context.Context, env *job.Env, t *job.Task) error {
	keys, err := selectionOf(t.Job)
	if err != nil {
		return err
	}
	until := int64(math.MaxInt64)
	if t.Job.Scope.Bucket == 0 {
		if until, err = e.relieve(ctx, env, t); err != nil || until == 0 {
			return err
		}
		defer e.rest(env)
	} else if text := t.Job.Parameters[parameterUntil]; text != "" {
		if until, err = strconv.ParseInt(text, 10, 64); err != nil {
			return job.Refuse(ais.Invalid, "malformed rank %.40q", text)
		}
	}
	return job.EachBucket(ctx, env, t, (*ais.Bucket).Cached, func(scan *job.Scan) error {
		order := ranking{jobID: t.Job.ID}
		if until < math.MaxInt64 {
			order = e.rankingOf(ctx, env, t, scan.Bucket, t.Job.ID)
			defer e.Cache.Reads(scan.Bucket).Fade(readsFade)
		}
		scan.Partial = true // a job that waits for an absent node would hold up all eviction
		err := scan.Versions(ctx, keys.prefix, func(page []ais.ListEntry, _ bool) (done string, err error) {
			err = flow.Each(ctx, evictsAtOnce, page, func(ctx context.Context, entry ais.ListEntry) error {
				if !keys.has(entry.Name) || order.of(entry.Name) > until {
					return nil
				}
				switch evicted, err := e.Cache.Evict(ctx, scan.Bucket, entry.Name); {
				case scan.Omitted && ais.IsKind(err, ais.Unavailable): // only the absent node can tell
				case err != nil && job.General(err):
					return err
				case err != nil:
					t.Leave(entry.Name, err)
				case evicted:
					t.Done(1, entry.Size)
				}
				return nil
			})
			if err != nil || len(page) == 0 {
				return "", err
			}
			return page[len(page)-1].Name, nil
		})
		if err == nil && scan.Omitted && !job.Automatic(t.Job) {
			t.Leave(scan.Bucket.Name, errors.New("a node or a disk is unavailable, and its copies remain; evict again when it is back"))
		}
		return err
	})
}
