package pack

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

// home has one set's worth of records, which it plans as large as it may.
type home struct {
	left, planned int64
	encode        func(bytes int64) error
	stored        bool
	commits       int
	planning      time.Duration // of the first plan
}

func (*home) NewSet(data, parity int) ais.SetID { return ais.MakeSetID(1, data, parity) }

func (h *home) Pack(ctx context.Context, r job.PackRequest) (job.PackPlan, error) {
	if h.commits == 0 && h.planning > 0 {
		_ = flow.Sleep(ctx, h.planning)
	}
	h.planned = min(h.left, r.Size)
	return job.PackPlan{Size: h.planned / 2, Records: 1, Bytes: h.planned}, nil
}

func (h *home) Encode(context.Context, ais.SetID, ais.NodeID, int64, func(int64)) error {
	err := h.encode(h.planned)
	h.stored = err == nil
	return err
}

func (h *home) CommitPack(context.Context, ais.SetID) error {
	if h.commits++; !h.stored {
		return ais.Errorf(ais.Unavailable, "shards are missing")
	}
	h.left -= h.planned
	return nil
}

// run encodes a bucket of ec=2+1 on a single target.
func (h *home) run(t *testing.T, disks ...ais.MountpathID) job.Report {
	r := jobtest.New(t, 1)
	b := r.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "coded", Policy: "ec=2+1"}}).Bucket
	c := Coder{Sets: h, Home: h, Disks: func(context.Context, ais.NodeID) ([]ais.MountpathID, error) { return disks, nil }}
	return r.Run(job.Kind{Work: Pass{Coder: c, Bucket: b.ID}.Run, Routes: c.Routes}, jobtest.On(b.ID), "")
}

func TestASetThatDoesNotFitIsHalved(t *testing.T) {
	var tried []int64
	h := &home{left: 8 * setLeast, encode: func(bytes int64) error {
		if tried = append(tried, bytes/setLeast); len(tried) <= 2 {
			return ais.Errorf(ais.Exhausted, "disk full")
		}
		return nil
	}}
	got := h.run(t, 1, 2, 3)
	if want := []int64{8, 4, 2, 4, 2}; got.Stage != job.Done || got.Progress.Bytes != 8*setLeast || !slices.Equal(tried, want) {
		t.Errorf("got %+v after sets of %v, want all bytes in sets of %v", got, tried, want)
	}
	if h.commits != len(tried) {
		t.Errorf("got %d commits for %d plans: the others keep their volumes from vacuum", h.commits, len(tried))
	}
}

func TestALongPlanKeepsTheJobAlive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &home{left: setLeast, planning: 10 * time.Minute, encode: func(int64) error { return nil }}
		if got := h.run(t, 1, 2, 3); got.Stage != job.Done || got.Pulse < 60 {
			t.Errorf("got %+v, want a pulse at least every 10 s", got)
		}
	})
}

func TestAFailedEncodingIsNotCommitted(t *testing.T) {
	h := &home{left: setLeast, encode: func(int64) error { return ais.Errorf(ais.Unavailable, "a holder is away") }}
	if got := h.run(t, 1, 2, 3); got.Stage != job.Broken || h.commits != 0 {
		t.Errorf("got %+v after %d commits, want a failure and none", got, h.commits)
	}
}

func TestEachShardNeedsItsOwnDisk(t *testing.T) {
	h := &home{left: setLeast}
	if got := h.run(t, 1, 2); got.Stage != job.Hopeless || h.planned != 0 {
		t.Errorf("got %+v with %d bytes planned, want a refusal", got, h.planned)
	}
}
