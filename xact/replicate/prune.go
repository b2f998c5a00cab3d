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

func mayPrune(x *control.Xaction, p *progress) error {
	switch {
	case option(x, ParameterForce):
	case p.DataLost:
		return job.Refuse(ais.Precondition, "the bucket has lost data, and the destination may have the only copy: recover the objects first, then prune with --force")
	case p.Mutual:
		return job.Refuse(ais.Precondition, "the destination replicates to this bucket, so pruning would delete the objects that it has not sent yet: "+
			"stop its writers, wait until it has caught up, then prune with --force")
	}
	return nil
}

// prune deletes the next objects of the destination that the bucket does not have, except archive copies.
func (r *run) prune(ctx context.Context) (busy bool, err error) {
	if !r.pruning || r.Mode == modeVersions && r.Replay != nil { // the recorded deletions go first, and leave no markers
		return false, nil
	}
	s, err := r.newSender(ctx, r.env, r.newOrder(rewind{}, false))
	if err != nil {
		return false, err
	}
	d := s.to
	names, err := d.list(ctx, strings.TrimPrefix(r.pruned, checkpointBegun), pruneBatch)
	if err != nil {
		return false, err
	}
	// An archive copy is the only one of its object, whichever cluster wrote it and under whichever name of this store.
	absent, err := r.absent(ctx, s, slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return archive.IsCopy(d.key(name)) || r.backlog.has(name)
	}))
	if err == nil && len(absent) > 0 {
		err = r.confirmPrune(ctx)
	}
	if err != nil {
		return false, err
	}
	outcomes, err := s.each(ctx, len(absent), workers, func(ctx context.Context, i int) error {
		r.task.Pulse()
		return d.remove(ctx, absent[i])
	})
	if s.unanswered.Load() > 0 {
		r.doubt(now())
	}
	if err != nil {
		return false, err
	}
	for i, err := range outcomes {
		if err != nil {
			r.task.Leave(absent[i], err)
		} else {
			r.recheck = true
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
func (r *run) absent(ctx context.Context, s *sender, names []string) (absent []string, err error) {
	missing := make([]bool, len(names))
	outcomes, err := s.each(ctx, len(names), workers, func(ctx context.Context, i int) error {
		r.task.Pulse()
		exists, err := s.has(ctx, names[i])
		missing[i] = !exists
		return err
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
	return cmp.Or(mayPrune(r.task.Job, r.progress), err)
}
