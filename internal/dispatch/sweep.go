package dispatch

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/target"
	"github.com/ais/ais/volume"
	"github.com/ais/ais/xact/job"
)

// sweep implements job.Sweep.
type sweep struct {
	volume.Sweep
	disk ais.MountpathID
}

var _ job.Sweeper = storage{}

func (s storage) Sweeps() map[ais.MountpathID]job.Sweep {
	all := map[ais.MountpathID]job.Sweep{}
	if t, err := s.target(); err == nil {
		for _, disk := range t.Status() {
			if w, err := target.SweepOf(t, disk.Path.ID); err == nil {
				all[disk.Path.ID] = sweep{w, disk.Path.ID}
			}
		}
	}
	return all
}

func (w sweep) Garbage(ctx context.Context, alive func()) (all []job.Garbage, err error) {
	volumes, err := w.Sweep.Garbage(ctx, alive)
	for _, v := range volumes {
		all = append(all, job.Garbage{Mountpath: w.disk, Volume: v.Volume, Dead: v.Dead, Live: v.Live, Reason: v.Reason})
	}
	return all, err
}
