package importbucket

import (
	"context"
	"fmt"
	"iter"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
)

const (
	keysPerTarget = 32
	keysMax       = 128 // in progress at once

	pauseMin = 100 * time.Millisecond
	pauseMax = 5 * time.Second
	patience = 30 * time.Second // without progress, after which a run fails and the scheduler retries it
	// A step that fails this often is given up although others make progress.
	failuresMax = 30
)

// pass is one run of a job.
type pass struct {
	env    *job.Env
	task   *job.Task
	source *source
	bucket *ais.Bucket             // changes only while no worker runs
	final  bool                    // it applies the deletions of the source
	stop   context.CancelCauseFunc // ends run

	progress atomic.Int64 // when a step last succeeded, in Unix nanoseconds
}

func (n Needs) newPass(env *job.Env, t *job.Task, at remote.Location, b *ais.Bucket) *pass {
	return &pass{env: env, task: t, source: &source{Needs: n, env: env, at: at}, bucket: b,
		final: option(t.Job, ParameterFinal) || option(t.Job, ParameterMirror)}
}

// run works through the keys after the checkpoint.
func (p *pass) run(ctx context.Context) error {
	ctx, p.stop = context.WithCancelCause(ctx)
	defer p.stop(nil)
	w := &window{task: p.task, log: p.env.Log.With("job", p.task.Job.ID, "bucket", p.bucket.Name)}
	prefix, after := p.source.at.Prefix, p.task.At
	pairs := join(after, p.sourceKeys(ctx, remote.Query{Prefix: prefix, After: after, Versions: p.source.versioned}), p.localKeys(ctx, prefix, after))
	err := p.each(ctx, w, pairs, func(both *pair) (checkpoint, wanted bool) {
		both.unsure = both.stale && p.source.versioned // a key that comes twice has only some of its versions each time
		return len(both.source) > 0, true
	})
	if err != nil || !p.source.versioned || p.source.detailed {
		return err
	}
	// SeaweedFS drops keys between the pages of a listing of versions, so the current objects are compared too. That costs
	// little beside the request that each version takes at a source without a detailed listing.
	pairs = join("", p.sourceKeys(ctx, remote.Query{Prefix: prefix}), p.localKeys(ctx, prefix, ""))
	return p.each(ctx, w, pairs, func(both *pair) (checkpoint, wanted bool) {
		both.unsure = true
		return false, len(both.source) > 0 && !both.hasCurrent() && !w.failed(both.key)
	})
}

// each syncs the pairs that choose wants, many at once. Only a key that the source has listed can be a checkpoint.
func (p *pass) each(ctx context.Context, w *window, pairs iter.Seq2[pair, error], choose func(*pair) (checkpoint, wanted bool)) error {
	var all sync.WaitGroup
	busy := make(chan struct{}, p.parallel())
	for both, err := range pairs {
		if err != nil {
			all.Wait()
			return err
		}
		p.task.Pulse()
		checkpoint, wanted := choose(&both)
		if !wanted {
			continue
		}
		busy <- struct{}{}
		if ctx.Err() != nil {
			break
		}
		k := w.begin(both.key, checkpoint)
		all.Go(func() {
			defer func() { <-busy }()
			if problems, err := p.syncKey(ctx, both); err != nil {
				p.stop(err)
			} else {
				w.end(k, problems)
			}
		})
	}
	all.Wait()
	return context.Cause(ctx)
}

func (p *pass) parallel() int {
	targets := 0
	for _, n := range p.env.State.View().Map().Nodes() {
		if n.IsTarget() && !n.Still() {
			targets++
		}
	}
	return min(max(targets, 1)*keysPerTarget, keysMax)
}

func (p *pass) progressed() { p.progress.Store(time.Now().UnixNano()) }

// transient reports whether a step may succeed if it is repeated.
func transient(err error) bool {
	switch ais.KindOf(err) {
	case ais.Unavailable, ais.StaleMap, ais.Canceled:
		return err != nil && ais.NounOf(err) != control.NounXaction
	}
	return ais.NounOf(err) == ais.NounNewest
}

// fatal reports whether an error concerns more than the version that met it.
func fatal(err error) bool {
	return err != nil && (transient(err) || job.General(err) || remote.VerdictOf(err) == remote.Misconfigured)
}

// persist repeats a step that fails transiently. Its growing pauses also slow the job down for a source that throttles.
func (p *pass) persist(ctx context.Context, step func() error) error {
	var first time.Time
	for failures, pause := 1, pauseMin; ; failures, pause = failures+1, min(2*pause, pauseMax) {
		err := step()
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if !transient(err) {
			return err
		}
		if failures == 1 {
			first = time.Now()
		}
		stalled := min(time.Since(first), time.Since(time.Unix(0, p.progress.Load()))) > patience
		if !stalled && failures == failuresMax && remote.VerdictOf(err) == remote.Away {
			return ais.NounErrorf(ais.Internal, remote.NounFailing, "it failed %d times while other objects were copied: %w", failures, err)
		}
		if stalled || failures == failuresMax {
			return ais.Errorf(ais.Unavailable, "%w", err)
		}
		p.task.Pulse()
		if err := flow.Sleep(ctx, pause/2+rand.N(pause/2)); err != nil {
			return err
		}
	}
}

// send has the home of a key carry out an order.
func (p *pass) send(ctx context.Context, o order) (done result, err error) {
	view, pass := p.env.State.View(), p.task.Pass()
	home, ok := view.Map().Home(cmap.SlotOf(uint64(view.Cluster().HashSeed), p.bucket.ID, o.Key))
	if !ok {
		return done, ais.Errorf(ais.Unavailable, "key %q has no home", o.Key)
	}
	o.Job, o.Token, o.Index, o.Versioned, o.Locks = pass.Job, pass.Token, max(uint64(p.bucket.Revision), pass.Token), p.source.versioned, p.source.locks
	o.NoTags = p.source.noTags
	o.NoLocks = p.source.noLocks
	err = p.env.WhileUp(ctx, p.task, []ais.NodeID{home}, func(ctx context.Context) (err error) {
		done, err = step.Call(ctx, p.env.Peers, home, o)
		return err
	})
	if !transient(err) {
		p.progressed()
	}
	return done, err
}

// discardUploads aborts the uploads that interrupted copies have left and no later copy has completed.
func (p *pass) discardUploads(ctx context.Context) error {
	request := ais.UploadListRequest{Bucket: p.bucket, Limit: ais.ListLimitMax}
	return p.persist(ctx, func() error {
		for more := true; more; {
			page, err := p.env.Objects.ListUploads(ctx, &request)
			if err != nil {
				return err
			}
			for _, u := range page.Uploads {
				if _, err := p.send(ctx, order{Action: actionDiscard, Key: u.Name, Upload: u.ID[:]}); err != nil {
					return fmt.Errorf("abort an upload of %q: %w", u.Name, err)
				}
			}
			more, request.AfterName, request.AfterUpload = page.Truncated, page.NextName, page.NextUpload
		}
		return nil
	})
}
