package importbucket

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/jobs/remote"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/xact/job"
)

const (
	keysPerTarget = 32
	keysMax       = 128  // in progress at once
	aheadMax      = 4096 // keys that may be done beyond the checkpoint while an earlier one is in progress
	loggedMax     = 1000 // versions that a run names in the log

	pauseMin = 100 * time.Millisecond
	pauseMax = 5 * time.Second
	patience = 30 * time.Second // without progress, after which a run fails and the scheduler retries it
	// A step that fails this often ends the run although others make progress.
	failuresMax = 30
)

// pass is one run of a job.
type pass struct {
	env    *job.Env
	task   *job.Task
	source *source
	bucket *ais.Bucket // changes only while no worker runs
	final  bool

	progress atomic.Int64 // when a step last succeeded, in Unix nanoseconds
}

func (n Needs) newPass(env *job.Env, t *job.Task, at remote.Location, b *ais.Bucket) *pass {
	return &pass{env: env, task: t, source: &source{Needs: n, env: env, at: at}, bucket: b, final: option(t.Job, ParameterFinal)}
}

// outcome is what became of a key.
type outcome struct {
	key      string
	done     chan struct{}
	problems []error // versions that are not as at the source
	err      error   // ends the run
}

// run works through the keys after the checkpoint, many at once, and moves the checkpoint in key order.
func (p *pass) run(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	var all sync.WaitGroup
	defer all.Wait()
	defer cancel(nil)
	outcomes := make(chan *outcome, aheadMax)
	var listErr error
	all.Go(func() {
		defer close(outcomes)
		busy := make(chan struct{}, p.parallel())
		prefix := p.source.at.Prefix
		for both, err := range join(p.sourceKeys(ctx, prefix, p.task.At), p.localKeys(ctx, prefix, p.task.At)) {
			if listErr = err; err != nil {
				return
			}
			o := &outcome{key: both.key, done: make(chan struct{})}
			select {
			case outcomes <- o:
			case <-ctx.Done():
				return
			}
			busy <- struct{}{}
			all.Go(func() {
				defer func() { <-busy; close(o.done) }()
				if o.problems, o.err = p.syncKey(ctx, both); o.err != nil {
					cancel(o.err)
				}
			})
		}
	})
	logged := 0
	for o := range outcomes {
		if <-o.done; ctx.Err() != nil {
			break
		}
		for _, problem := range o.problems {
			p.task.Leave(o.key, problem)
			if logged++; logged <= loggedMax {
				p.env.Log.Warn("object not imported", "job", p.task.Job.ID, "bucket", p.bucket.Name, "key", o.key, "error", problem)
			}
		}
		if utf8.ValidString(o.key) { // the checkpoint is stored as JSON
			p.task.Reached(o.key)
		}
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return listErr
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
	return err != nil && (transient(err) || job.General(err) || ais.NounOf(err) == control.NounRemote)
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
		if failures == failuresMax || min(time.Since(first), time.Since(time.Unix(0, p.progress.Load()))) > patience {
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
