package cached

import (
	"context"
	"errors"
	"math"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/xact/job"
)

// Evict is the name of the kind that deletes copies.
const Evict = "evict"

// ParameterForget also ends the conflicts of the keys, and sends no request to the backend.
const ParameterForget = "forget"

// parameterUntil limits an automatic job to the copies that were made at or before a time, in Unix nanoseconds.
const parameterUntil = "until"

// evictsAtOnce is how many copies are deleted together, so that they share disk syncs.
const evictsAtOnce = 32

// evictor is the kind on one node.
type evictor struct {
	Needs
	restsUntil atomic.Int64 // before which this target reports no shortage, in Unix nanoseconds
}

// NewEvict returns the kind.
func NewEvict(n Needs) job.Kind {
	e := &evictor{Needs: n}
	return job.Kind{
		Name: Evict, Says: "Delete copies from a cached bucket; its backend keeps the objects",
		Way: job.Partitioned, Scope: job.OfBucket, Startable: true, BySlot: true,
		Parameters: selecting(job.Parameter{Name: ParameterForget, Flag: true,
			Says: "also end conflicts, so that objects that were replaced in the backend can be deleted or overwritten"}),
		Tries: 10, Step: time.Minute, Batch: 4, Memory: 8 << 20, Kept: 200,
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
			return job.Refuse(ais.Invalid, "malformed time %.40q", text)
		}
	}
	forget := t.Job.Parameters[ParameterForget] != ""
	return job.EachBucket(ctx, env, t, (*ais.Bucket).Cached, func(scan *job.Scan) error {
		scan.Partial = true // a job that waits for an absent node would hold up all eviction
		err := scan.Versions(ctx, keys.prefix, func(page []ais.ListEntry, _ bool) (done string, err error) {
			err = flow.Each(ctx, evictsAtOnce, page, func(ctx context.Context, entry ais.ListEntry) error {
				if !keys.has(entry.Name) || !forget && ais.IsCachePlaceholder(entry.StorageClass) {
					return nil
				}
				switch evicted, err := e.Copies.Evict(ctx, scan.Bucket, entry.Name, until, forget); {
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
		if !forget {
			e.compare(ctx, env, t, scan.Bucket, keys)
		}
		if err == nil && scan.Omitted && !job.Automatic(t.Job) {
			t.Leave(scan.Bucket.Name, errors.New("a node or a disk is unavailable, and its copies remain; evict again when it is back"))
		}
		return err
	})
}

// compare clears the placeholders that a job has left. Only a job that somebody has started waits for the backend.
func (e *evictor) compare(ctx context.Context, env *job.Env, t *job.Task, b *ais.Bucket, keys selection) {
	now := func(ctx context.Context) error { return e.Copies.Compare(ctx, b, keys.prefix, keys.has) }
	if job.Automatic(t.Job) || env.WhileUp(ctx, t, nil, now) != nil {
		e.Copies.CompareLater(b.ID)
	}
}
