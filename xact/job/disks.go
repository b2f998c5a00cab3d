package job

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/ais/ais"
)

// diskRecheck is how often EachDisk looks for further disks while some are busy.
const diskRecheck = 2 * time.Second

// EachDisk calls do for the disks that due returns, all at once, and returns when none is busy. In an automatic
// job it asks due again while disks are busy, so a slow disk delays no other. A disk that has failed is not started again.
func EachDisk(ctx context.Context, t *Task, due func() []ais.MountpathID, do func(ais.MountpathID) error) error {
	type result struct {
		disk ais.MountpathID
		err  error
	}
	var (
		busy    = map[ais.MountpathID]bool{}
		failed  []ais.MountpathID
		errs    []error
		results = make(chan result)
	)
	start := func() {
		for _, disk := range due() {
			if only := t.Job.Scope.Mountpath; only != 0 && only != disk || busy[disk] || slices.Contains(failed, disk) {
				continue
			}
			busy[disk] = true
			go func() { results <- result{disk, do(disk)} }()
		}
	}
	tick := time.NewTicker(diskRecheck)
	defer tick.Stop()
	for start(); len(busy) > 0; {
		select {
		case r := <-results:
			if delete(busy, r.disk); r.err != nil {
				failed, errs = append(failed, r.disk), append(errs, r.err)
			}
		case <-tick.C:
			if ctx.Err() == nil && Automatic(t.Job) {
				start()
			}
		}
	}
	return errors.Join(errs...)
}
