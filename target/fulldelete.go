package target

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
)

// A store on a full disk may stop and open again to make room. A delete that it interrupts may already be on the other
// replicas, so the home repeats it instead of reporting a failure.

// reopenPatience is how long an interrupted delete waits for its store.
const reopenPatience = 10 * time.Second

// blameFullDisk names the lack of space as the cause of an unknown outcome, if the store has stopped for it.
func blameFullDisk(st *volume.Store, err error) error {
	if stopped := st.Err(); disk.IsFull(stopped) && ais.IsKind(err, ais.Unavailable) {
		return ais.Errorf(ais.Unavailable, "write outcome unknown: %w", stopped)
	}
	return err
}

// repeatDelete repeats a delete that has ended with the error failed, and returns an error unless a repeat succeeds. It
// spares what was written after the stamp before. Delete markers are left to the gateway, which repeats them.
func (t *Target) repeatDelete(ctx context.Context, r ais.DeleteRequest, before ais.Stamp, failed error) (ais.DeleteResult, error) {
	r.Ordered = true // the first tombstone may be missing on a replica
	if r.Condition.IfNotAfter.IsZero() && (r.Version == nil || r.Version.IsNull()) {
		r.Condition.IfNotAfter = before
	}
	slot := t.slotOf(r.Bucket.ID, r.Name)
	for end := time.Now().Add(reopenPatience); time.Now().Before(end) && ctx.Err() == nil; _ = flow.Sleep(ctx, askAgain) {
		home, _ := t.cluster.Load().Home(slot)
		if home != t.opt.Self || r.Version == nil && t.newest(r.Bucket).Versioning != ais.VersioningOff {
			break
		}
		done, err := t.tryDelete(ctx, &r)
		if err == nil {
			return done, nil
		}
		if ais.IsKind(err, ais.Unavailable) {
			failed = err // this attempt may take effect
		} else if !ais.IsKind(err, ais.StaleMap) && !ais.IsKind(err, ais.Exhausted) {
			break
		}
	}
	return ais.DeleteResult{}, failed
}
