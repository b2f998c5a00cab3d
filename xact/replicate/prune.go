package replicate

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/lifecycle/archivestate"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
)

// checkpointBegun starts the checkpoint of a job whose options have taken effect. The last pruned key follows it.
const checkpointBegun = ">"

const pruneBatch = 1000

func mayPrune(x *control.Xaction, p *progress) error {
	switch {
	case option(x, ParameterForce):
	case p.DataLost:
		return job.Refuse(ais.Precondition, "the bucket has lost data, and the destination may have the only copy: recover the objects first, then prune with --force")
	case p.getsBack():
		return job.Refuse(ais.Precondition, "the destination replicates to this bucket, so pruning would delete the objects that it has not sent yet: "+
			"stop its writers, wait until it has caught up, then prune with --force")
	}
	return nil
}

// prune deletes the next objects or versions of the destination that the bucket does not have, except archive copies.
func (r *run) prune(ctx context.Context) (busy bool, err error) {
	if !r.pruning || r.Mode == modeVersions && r.Replay != nil { // the recorded deletions go first, and leave no markers
		return false, nil
	}
	s, err := r.newSender(ctx, r.env, r.newOrder(rewind{}, false))
	if err != nil {
		return false, err
	}
	d := s.to
	entries, thorough, err := r.listCopies(ctx, d)
	if err != nil {
		return false, err
	}
	// An archive copy is the only one of its object, whichever cluster wrote it and under whichever name of this store.
	absent, err := r.absent(ctx, s, slices.DeleteFunc(slices.Clone(entries), func(e remote.Entry) bool {
		return archivestate.IsCopy(d.key(e.Key)) || r.backlog.has(e.Key)
	}))
	if err == nil && len(absent) > 0 {
		err = r.confirmPrune(ctx)
	}
	if err != nil {
		return false, err
	}
	outcomes, err := s.each(ctx, len(absent), workers, func(ctx context.Context, i int) error {
		r.task.Pulse()
		return d.remove(ctx, absent[i].Key, absent[i].Version)
	})
	if s.unanswered.Load() > 0 {
		r.doubt(now())
	}
	if err != nil {
		return false, err
	}
	for i, err := range outcomes {
		if err != nil {
			r.task.Leave(absent[i].Key, err)
		} else {
			r.recheck = true
			r.task.Done(1, 0)
		}
	}
	r.Receipts.Due = true
	r.pruning = len(entries) >= pruneBatch
	if r.pruning {
		r.pruned = checkpointBegun + entries[len(entries)-1].Key
		r.task.Reached(r.pruned)
	} else if r.task.Left() == 0 && thorough {
		r.PruneNeeded = false
		r.DataLost = r.DataLost && !option(r.task.Job, ParameterForce)
	}
	return true, nil
}

// listCopies returns the next batch to prune. It is not thorough if the key may not list the destination's versions.
func (r *run) listCopies(ctx context.Context, d destination) (entries []remote.Entry, thorough bool, err error) {
	after := strings.TrimPrefix(r.pruned, checkpointBegun)
	versions := r.Mode == modeVersions && r.bucket.Versioning != ais.VersioningOff
	entries, err = d.list(ctx, after, pruneBatch, versions)
	if !versions || ais.NounOf(err) != remote.NounDenied {
		return entries, true, err
	}
	entries, err = d.list(ctx, after, pruneBatch, false)
	return entries, false, err
}

// absent returns the entries of which the cluster answers that it has no such object or version.
func (r *run) absent(ctx context.Context, s *sender, entries []remote.Entry) (absent []remote.Entry, err error) {
	missing := make([]bool, len(entries))
	outcomes, err := s.each(ctx, len(entries), workers, func(ctx context.Context, i int) error {
		r.task.Pulse()
		exists, err := s.hasOriginal(ctx, entries[i])
		missing[i] = !exists
		return err
	})
	if err != nil {
		return nil, err
	}
	for i, e := range entries {
		if outcomes[i] != nil {
			r.task.Leave(e.Key, outcomes[i])
		} else if missing[i] {
			absent = append(absent, e)
		}
	}
	return absent, nil
}

func (s *sender) hasOriginal(ctx context.Context, e remote.Entry) (bool, error) {
	if e.Version == "" {
		return s.has(ctx, e.Key)
	}
	id, err := ais.ParseVersionID(e.Version)
	if err != nil {
		return false, err
	}
	reader, err := s.env.Objects.Open(ctx, s.bucket, e.Key, &id)
	switch noun := ais.NounOf(err); {
	case err == nil:
		return true, reader.Close()
	case ais.IsKind(err, ais.NotFound) && (noun == ais.NounMarker || noun == ais.NounVersion):
		return noun == ais.NounMarker, nil
	}
	return false, err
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
		return r.checkRefilled(ctx)
	}
	page, err := r.env.Objects.List(ctx, &ais.ListRequest{Bucket: r.bucket, Limit: 1})
	if err == nil && len(page.Entries) == 0 && !page.Truncated {
		err = job.Refuse(ais.Precondition, "bucket %q is empty, so pruning would empty the destination: use --force to do that", r.bucket.Name)
	}
	return cmp.Or(mayPrune(r.task.Job, r.progress), err)
}

// checkRefilled refuses to prune what the destination has yet to send back. After a restore of this site nothing is pending
// there until it has noticed, so an operator cannot tell.
func (r *run) checkRefilled(ctx context.Context) error {
	if !r.getsBack() {
		return nil
	}
	var behind error
	for range receiptTries { // a receipt that is renewed during the question looks like a missing one
		behind = r.CaughtUp(ctx, r.env.State.View(), r.bucket)
		if behind == nil {
			return nil
		}
		if err := flow.Sleep(ctx, pollEvery); err != nil {
			return err
		}
	}
	return job.Refuse(ais.Precondition, "pruning could delete the only copies, so run 'ais start replicate' at the other site first: %v", behind)
}
