package expire

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target/retain"
	"github.com/ais/ais/xact/job"
)

func hasUndo(b *ais.Bucket) bool { return b.Undo() > 0 && inUse(b) }

// rollsBack reports whether a job needs the old versions of a bucket to stay.
func rollsBack(v *control.View, id ais.BucketID) bool { return v.Rollback(id) != nil }

// freeing deletes the versions and delete markers that neither the undo of a bucket nor its snapshots need.
type freeing struct {
	env    *job.Env
	task   *job.Task
	bucket ais.BucketID
	now    time.Time

	// The last listed version is judged with the next page, so that the listing never continues from a deleted version.
	held *ais.ListEntry
	key  *keyFate // of held
}

// keyFate is what becomes of the versions of one key that were judged so far.
type keyFate struct {
	newer  *retain.Successor // the last of them
	marker *ais.ListEntry    // the oldest that is needed, if that is a delete marker
	stuck  bool              // one could not be deleted, so the marker may still hide it
}

// unneeded is a version to delete.
type unneeded struct {
	*ais.ListEntry
	key        *keyFate
	noncurrent bool // false only for the marker that goes last: undo needs every other newest version
}

// free runs a freeing. Unless it is the only work on the bucket, it leaves the checkpoint to the other work.
func free(ctx context.Context, env *job.Env, t *job.Task, scan *job.Scan, now time.Time, alone bool) error {
	f := freeing{env: env, task: t, bucket: scan.Bucket.ID, now: now, key: &keyFate{}}
	return scan.Noncurrent(ctx, func(page []ais.ListEntry, last bool) (string, error) {
		finished, err := f.page(ctx, page, last)
		if err != nil || !alone {
			return "", err
		}
		return finished, nil
	})
}

// page frees what it can, and returns the last finished key.
func (f *freeing) page(ctx context.Context, entries []ais.ListEntry, last bool) (finished string, _ error) {
	b, err := f.env.Bucket(f.bucket)
	if err != nil {
		return "", err
	}
	var versions, markers []unneeded
	advance := func(next *ais.ListEntry) {
		e := f.held
		f.held = next
		if e == nil {
			return
		}
		if !f.key.needs(b, e, f.now) {
			versions = append(versions, unneeded{ListEntry: e, key: f.key, noncurrent: true})
		}
		if next != nil && next.Name == e.Name {
			return
		}
		if f.key.marker != nil {
			markers = append(markers, unneeded{ListEntry: f.key.marker, key: f.key})
		}
		finished = e.Name
		f.key = &keyFate{}
	}
	for i := range entries {
		advance(&entries[i])
	}
	if last {
		advance(nil)
	}
	if err := f.delete(ctx, b, versions); err != nil {
		return "", err
	}
	return finished, f.delete(ctx, b, slices.DeleteFunc(markers, func(m unneeded) bool { return m.key.stuck }))
}

// needs judges the next older version of the key.
func (k *keyFate) needs(b *ais.Bucket, e *ais.ListEntry, now time.Time) bool {
	v := retain.Version{ID: e.Version, Marker: e.DeleteMarker, Next: k.newer}
	k.newer = &retain.Successor{ID: e.Version, ModifiedUnix: e.ModifiedUnix}
	if !retained(b, v, now) {
		return false
	}
	k.marker = nil
	if e.DeleteMarker {
		k.marker = e
	}
	return true
}

func retained(b *ais.Bucket, v retain.Version, now time.Time) bool {
	return v.Undoable(b, now) || len(v.Snapshots(b)) > 0
}

// delete deletes versions that were judged by the settings of b, and notes in their keys if any stays.
func (f *freeing) delete(ctx context.Context, b *ais.Bucket, all []unneeded) error {
	if !hasUndo(b) || rollsBack(f.env.State.View(), b.ID) {
		for _, u := range all {
			u.key.stuck = true
		}
		return nil
	}
	for batch := range slices.Chunk(all, ais.ListLimitMax) {
		requests := make([]*ais.DeleteRequest, len(batch))
		for i, u := range batch {
			requests[i] = &ais.DeleteRequest{Bucket: b, Name: u.Name, Version: &u.Version, Noncurrent: u.noncurrent, Freeing: true}
		}
		for i, o := range f.env.Objects.DeleteFor(ctx, f.task.Pass(), requests) {
			if o.Err != nil {
				batch[i].key.stuck = true
			}
			if err := account(f.task, batch[i].Name, batch[i].Size, o.Err); err != nil {
				return err
			}
		}
	}
	return nil
}
