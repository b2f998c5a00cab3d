package replicate

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/jobs/archive"
	"github.com/ais/ais/xact/job"
)

// checkpointBegun starts the checkpoint of a job whose options have taken effect. The last pruned key follows it.
const checkpointBegun = ">"

const pruneBatch = 1000

func mayPrune(x *control.Xaction, lost bool) error {
	if lost && !option(x, ParameterForce) {
		return job.Refuse(ais.Precondition, "the bucket has lost data, and the destination may have the only copy: recover the objects first, then prune with --force")
	}
	return nil
}

// prune deletes the next objects of the destination that the bucket does not have, except archive copies.
func (r *run) prune(ctx context.Context) (busy bool, err error) {
	if !r.pruning {
		return false, nil
	}
	d, err := r.destination(ctx)
	if err != nil {
		return false, err
	}
	names, err := d.list(ctx, strings.TrimPrefix(r.pruned, checkpointBegun), pruneBatch)
	if err != nil {
		return false, err
	}
	// An archive copy is the only one of its object, whichever cluster wrote it and under whichever name of this store.
	absent, err := r.absent(ctx, slices.DeleteFunc(slices.Clone(names), func(name string) bool { return archive.IsCopy(d.key(name)) }))
	if err == nil && len(absent) > 0 {
		err = r.confirmPrune(ctx)
	}
	if err != nil {
		return false, err
	}
	outcomes, err := r.each(ctx, len(absent), func(ctx context.Context, d destination, i int) error { return d.remove(ctx, absent[i]) })
	if err != nil {
		return false, err
	}
	for i, err := range outcomes {
		if err != nil {
			r.task.Leave(absent[i], err)
		} else {
			r.task.Done(1, 0)
		}
	}
	if r.pruning = len(names) == pruneBatch; r.pruning {
		r.pruned = checkpointBegun + names[len(names)-1]
		r.task.Reached(r.pruned)
	} else if r.task.Left() == 0 {
		r.PruneNeeded, r.DataLost = false, r.DataLost && !option(r.task.Job, ParameterForce)
	}
	return true, nil
}

// absent returns the keys of which the cluster answers that they have no object.
func (r *run) absent(ctx context.Context, names []string) (absent []string, err error) {
	missing := make([]bool, len(names))
	outcomes, err := r.each(ctx, len(names), func(ctx context.Context, _ destination, i int) error {
		reader, err := r.open(ctx, names[i])
		if missing[i] = reader == nil; err != nil || reader == nil {
			return err
		}
		return reader.Close()
	})
	if err != nil {
		return nil, err
	}
	for i, name := range names {
		if outcomes[i] != nil {
			r.task.Leave(name, outcomes[i])
		} else if missing[i] {
			absent = append(absent, name)
		}
	}
	return absent, nil
}

// confirmPrune checks, after keys were found absent, that neither a removal of the bucket nor a loss is the reason.
func (r *run) confirmPrune(ctx context.Context) error {
	if err := r.commit(ctx); err != nil {
		return err
	}
	if _, err := r.read(ctx, r.Cursor); err != nil && !ais.IsCursorExpired(err) {
		return err
	}
	if option(r.task.Job, ParameterForce) {
		return nil
	}
	page, err := r.env.Objects.List(ctx, &ais.ListRequest{Bucket: r.bucket, Limit: 1})
	if err == nil && len(page.Entries) == 0 && !page.Truncated {
		err = job.Refuse(ais.Precondition, "bucket %q is empty, so pruning would empty the destination: use --force to do that", r.bucket.Name)
	}
	return cmp.Or(mayPrune(r.task.Job, r.DataLost), err)
}
