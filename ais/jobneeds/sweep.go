package jobneeds

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/vacuum"
)

// sweep implements vacuum.Sweep.
type sweep struct {
	volume.Sweep
	disk  ais.MountpathID
	state job.State
	disks target.Disks
}

// erasingSweep leaves no deleted byte.
type erasingSweep struct{ sweep }

// Finish also erases the withheld objects, because any of them may have been deleted.
func (w erasingSweep) Finish(ctx context.Context) error {
	if err := w.disks.EraseWithheld(ctx, w.disk); err != nil {
		return err
	}
	return w.sweep.Finish(ctx)
}

func (s Target) Sweeps(state job.State, erasing bool) map[ais.MountpathID]vacuum.Sweep {
	all := map[ais.MountpathID]vacuum.Sweep{}
	for _, w := range s.sweeps(state) {
		all[w.disk] = w
		if erasing {
			w.Sweep = w.Erasing()
			all[w.disk] = erasingSweep{w}
		}
	}
	return all
}

func (s Target) sweeps(state job.State) (all []sweep) {
	t, err := s.Open()
	if err != nil {
		return nil
	}
	for _, disk := range t.Disks().BriefStatus() {
		if w, err := t.Sweep(disk.Path.ID); err == nil {
			all = append(all, sweep{w, disk.Path.ID, state, t.Disks()})
		}
	}
	return all
}

// removedEvery is how often a target looks for objects of removed buckets.
const removedEvery = time.Minute

// DropRemovedBuckets frees what this target holds of buckets that were removed while it was away, until ctx ends.
func (f Fleet) DropRemovedBuckets(ctx context.Context) error {
	for flow.Sleep(ctx, removedEvery) == nil {
		for _, w := range f.Target.sweeps(f.State) {
			if err := w.dropRemoved(ctx); err != nil && ctx.Err() == nil {
				f.Env.Log.Warn("cannot drop the objects of removed buckets", "mountpath", w.disk, "err", err)
			}
		}
	}
	return nil
}

func (w sweep) dropRemoved(ctx context.Context) error {
	return w.DropBuckets(ctx, w.state.View().Removed)
}

func (w sweep) Garbage(ctx context.Context, alive func()) (all []job.Garbage, err error) {
	if err := w.dropRemoved(ctx); err != nil {
		return nil, err
	}
	volumes, err := w.Sweep.Garbage(ctx, alive)
	for _, v := range volumes {
		all = append(all, job.Garbage{Mountpath: w.disk, Volume: v.Volume, Dead: v.Dead, Live: v.Live, Reason: v.Reason})
	}
	return all, err
}
