package inspect

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// fakeDisk has three parts of shards that are due.
type fakeDisk struct {
	volumesErr error
	hurtAfter  int // if not 0, a volume is found damaged after so many parts
	read       int // parts
}

func (*fakeDisk) Measure(ais.MountpathID) {}

func (*fakeDisk) UninspectedBytes(ais.MountpathID, int64) int64 { return 300 }

func (d *fakeDisk) Inspections() []job.Inspection {
	disk := job.Inspection{Mountpath: 1, Oldest: time.Now().Add(-period).UnixMilli()}
	if d.hurtAfter != 0 && d.read >= d.hurtAfter {
		disk.Hurt = 1
	}
	return []job.Inspection{disk}
}

func (d *fakeDisk) Inspect(context.Context, job.InspectRequest, job.InspectProgress) error {
	return d.volumesErr
}

func (d *fakeDisk) InspectNext(_ context.Context, _ ais.MountpathID, _ int64, _ func() int64, progress func(int64)) (bool, error) {
	if d.read == 3 {
		return false, nil
	}
	d.read++
	progress(100)
	return true, nil
}

func TestAnAutomaticPassCoversShards(t *testing.T) {
	for what, test := range map[string]struct {
		disk fakeDisk
		want int64
	}{
		"an intact disk":       {fakeDisk{}, 300},
		"the volumes fail":     {fakeDisk{volumesErr: errors.New("broken")}, 300},
		"a repair has to wait": {fakeDisk{hurtAfter: 1}, 100},
	} {
		run := job.NewRun(&control.Xaction{ID: "x", Kind: Name, Parameters: map[string]string{job.ParameterAutomatic: "true"}})
		env := &job.Env{State: control.NewMemory(control.NewView())}
		err := Needs{&test.disk, &test.disk}.work(run.Start(t.Context()), env, run.Task)
		if got := run.Report().Progress.Bytes; got != test.want || !errors.Is(err, test.disk.volumesErr) {
			t.Errorf("%s: got %d bytes and %v, want %d and %v", what, got, err, test.want, test.disk.volumesErr)
		}
		if total := run.Report().Progress.BytesTotal; total != 300 {
			t.Errorf("%s: got a total of %d bytes, want that of all shards", what, total)
		}
	}
}
