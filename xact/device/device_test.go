package device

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

type chunks struct {
	offsets []int64
	failAt  int64 // if not 0, the offset that cannot be copied
	trimmed [][]string
	writes  int // how often the bucket is found not to be empty
}

func (c *chunks) Copy(_ context.Context, _ *control.Device, offset, _ int64) (int, error) {
	if c.failAt != 0 && offset == c.failAt {
		return 0, ais.Errorf(ais.Unavailable, "no replica")
	}
	c.offsets = append(c.offsets, offset)
	return 1, nil
}

func (c *chunks) Trim(_ context.Context, _ *control.Device, keys []string) error {
	c.trimmed = append(c.trimmed, keys)
	return nil
}

func (c *chunks) Empty(context.Context, *ais.Bucket) (bool, error) {
	c.writes--
	return c.writes < 0, nil
}

func create(r *jobtest.Rig, name string, source *control.CloneSource) ais.BucketID {
	r.Apply(control.DeviceCreate{Name: name, Serial: "0123456789abcdef", Size: 3 * copyStep, ChunkSize: 4096, Copies: 1, Source: source})
	all := r.Env.State.View().Devices()
	return all[slices.IndexFunc(all, func(d *control.Device) bool { return d.Name == name })].ID
}

// withSnapshot returns a device with a snapshot "s", and chunks that are overwritten, untouched and discarded since.
func withSnapshot(t *testing.T) (*jobtest.Rig, ais.BucketID) {
	r := jobtest.New(t, 1)
	id := create(r, "vm", nil)
	r.Apply(control.SnapshotCreate{ID: id, Name: "s"})
	r.Env.Objects = &jobtest.Listing{Entries: []ais.ListEntry{{Name: "0", Size: 1, Latest: true}, {Name: "0", Size: 1}, {Name: "1", Size: 1, Latest: true}, {Name: "2", Latest: true}}}
	return r, id
}

func isDue(r *jobtest.Rig, k job.Kind) bool { return len(k.Due(r.Env.State.View(), time.Now())) > 0 }

func TestACloneResumesAndEndsOnlyWhenComplete(t *testing.T) {
	r, id := withSnapshot(t)
	c := &chunks{failAt: 2 * copyStep}
	k, x := NewClone(Needs{c}), jobtest.On(create(r, "clone", &control.CloneSource{Device: id}))
	first := r.Run(k, x, "")
	if first.Stage != job.Broken || !isDue(r, k) {
		t.Fatalf("got %+v, want a failed run and an unfinished clone", first)
	}
	c.failAt = 0
	if got := r.Run(k, x, first.At); got.Stage != job.Done || isDue(r, k) || !slices.Equal(c.offsets, []int64{0, copyStep, 2 * copyStep}) {
		t.Errorf("got %+v after copying %v, want each range copied once and the clone finished", got, c.offsets)
	}
}

func TestTrimIgnoresTheCheckpointOfAnEarlierRemoval(t *testing.T) {
	r, id := withSnapshot(t)
	r.Apply(control.SnapshotDelete{ID: id, Name: "s"})
	c := &chunks{}
	k := NewTrim(Needs{c})
	if got := r.Run(k, jobtest.On(id), "1 1"); got.Stage != job.Done || isDue(r, k) || fmt.Sprint(c.trimmed) != "[[0 2]]" {
		t.Errorf("got %+v after trimming %v, want chunks 0 and 2 trimmed", got, c.trimmed)
	}
}

func TestRemoveRepeatsUntilTheBucketIsEmpty(t *testing.T) {
	r, id := withSnapshot(t)
	r.Apply(control.DeviceStep{ID: id, Step: control.StepRemove})
	c := &chunks{writes: 1}
	got := r.Run(NewRemove(Needs{c}), jobtest.On(id), "")
	if left := r.Env.State.View().Devices(); got.Stage != job.Done || len(left) != 0 || fmt.Sprint(c.trimmed) != "[[0 1 2] [0 1 2]]" {
		t.Errorf("got %+v and %d devices after trimming %v, want two full passes and no device", got, len(left), c.trimmed)
	}
}
