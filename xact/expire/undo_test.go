package expire

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

// lockingStore deletes whatever it is asked to, except the oldest version of the key "locked".
type lockingStore struct {
	job.Objects
	deleted []string
}

func (s *lockingStore) DeleteFor(_ context.Context, _ job.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	outcomes := make([]ais.DeleteOutcome, len(requests))
	for i, r := range requests {
		name := fmt.Sprint(r.Name, ais.Stamp(*r.Version).Counter())
		if !r.Noncurrent {
			name += "(current)"
		}
		if r.Noncurrent && !r.Freeing {
			name += "(reported as a removal)"
		}
		if name == "locked1" {
			outcomes[i].Err = ais.Errorf(ais.Denied, "locked")
		} else {
			s.deleted = append(s.deleted, name)
		}
	}
	return outcomes
}

func undoRig(t *testing.T) (*jobtest.Rig, *ais.Bucket) {
	r := jobtest.New(t, 1)
	return r, r.Apply(control.BucketCreate{Bucket: (&ais.Bucket{Name: "docs"}).WithUndo(time.Minute, time.Unix(0, 0))}).Bucket
}

func takeSnapshot(r *jobtest.Rig, b *ais.Bucket) ais.Cut {
	frozen := r.Apply(control.BucketFreeze{ID: b.ID, Snapshot: "one"})
	return r.Apply(control.BucketThaw{ID: b.ID, Freeze: frozen.Index, Snapshot: "one"}).Bucket.Cut
}

func complete(r *jobtest.Rig, x *control.Xaction) {
	x = r.Apply(control.XactionUpdate{ID: x.ID, Revision: x.Revision, State: control.XactionRunning}).Xaction
	r.Apply(control.XactionUpdate{ID: x.ID, Revision: x.Revision, State: control.XactionCompleted})
}

func TestFreeingAtEveryPageSize(t *testing.T) {
	r, b := undoRig(t)
	cut := takeSnapshot(r, b)
	written := func(key string, second int64, marker bool) ais.ListEntry {
		stamp := ais.MakeStamp(0, 0, 1, uint64(second))
		if second > 0 {
			stamp = cut.Lift(stamp)
		}
		return ais.ListEntry{Name: key, Version: ais.VersionID(stamp), ModifiedUnix: 1000 * second, DeleteMarker: marker}
	}
	entries := []ais.ListEntry{
		written("gone", 3, true), written("gone", 2, false), written("gone", 1, false),
		written("locked", 3, true), written("locked", 2, false), written("locked", 1, false),
		written("pinned", 2, true), written("pinned", 1, false), written("pinned", 0, false),
		written("recent", 41, true), written("recent", 40, false), written("recent", 1, false),
		written("sole", 1, false),
	}
	freed := func(size int, task *job.Task) string {
		store := &lockingStore{}
		r.Env.Objects = store
		f := freeing{env: r.Env, task: task, bucket: b.ID, now: time.Unix(100, 0), key: &keyFate{}}
		for i := 0; i < len(entries); i += size {
			if _, err := f.page(t.Context(), entries[i:min(i+size, len(entries))], i+size >= len(entries)); err != nil {
				t.Fatal(err)
			}
		}
		slices.Sort(store.deleted)
		return fmt.Sprint(store.deleted)
	}
	for size := 1; size <= len(entries); size++ {
		if got, want := freed(size, taskAtHome()), "[gone1 gone2 gone3(current) locked2 pinned1 recent1]"; got != want {
			t.Errorf("pages of %d: freed %s, want %s", size, got, want)
		}
	}
	x := r.Apply(control.XactionCreate{Xaction: control.Xaction{ID: "back", Kind: control.RollbackKind, Scope: control.XactionScope{Bucket: b.ID}}}).Xaction
	if got := freed(2, taskAtHome()); got != "[]" {
		t.Errorf("freed %s during a rollback", got)
	}
	complete(r, x)
	r.Apply(control.BucketUpdate{Bucket: b.WithUndo(0, time.Unix(100, 0))})
	if got := freed(2, taskAtHome()); got != "[]" {
		t.Errorf("freed %s after undo was turned off", got)
	}
}

func TestPacerRestsWhileNothingChanges(t *testing.T) {
	r, _ := undoRig(t)
	now := time.Unix(1e6, 0)
	var usage ais.Usage
	p := pacer{env: r.Env}
	p.NewID = func() string { return fmt.Sprint("j", now.Unix()) }
	p.Usage = func(context.Context, []*ais.Bucket) ([]ais.BucketUsage, error) {
		return []ais.BucketUsage{{Usage: usage}}, nil
	}
	for _, c := range []struct{ versions, jobs int64 }{{1, 0}, {2, 5}, {2, 0}, {3, 5}} {
		usage = ais.Usage{Objects: 1, Versions: c.versions}
		var jobs int64
		for end := now.Add(time.Hour); now.Before(end); now = now.Add(watchEvery) {
			if err := p.step(t.Context(), now); err != nil {
				t.Fatal(err)
			}
			if x, ok := r.Env.State.View().Xaction(p.started); ok {
				complete(r, x)
				jobs++
			}
		}
		if jobs != c.jobs {
			t.Errorf("an hour with %d versions of a key: got %d jobs, want %d", c.versions, jobs, c.jobs)
		}
	}
}

func TestRemovingASnapshotMakesAPassDue(t *testing.T) {
	r, b := undoRig(t)
	now := time.Unix(1e6, 0)
	parameters := due(r.Env.State.View(), now)[0].Parameters
	parameters[job.ParameterAutomatic] = "true"
	complete(r, r.Apply(control.XactionCreate{Xaction: control.Xaction{ID: "daily", Kind: Name, Parameters: parameters}}).Xaction)
	takeSnapshot(r, b)
	if len(due(r.Env.State.View(), now)) != 0 {
		t.Error("taking a snapshot has made a pass due")
	}
	r.Apply(control.BucketUnsnapshot{ID: b.ID, Snapshot: "one"})
	if len(due(r.Env.State.View(), now)) != 1 {
		t.Error("no pass is due")
	}
}
