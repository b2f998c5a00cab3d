package xact

import (
	"cmp"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// bucketTurns orders the exclusive jobs. Each waits for the earlier ones that write to its buckets, or use the one that it
// writes to.
//
// A job is stalled if it waits for space, or for a job that is stalled. A delete passes those, because it may bring the
// space. That changes no result: it takes only what existed at its request, and so nothing that they write later. It does
// not pass one that has yet to copy its keys. If a copy of a/ to b/ has filled the disk, a delete of c/ or b/ runs, and one
// of a/ waits.
type bucketTurns struct {
	moving, stalled bucketUse
	// sources are the stalled jobs that read each bucket, in order.
	sources map[ais.BucketID][]*control.Xaction
}

// bucketUse is the first of some jobs that uses, or writes to, each bucket.
type bucketUse struct{ user, writer map[ais.BucketID]string }

func newBucketTurns() *bucketTurns {
	return &bucketTurns{moving: newBucketUse(), stalled: newBucketUse(), sources: map[ais.BucketID][]*control.Xaction{}}
}

func newBucketUse() bucketUse {
	return bucketUse{user: map[ais.BucketID]string{}, writer: map[ais.BucketID]string{}}
}

// enter adds the next unfinished job, and returns the id of one for which it must wait, or "".
func (t *bucketTurns) enter(k *job.Kind, x *control.Xaction) (blocker string) {
	deletes := k.OnlyDeletes != nil && k.OnlyDeletes(x)
	stalledBlocker := t.stalled.blocker(x)
	if deletes {
		stalledBlocker = t.stalledReader(x)
	}
	blocker = cmp.Or(t.moving.blocker(x), stalledBlocker)

	heldUp := stalledBlocker != "" && x.State == control.XactionPending
	if !heldUp && !job.WaitsForSpace(CheckpointOf(x).Why) {
		t.moving.add(x)
		return blocker
	}
	t.stalled.add(x)
	imports := x.Parameters[control.RemoteParameter] != ""
	if !deletes && !imports {
		t.sources[x.Scope.Bucket] = append(t.sources[x.Scope.Bucket], x)
	}
	return blocker
}

// stalledReader returns the id of a stalled job that may read keys of a delete, or "".
func (t *bucketTurns) stalledReader(x *control.Xaction) string {
	deleted := x.Parameters[job.ParameterPrefix]
	for _, reader := range t.sources[x.Scope.Bucket] {
		read := reader.Parameters[job.ParameterPrefix]
		if strings.HasPrefix(read, deleted) || strings.HasPrefix(deleted, read) {
			return reader.ID
		}
	}
	return ""
}

func (u bucketUse) blocker(x *control.Xaction) string {
	id := u.user[writes(x)]
	for _, b := range buckets(x) {
		id = cmp.Or(id, u.writer[b])
	}
	return id
}

func (u bucketUse) add(x *control.Xaction) {
	for _, b := range buckets(x) {
		u.user[b] = cmp.Or(u.user[b], x.ID)
	}
	to := writes(x)
	u.writer[to] = cmp.Or(u.writer[to], x.ID)
}
