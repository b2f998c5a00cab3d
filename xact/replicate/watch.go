package replicate

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
)

const (
	watchEvery = 2 * time.Second       // each bucket
	watchGap   = 20 * time.Millisecond // between any two, which bounds the load with many buckets
	// renewals is how often in each feed.retention an idle bucket renews its cursor and its receipt. A backup of the
	// destination is as old as the receipt in it.
	renewals = 8
)

// watchAll marks the replications that need a job as due, until ctx ends. The primary runs it. An idle bucket costs one
// empty page of its feed in each round, and no command.
func (n Needs) watchAll(ctx context.Context, env *job.Env) {
	var destinations sync.WaitGroup // apart, because a remote can hang
	defer destinations.Wait()
	destinations.Go(func() { n.watchDestinations(ctx, env) })
	for flow.Poll(ctx, watchEvery) {
		for _, id := range slices.Sorted(maps.Keys(env.State.View().Replications())) {
			if err := n.watch(ctx, env, id); err != nil {
				env.Log.Debug("a replication is not marked as due yet", "bucket", id, "err", err)
			}
			if flow.Sleep(ctx, watchGap) != nil {
				return
			}
		}
	}
}

func (n Needs) watch(ctx context.Context, env *job.Env, id ais.BucketID) error {
	view := env.State.View()
	b, ok := view.BucketByID(id)
	record := view.Replications()[id]
	if !ok || record == nil || slices.ContainsFunc(view.Xactions(), func(x *control.Xaction) bool {
		return x.Kind == Name && x.Scope.Bucket == id && x.State == control.XactionRunning
	}) {
		return nil
	}
	p, next, asked := progressOf(record), *record, now()
	if p.Behind == 0 {
		// The lag also grows while no job can run, or the feed cannot be read.
		if page, err := n.Feed.Changes(ctx, id, p.Cursor, 1); err != nil || len(page.Changes) > 0 {
			p.Behind = asked
			next.Progress = p.String()
		}
	}
	if p.Behind != 0 && time.Duration(asked-p.Behind)*time.Second >= tallyAfter {
		n.count(ctx, b, p)
		next.Progress = p.String()
	}
	to, err := remote.ParseLocation(b.ReplicatesTo())
	if err != nil {
		return err
	}
	aging := time.Duration(asked-p.CursorTime)*time.Second > retentionOf(view)/renewals
	untold := p.Mutual && p.GreetedAs != b.Revision // the other direction stands still while only this bucket has versioning
	next.Due = next.Due || (p.hasWork(asked) || aging || untold || p.receiptDue(view, b) || p.URL != urlOf(view, to)) && !p.resting(asked)
	if next == *record {
		return nil
	}
	return env.Propose(ctx, control.ReplicationUpdate{Bucket: id, Replication: next})
}
