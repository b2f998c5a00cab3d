package localstore

import (
	"context"

	"github.com/ais/ais"
)

// current is what a read of a key returns. The zero value means that this is unknown.
type current struct {
	absent bool
	object *ais.Object
}

func (t *attached) currentOf(ctx context.Context, r *ais.DeleteRequest) current {
	o, err := t.Stat(ctx, r.Bucket, r.Name, nil)
	if err != nil {
		return current{absent: ais.IsKind(err, ais.NotFound)}
	}
	return current{object: o}
}

// concernsWatchers reports whether a delete can change a current object that a client follows.
func (t *attached) concernsWatchers(r *ais.DeleteRequest) bool {
	return !r.Noncurrent && !r.Freeing && t.events.Watched(r.Bucket)
}

// currentBefore reads what tellWatchers needs. A cached bucket would ask its backend, and a repeated delete may find
// the work of its first attempt, so those learn nothing.
func (t *attached) currentBefore(ctx context.Context, r *ais.DeleteRequest) current {
	if !t.concernsWatchers(r) || r.Bucket.Cached() || !r.RepeatAfter.IsZero() {
		return current{}
	}
	return t.currentOf(ctx, r)
}

// tellWatchers reports a finished delete if it has changed the current object. The key is not locked between the reads,
// so a delete of the key may have removed a write that came after the first. In doubt that is a removal, because the key
// is gone either way. The delete of a version is none: a mirror would delete a live file.
func (t *attached) tellWatchers(ctx context.Context, r *ais.DeleteRequest, done ais.DeleteResult, before current) {
	if !t.concernsWatchers(r) {
		return
	}
	after := current{absent: true}
	if r.Version != nil || r.Condition.Arrival != nil { // another site's delete marker may rank below the current version
		after = t.currentOf(ctx, r)
	}
	unchanged := before.object != nil && after.object != nil && before.object.Version == after.object.Version
	mayHaveExisted := !before.absent || r.Version == nil && done.Existed
	switch {
	case after.absent && mayHaveExisted:
		t.events.CurrentDeleted(r, done, nil)
	case after.object != nil && !unchanged:
		t.events.CurrentDeleted(r, done, after.object)
	}
}
