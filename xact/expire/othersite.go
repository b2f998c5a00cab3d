package expire

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

// Destination asks the paired bucket to which a bucket replicates. replicate.Needs is one.
type Destination interface {
	HasVersion(ctx context.Context, v *control.View, b *ais.Bucket, key string, id ais.VersionID) (bool, error)
	CaughtUp(ctx context.Context, v *control.View, b *ais.Bucket) error
}

const (
	asksAtOnce = 32
	askMax     = 15 * time.Second // less than a step of the job
)

// otherSite is a bucket that replicates to this one. Its clients may have changed the tags of a version, or made it
// current again by deleting what covered it. Removing that version here would destroy it there too.
type otherSite struct {
	Destination
	view   *control.View
	bucket *ais.Bucket
	task   *job.Task
	failed bool  // it is not asked again in this pass
	behind error // why this bucket may lack its changes, so that nothing expires
}

// greet finds out whether the bucket has the site's changes. It comes before the listing, which could otherwise be of
// a state that a refill has replaced since.
func (o *otherSite) greet(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, askMax)
	defer cancel()
	o.behind = o.CaughtUp(ctx, o.view, o.bucket)
	o.task.Pulse()
}

// confirm leaves out the noncurrent versions whose successors the site is not known to have.
func (o *otherSite) confirm(ctx context.Context, due []deletion) (confirmed []deletion) {
	if o.behind != nil && len(due) > 0 {
		o.task.Leave(due[0].request.Name, fmt.Errorf("nothing expires until the other site has sent its changes: %w", o.behind))
		return nil
	}
	for batch := range slices.Chunk(due, asksAtOnce) {
		agrees := make([]bool, len(batch))
		errs := make([]error, len(batch))
		flow.All(asksAtOnce, batch, func(i int, d deletion) { agrees[i], errs[i] = o.agrees(ctx, d) })
		o.task.Pulse()
		answered := false
		for i, d := range batch {
			if errs[i] != nil {
				o.task.Leave(d.request.Name, fmt.Errorf("noncurrent versions are kept until the other site answers: %w", errs[i]))
				continue
			}
			answered = answered || d.successor != nil
			if agrees[i] {
				confirmed = append(confirmed, d)
			}
		}
		if !answered && errors.Join(errs...) != nil {
			o.failed = true
		}
	}
	return confirmed
}

func (o *otherSite) agrees(ctx context.Context, d deletion) (bool, error) {
	switch {
	case d.successor == nil:
		return true, nil
	case o.failed:
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, askMax)
	defer cancel()
	return o.HasVersion(ctx, o.view, o.bucket, d.request.Name, *d.successor)
}
