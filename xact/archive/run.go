package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	steps "github.com/ais/ais/internal/lifecycle/archivestate"
	"github.com/ais/ais/xact/job"
)

// workers is how many versions a target moves at once for each remote. The remote's client bounds their bytes in flight.
const workers = 32

// run is one run of a queue on a target. It scans each bucket again and again while anything moves, so new work never
// waits for a slow object or for another remote. A target has one run of a kind at a time, so a run for one bucket
// meanwhile serves the others too. They count neither for its result nor for its end.
type run struct {
	queue
	env   *job.Env
	task  *job.Task
	slots map[string]chan struct{} // by remote; only the goroutine of work uses the map
	ended chan struct{}            // a scan or a move has
	all   sync.WaitGroup

	mu     sync.Mutex
	active map[item]bool // the buckets being scanned, and the versions being moved
}

func (q queue) work(ctx context.Context, env *job.Env, t *job.Task) error {
	r := &run{queue: q, env: env, task: t, slots: map[string]chan struct{}{}, ended: make(chan struct{}, 1), active: map[item]bool{}}
	if !job.Automatic(t.Job) {
		q.rests.forget(r.owns)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer r.all.Wait()
	defer cancel()
	tick := time.NewTicker(q.rests.tick)
	defer tick.Stop()
	first := env.ArchivingBuckets(env.State.View())
	if job.Automatic(t.Job) {
		first = q.rota.due(first)
	}
	for r.scanAll(ctx, first, r.owns); ctx.Err() == nil && (r.busy() || r.retries() != nil); {
		select {
		case <-tick.C:
			t.Pulse() // each move is watched by itself
			if why := r.retries(); why != nil {
				r.all.Go(func() { _ = t.Wait(ctx, why) }) // it only shows the reason
			}
			r.all.Go(func() { q.renewOwed(ctx, env, renewEvery) })
			r.scanAll(ctx, q.rota.due(env.ArchivingBuckets(env.State.View())), func(item) bool { return true })
		case <-r.ended:
		case <-ctx.Done():
		}
	}
	q.renewOwed(ctx, env, 0)
	return cmp.Or(context.Cause(ctx), r.result())
}

func (r *run) owns(i item) bool {
	return r.task.Job.Scope.Bucket == 0 || r.task.Job.Scope.Bucket == i.bucket
}

func (r *run) busy() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range r.active {
		if r.owns(i) {
			return true
		}
	}
	return false
}

func (r *run) isActive(i item) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.active[i]
}

// start runs do for an item that is not active.
func (r *run) start(i item, do func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.active[i] = true
	r.all.Go(func() {
		do()
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.active, i)
		flow.Wake(r.ended)
	})
}

// retries returns a transient failure that the run will try again, or nil.
func (r *run) retries() error {
	all, _ := r.rests.snapshot()
	for i, rest := range all {
		if r.owns(i) && !rest.reported() && !all[i.whole()].reported() {
			return fmt.Errorf("%s: %w", r.nameOf(i), rest.why)
		}
	}
	return nil
}

// result names what this run has given up, unless it was deleted or has succeeded since.
func (r *run) result() (failed error) {
	all, _ := r.rests.snapshot()
	for i, rest := range all {
		switch {
		case rest.task != r.task || !r.owns(i) || !rest.reported():
		case i.key == "":
			failed = ais.Errorf(ais.Precondition, "bucket %q: %w", r.nameOf(i), rest.why) // so the runner does not retry
		default:
			r.task.Leave(r.nameOf(i), rest.why)
		}
	}
	return failed
}

func (r *run) nameOf(i item) string {
	name := fmt.Sprint(uint64(i.bucket))
	if b, err := r.env.Bucket(i.bucket); err == nil {
		name = b.Name
	}
	if i.key == "" {
		return name
	}
	return name + "/" + i.key
}

// scanAll starts the scans of the wanted buckets that have a queue. buckets includes all that are known to have one.
func (r *run) scanAll(ctx context.Context, buckets []*ais.Bucket, want func(item) bool) {
	queued := map[ais.BucketID]bool{}
	for _, b := range buckets {
		i := item{bucket: b.ID}
		queued[b.ID] = len(r.lookUp(b)) > 0
		if !queued[b.ID] || !want(i) || r.isActive(i) || r.rests.resting(i) {
			continue
		}
		m, name := &mover{Needs: r.Needs, env: r.env, task: r.task, bucket: b}, remoteOf(b)
		if !r.owns(i) {
			m.task = job.NewRun(r.task.Job).Task
		}
		if r.slots[name] == nil {
			r.slots[name] = make(chan struct{}, workers)
		}
		slots := r.slots[name]
		r.start(i, func() { r.scan(ctx, m, i, slots) })
	}
	r.rests.forget(func(i item) bool { return !queued[i.bucket] })
}

// scan starts the moves of a bucket's versions. After a failure of the remote it starts no further one.
func (r *run) scan(ctx context.Context, m *mover, whole item, slots chan struct{}) {
	listing, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	gone, _ := r.rests.snapshot()
	delete(gone, whole)
	idle := true
	for _, state := range r.states(m.bucket) {
		err := r.rests.inTurn(listing, r.env, m.bucket, state, func(e *ais.ListEntry) error {
			i := whole.of(e)
			delete(gone, i)
			if r.isActive(i) {
				idle = false
				return nil
			} else if r.rests.resting(i) {
				return nil
			}
			select {
			case slots <- struct{}{}:
			case <-listing.Done():
				return listing.Err()
			}
			idle = false
			r.start(i, func() {
				defer func() { <-slots }()
				if ofRemote(context.Cause(listing)) {
					return
				}
				if err := r.settle(ctx, m, i, r.watch(ctx, m, e)); ofRemote(err) {
					stop(err)
				}
			})
			return nil
		})
		if err != nil {
			if listing.Err() == nil {
				_ = r.settle(ctx, m, whole, err) // it is recorded
			}
			return
		}
	}
	if r.rests.forget(func(i item) bool { _, was := gone[i]; return was && i.whole() == whole }); idle {
		r.rests.recover(whole)
	}
}

// watch moves a version. It ends the move if the version leaves the queue, as by a delete or a canceled restore, or if
// nothing happens for too long.
func (r *run) watch(ctx context.Context, of *mover, e *ais.ListEntry) error {
	ctx, cancel := context.WithCancelCause(ctx)
	m := *of
	m.stall = time.AfterFunc(stallMax, func() { cancel(ais.Errorf(ais.Unavailable, "no progress for %s", stallMax)) })
	defer m.stall.Stop()
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer cancel(nil)
	watcher.Go(func() {
		for flow.Sleep(ctx, r.rests.tick) == nil {
			if _, err := r.queued(ctx, &m, e); outdated(err) {
				cancel(err)
			}
		}
	})
	o, err := r.queued(ctx, &m, e)
	if err == nil {
		err = r.move(&m, ctx, o)
	}
	if err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	return nil
}

// queued returns a version if it is still in the queue.
func (r *run) queued(ctx context.Context, m *mover, e *ais.ListEntry) (*ais.Object, error) {
	b, err := r.env.Bucket(m.bucket.ID)
	if err != nil {
		return nil, err
	}
	o, err := r.Store.Stat(ctx, m.bucket, e.Name, &e.Version)
	if err == nil && (o.Attributes.Archive == nil || !slices.Contains(r.states(b), o.Attributes.Archive.State)) {
		err = steps.ErrUnchanged
	}
	return o, err
}

// outdated reports whether an error means that the work is no longer needed.
func outdated(err error) bool {
	return errors.Is(err, steps.ErrUnchanged) || steps.Overtaken(err) || ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == ais.NounBucket
}

// settle records how the work on an item has ended, and returns its error.
func (r *run) settle(ctx context.Context, m *mover, i item, err error) error {
	if ofRemote(err) && i.key != "" {
		r.rests.blame(i)
		i, err = i.whole(), fmt.Errorf("%q: %w", i.key, err)
	}
	switch {
	case err == nil:
		r.rests.recover(i, i.whole())
	case outdated(err):
		r.rests.recover(i)
	case ctx.Err() == nil && r.rests.fail(ctx, r.task, i, err):
		r.env.Log.Error("cannot move data to or from an archive", "kind", r.name, "name", r.nameOf(i), "err", err)
		if i.key != "" { // the job names it even if this write fails
			_, _ = r.Store.Amend(ctx, &ais.AmendRequest{Bucket: m.bucket, Name: i.key, Version: &i.version, Change: steps.Note(err.Error()).Change})
		}
	}
	return err
}
