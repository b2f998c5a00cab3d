package replicate

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
	"github.com/ais/ais/xact/replicate/sitelink"
)

const (
	spotEvery = time.Minute
	spotMax   = 20 * time.Second
	spotKeys  = 100 // among which the oldest is checked
)

// spotCheck looks for the copy of one object that was replicated, and returns its key if the destination has lost it.
// It finds a destination that its own clients have emptied, which no receipt shows. One that replicates back reports that itself.
func (n Needs) spotCheck(ctx context.Context, env *job.Env, b *ais.Bucket, p *progress) (missing string, _ error) {
	if p.Mutual || p.SkippedMore || p.Cursor == "" {
		return "", nil
	}
	page, err := env.Objects.List(ctx, &ais.ListRequest{Bucket: b, Limit: spotKeys})
	if err != nil {
		return "", err
	}
	var oldest *ais.ListEntry
	for i, e := range page.Entries {
		if !p.lists(e.Name) && (oldest == nil || e.ModifiedUnix < oldest.ModifiedUnix) {
			oldest = &page.Entries[i]
		}
	}
	if oldest == nil {
		return "", nil
	}
	d, err := n.destination(ctx, b)
	if err != nil {
		return "", err
	}
	if there, err := d.vouching(env.State.View(), b).stat(ctx, oldest.Name); there != nil || remote.VerdictOf(err) == remote.Bad {
		return "", nil
	} else if err != nil {
		return "", err
	}
	since, err := n.Feed.Changes(ctx, b.ID, p.settled(b), ais.ChangesMax)
	if err != nil || since.More || slices.ContainsFunc(since.Changes, func(c ais.Change) bool { return c.Name == oldest.Name }) {
		return p.Missing.Name, err
	}
	return oldest.Name, nil
}

// checkSpot records the result of a spot check. A job that an operator has started compares all objects after a miss.
func (r *run) checkSpot(ctx context.Context) {
	name, err := r.spotCheck(ctx, r.env, r.bucket, r.progress)
	switch {
	case err != nil: // the run meets the same error, or the next one checks again
	case name == "":
		r.Missing = entry{}
	case !job.Automatic(r.task.Job):
		r.resync(false)
	case name != r.Missing.Name:
		r.Missing = entry{Name: name, Since: now(), Reason: "the destination has lost its copy, and perhaps others: --resync sends them again"}
	}
}

// watchDestinations has a job run for each idle bucket whose destination has changed, until ctx ends.
func (n Needs) watchDestinations(ctx context.Context, env *job.Env) {
	for flow.Sleep(ctx, spotEvery) == nil {
		view := env.State.View()
		flow.All(workers, slices.Collect(maps.Keys(view.Replications())), func(_ int, id ais.BucketID) {
			ctx, cancel := context.WithTimeout(ctx, spotMax)
			defer cancel()
			next := *view.Replications()[id]
			if b, ok := view.BucketByID(id); ok && !next.Due && n.destinationChanged(ctx, env, b, progressOf(&next)) {
				next.Due = true
				_ = env.Propose(ctx, control.ReplicationUpdate{Bucket: id, Replication: next}) // the next round tries again
			}
		})
	}
}

func (n Needs) destinationChanged(ctx context.Context, env *job.Env, b *ais.Bucket, p *progress) bool {
	if p.Peer != 0 {
		view := env.State.View()
		a, err := n.ask(ctx, view, b, p, sitelink.Inquiry{})
		if declined(err) || err == nil && p.outdated(view, b, a) {
			return true
		}
	}
	missing, err := n.spotCheck(ctx, env, b, p)
	return remote.VerdictOf(err) == remote.Misconfigured || err == nil && missing != p.Missing.Name
}
