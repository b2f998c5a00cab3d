package restapi

import (
	"context"
	"maps"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/removebucket"
)

// A request stops waiting for a removal that has failed removalTries times in a row, or that no node has taken for
// removalPending. The job continues.
const (
	removalTries   = 3
	removalPending = 30 * time.Second
)

// forceDelete deletes a bucket with its contents through a job, and returns when the bucket is gone. Where no job can
// be recorded, the request does the work itself.
func (h *Handler) forceDelete(ctx context.Context, c *gate.Caller, b *ais.Bucket) error {
	if b.Retains() {
		return removeRetaining(ctx, &h.config, c, b)
	}
	if err := c.AllowRemoval(b, nil, nil); err != nil {
		return err
	}
	notEmpty := c.DeleteBucket(b, gate.IfEmpty)
	if !ais.IsKind(notEmpty, ais.Exists) {
		return notEmpty
	}
	x, err := xact.New(h.config.State.View(), xact.Request{Kind: removebucket.Name, Bucket: b.Name}, xact.NewID(), time.Now().UnixMilli())
	if err != nil {
		return err
	}
	if x.Scope.Bucket != b.ID { // the name belongs to another bucket by now
		return notEmpty
	}
	if err := recordRemover(c, b, x); err != nil {
		return err
	}
	create := control.XactionCreate{Xaction: *x}
	if control.Check(create) != nil { // a long session policy or header does not fit the record
		return c.DeleteBucket(b, gate.WithEverything)
	}
	_, result, err := h.config.State.Propose(ctx, create)
	switch {
	case ais.IsKind(err, ais.Exhausted): // the job table is full
		return c.DeleteBucket(b, gate.WithEverything)
	case err != nil:
		return err
	}
	return awaitRemoval(c.Attended(), h.config.Scheduled, result.Xaction)
}

// recordRemover adds to a removal the identity with whose permissions it runs.
func recordRemover(c *gate.Caller, b *ais.Bucket, x *control.Xaction) error {
	starter, err := c.RecordStarter(b)
	maps.Copy(x.Parameters, starter)
	return err
}

// admitRemoval authorizes a job that removes its bucket and records its starter. Other jobs pass.
func admitRemoval(c *gate.Caller, view *control.View, x *control.Xaction) error {
	if x.Kind != removebucket.Name {
		return nil
	}
	b, ok := view.BucketByID(x.Scope.Bucket)
	if !ok {
		return ais.NounErrorf(ais.NotFound, ais.NounBucket, "the bucket was deleted")
	}
	if err := c.AllowRemoval(b, nil, nil); err != nil {
		return err
	}
	return recordRemover(c, b, x)
}

func awaitRemoval(ctx context.Context, state job.State, x *control.Xaction) error {
	bucket, taken := x.Scope.Bucket, time.Now()
	gone := func(v *control.View) bool {
		_, ok := v.BucketByID(bucket)
		return !ok
	}
	x, err := xact.Await(ctx, state, x, func(v *control.View, x *control.Xaction) bool {
		if x.State != control.XactionPending {
			taken = time.Now()
			return gone(v)
		}
		return gone(v) || xact.CheckpointOf(x).Tries >= removalTries || time.Since(taken) >= removalPending
	})
	switch {
	case gone(state.View()):
		return nil
	case err != nil:
		return err
	case x.State == control.XactionFailed:
		return removebucket.ErrorOf(x.Error)
	case x.State.Finished():
		return job.Refuse(ais.Precondition, "job %s was stopped before the bucket was removed", x.ID)
	}
	why := ais.Errorf(ais.Unavailable, "no node can run the removal now")
	if text := xact.CheckpointOf(x).Why; text != "" {
		why = removebucket.ErrorOf(text)
	}
	return ais.Errorf(ais.KindOf(why), "%w; job %s keeps trying", why, x.ID)
}
