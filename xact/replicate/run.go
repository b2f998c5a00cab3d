package replicate

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
	"github.com/ais/ais/xact/replicate/sitelink"
)

const (
	pollEvery   = 500 * time.Millisecond // of the feed, by a job that has caught up
	commitEvery = 2 * time.Second
)

// run is one run of a job.
type run struct {
	*progress
	Needs
	env       *job.Env
	task      *job.Task
	bucket    *ais.Bucket // as of the start of the run
	bound     ais.ControlIndex
	to        remote.Location
	pruning   bool
	pruned    string // the checkpoint
	behind    int64  // Behind as of the last commit
	committed time.Time
	caughtUp  int64 // when the last complete page was read
	changed   bool  // there is progress to commit
	recheck   bool  // the skipped keys are to be tried again
	backlog   backlog
	greeted   time.Time
	held      *sitelink.Answer // the last word of the destination on its receipt
	confirmed time.Time
}

func now() int64 { return time.Now().Unix() }

func (n Needs) work(ctx context.Context, env *job.Env, t *job.Task) error {
	view := env.State.View()
	b, ok := view.BucketByID(t.Job.Scope.Bucket)
	record := view.Replications()[t.Job.Scope.Bucket]
	err := errUnbound()
	if ok && record != nil {
		r := &run{progress: progressOf(record), Needs: n, env: env, task: t, bucket: b, bound: record.Bound, caughtUp: now()}
		if r.to, err = remote.ParseLocation(b.ReplicatesTo()); err != nil {
			return err
		}
		err = r.end(ctx, r.run(ctx))
		if r.checkBound() == nil {
			return err
		}
		err = errUnbound()
	}
	if job.Automatic(t.Job) {
		return nil
	}
	return err
}

func errUnbound() error {
	return ais.NounErrorf(ais.Precondition, ais.NounBucket, "the replication of the bucket was turned off or has another destination")
}

func (r *run) checkBound() error { return checkBound(r.env, r.bucket, r.bound) }

func checkBound(env *job.Env, b *ais.Bucket, bound ais.ControlIndex) error {
	if record := env.State.View().Replications()[b.ID]; record == nil || record.Bound != bound {
		return errUnbound()
	}
	return nil
}

func (r *run) run(ctx context.Context) error {
	if err := r.begin(ctx); err != nil {
		return err
	}
	stop := r.backlog.start(ctx, len(r.env.State.View().Map().Nodes()), r.dispatch)
	defer func() {
		stop()
		_, _ = r.collect() // what stop has failed stays in the backlog
	}()
	began, active, reached, awaited := time.Now(), time.Now(), false, math.MaxInt
	for {
		busy, complete, err := r.step(ctx)
		if err != nil {
			return err
		}
		if reached = (reached || complete) && r.Cursor != ""; busy {
			active = time.Now()
		}
		automatic := job.Automatic(r.task.Job)
		done := !automatic && reached && r.Replay == nil && !r.pruning && !r.recheck
		if done {
			awaited = min(awaited, r.backlog.added)
			done = !r.backlog.holdsUpTo(awaited)
		}
		if done || !busy || time.Since(r.confirmed) >= commitEvery {
			if err := r.confirmIfDue(ctx); err != nil {
				return err
			}
		}
		if done && r.Replay == nil || automatic && r.turnEnds(time.Since(began), time.Since(active)) {
			return nil
		}
		if r.changed && (!complete || time.Since(r.committed) >= commitEvery) {
			if err := r.commit(ctx); err != nil {
				return err
			}
		}
		if complete && r.Replay == nil && !r.pruning || len(r.backlog.keys) >= backlogMax {
			if err := flow.Sleep(ctx, pollEvery); err != nil {
				return err
			}
		}
	}
}

func (r *run) begin(ctx context.Context) error {
	if r.Running { // the last runner may have left requests in flight
		r.doubtBacklog(r.bucket, r.Backlog, now())
	}
	r.resume(r.bucket)
	r.Running = true
	requested := !job.Automatic(r.task.Job)
	r.pruning = option(r.task.Job, ParameterPrune)
	if r.recheck = requested; requested {
		for i := range r.Failed {
			r.Failed[i].At = 0
		}
		if r.Overflow != nil {
			r.Overflow.At = 0
		}
	}
	if err := r.findStart(ctx); err != nil {
		return err
	}
	if err := r.renewPairing(ctx); err != nil {
		return err
	}
	if err := r.confirm(ctx); err != nil {
		return err
	}
	if err := r.applyOptions(ctx); err != nil {
		return err
	}
	r.checkSpot(ctx)
	if err := r.commit(ctx); err != nil || !requested {
		return err
	}
	r.pruned = cmp.Or(r.task.At, checkpointBegun)
	r.task.Reached(r.pruned)
	return nil
}

// applyOptions starts the full pass that a job asks for, unless an earlier run of the job has.
func (r *run) applyOptions(ctx context.Context) error {
	switch {
	case r.task.At != "":
	case r.pruning && r.Mode == modeVersions: // every recorded deletion counts
		if err := r.confirmPrune(ctx); err != nil {
			return err
		}
		r.DeletesAfter = feed.PositionOf(ais.Stamp{}, 1)
		r.resync(true)
	case r.pruning:
		if err := mayPrune(r.task.Job, r.progress); err != nil { // this run may have found a loss
			return err
		}
		r.resync(true)
	case option(r.task.Job, ParameterResync):
		r.resync(true)
	case r.recheck && r.SkippedMore: // only a full pass finds the keys that the list does not name
		r.resync(false)
	}
	return nil
}

// step does one batch of each kind of work, so that none delays new changes for long. complete reports that all changes
// from before the call have been dealt with.
func (r *run) step(ctx context.Context) (busy, complete bool, err error) {
	if url := urlOf(r.env.State.View(), r.to); url != r.URL {
		if r.URL != "" { // another server, perhaps
			r.resync(false)
		}
		r.URL = url
	}
	if busy, err = r.collect(); err == nil {
		err = r.renewPairing(ctx)
	}
	if r.changed = r.changed || busy; err != nil || len(r.backlog.keys) >= backlogMax {
		return true, false, err
	}
	r.startReplay(now())
	r.changed = r.changed || r.Cursor == ""
	if busy, complete, err = r.follow(ctx); err != nil {
		return false, false, err
	}
	for _, do := range []func(context.Context) (bool, error){r.retry, r.replay, r.prune} {
		did, err := do(ctx)
		if err != nil {
			return false, false, err
		}
		busy = busy || did
	}
	r.changed, r.Failures = r.changed || busy || r.Behind != r.behind || r.Failures > 0, 0
	r.task.Pulse()
	return busy, complete, nil
}

// follow replicates the page after the cursor.
func (r *run) follow(ctx context.Context) (busy, complete bool, err error) {
	asked := now()
	page, err := r.read(ctx, r.Cursor)
	if ais.IsCursorExpired(err) {
		if r.Cursor != "" { // else a loss has restarted it
			r.restart()
			r.PruneNeeded = true
		}
		page, err = r.read(ctx, "")
	}
	if err != nil {
		return false, false, err
	}
	at, _, err := feed.Span(page.Cursor, r.bucket)
	if err != nil {
		return false, false, err
	}
	if busy = len(page.Changes) > 0; busy {
		r.Behind = cmp.Or(r.Behind, r.caughtUp)
		// The receipt comes first: it is what shows a restore of this site that lacks these changes.
		if err := r.confirm(ctx); err != nil {
			return false, false, err
		}
	}
	if err := r.apply(ctx, page.Changes, rewind{Cursor: r.Cursor}, false); err != nil {
		return false, false, err
	}
	r.Tally.pass(page)
	r.Receipts.Due = r.Receipts.Due || r.Cursor == ""
	if r.Cursor, r.CursorTime = page.Cursor, asked; page.More {
		return busy, false, r.sample(ctx, at)
	}
	if r.Behind, r.SampleTime, r.caughtUp = 0, 0, asked; busy {
		r.Behind = asked
	}
	if r.DeletesAfter == feed.End() {
		r.DeletesAfter = at
	}
	return busy, true, nil
}

// read returns a page. If data has been given up as lost, it restarts the replication and reports an expired cursor.
func (r *run) read(ctx context.Context, cursor string) (*ais.ChangePage, error) {
	page, failed := r.Feed.Changes(ctx, r.bucket.ID, cursor, ais.ChangesMax)
	b, err := r.env.Bucket(r.bucket.ID)
	if err != nil {
		return nil, err
	}
	state, err := feed.StateOf(b)
	if err != nil {
		return nil, err
	}
	old := r.History
	if r.History = (history{state.Epoch, r.env.State.View().Map().Generation()}); old != (history{}) && old != r.History {
		r.restart()
		r.DeletesAfter = feed.End()
		r.LossEnded = old.endOfLoss(r.env.State.View(), state)
		r.lose()
		return nil, ais.NounErrorf(ais.Precondition, ais.NounCursor, "the cluster has given up data as lost")
	}
	return page, failed
}

// sample advances Behind when the cursor has passed what was the end of the feed at a known time.
func (r *run) sample(ctx context.Context, at feed.Position) error {
	if r.SampleTime != 0 && at.Less(r.Sample) {
		return nil
	}
	r.Behind = max(r.Behind, r.SampleTime)
	asked := now()
	page, err := r.Feed.Changes(ctx, r.bucket.ID, "", 1)
	if err != nil {
		return err
	}
	_, end, err := feed.Span(page.Cursor, r.bucket)
	if err == nil {
		r.Sample, r.SampleTime = end, asked
	}
	return err
}

// replay replicates one page of a part of the feed that was read before.
func (r *run) replay(ctx context.Context) (busy bool, err error) {
	from := r.Replay
	if from == nil {
		return false, nil
	}
	page, err := r.read(ctx, from.Cursor)
	if ais.IsCursorExpired(err) {
		from.Cursor = ""
		r.PruneNeeded = r.PruneNeeded || r.Replay != nil // else a loss has restarted it
		return true, nil
	}
	if err == nil {
		err = r.apply(ctx, page.Changes, *from, true)
	}
	if err != nil {
		return false, err
	}
	if from.Cursor = page.Cursor; !page.More {
		r.Replay = nil
		r.Receipts.Due = true
	}
	return true, nil
}

// retry repeats the failed keys that are due.
func (r *run) retry(ctx context.Context) (busy bool, err error) {
	var items []item
	for i, e := range slices.Concat(r.Failed, r.Skipped) {
		if due := r.recheck || i < len(r.Failed) && e.At <= now(); due && !r.backlog.has(e.Name) {
			items = append(items, item{Name: e.Name, Deleted: r.deletion(e.Name)})
		}
	}
	r.recheck = false
	return len(items) > 0, r.replicate(ctx, items, rewind{Cursor: r.Cursor}, true) // a failure of each has its place in a list
}

// apply replicates the keys of the page after from.
func (r *run) apply(ctx context.Context, changes []ais.Change, from rewind, again bool) error {
	var items []item
	index, deletes := map[string]int{}, false
	for _, c := range changes {
		i, seen := index[c.Name]
		if !seen {
			i, index[c.Name], items = len(items), len(items), append(items, item{Name: c.Name, Deleted: r.deletion(c.Name)})
		}
		var deleted ais.Stamp
		if c.Kind != ais.ChangeWritten {
			deleted, deletes = c.Stamp, true
		}
		items[i].add(deleted, c.Version)
	}
	// The removal of a bucket turns off its replication before it deletes. A commit after the page was read proves that
	// this has not happened, however old this node's view is.
	if deletes || len(items) > 0 && (r.behind == 0 && r.Behind != 0 || r.Cursor == "") {
		if err := r.commit(ctx); err != nil {
			return err
		}
	}
	return r.replicate(ctx, items, from, again)
}

// end records how the run went, and returns the result of the job.
func (r *run) end(ctx context.Context, failure error) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if r.Running, r.Ended = false, now(); failure != nil && ais.NounOf(failure) != control.NounXaction {
		r.Failures, r.Error, r.ErrorTime = r.Failures+1, reason(failure), r.Ended
	}
	if failure == nil && r.Behind != 0 { // the last page had changes
		asked := now()
		if page, err := r.Feed.Changes(ctx, r.bucket.ID, r.Cursor, 1); err == nil && len(page.Changes) == 0 {
			r.Cursor, r.CursorTime, r.Behind = page.Cursor, asked, 0
		}
	}
	if err := r.commit(ctx); err != nil {
		return cmp.Or(failure, err)
	}
	switch automatic := job.Automatic(r.task.Job); {
	case failure != nil && automatic:
		return ais.Errorf(ais.Precondition, "%w", failure) // Watch starts the next attempt
	case failure != nil || automatic:
		return failure
	case len(r.Failed) > 0:
		return ais.Errorf(ais.Precondition, "objects were not replicated ('ais show replication %s' lists them); the first is %q: %s",
			r.bucket.Name, r.Failed[0].Name, r.Failed[0].Reason)
	case r.failedMore():
		return ais.Errorf(ais.Unavailable, "objects were not replicated: %s", r.Error)
	case len(r.Skipped) > 0:
		return ais.Errorf(ais.Precondition, "the destination differs in skipped objects ('ais show replication %s' lists them); the first is %q: %s",
			r.bucket.Name, r.Skipped[0].Name, r.Skipped[0].Reason)
	case r.SkippedMore || r.Missing.Name != "":
		return ais.Errorf(ais.Precondition, "the destination differs in skipped objects: --resync compares all")
	case r.PruneNeeded || r.DataLost:
		return ais.Errorf(ais.Precondition, "all objects are replicated, but the destination may have others: see 'ais show replication %s'", r.bucket.Name)
	}
	return nil
}

// commit stores the progress. It fails if the job has another runner, or the bucket another destination.
func (r *run) commit(ctx context.Context) error {
	pass := r.task.Pass()
	r.Backlog = r.backlog.rewind()
	err := r.env.Propose(ctx, control.ReplicationUpdate{Bucket: r.bucket.ID, Job: pass.Job, Token: pass.Token,
		Replication: control.Replication{Bound: r.bound, Due: r.Running || r.hasWork(now()) && !r.resting(now()), Progress: r.String()}})
	if err == nil {
		r.behind, r.committed, r.changed = r.Behind, time.Now(), false
	}
	return err
}
