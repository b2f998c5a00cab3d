package dispatch

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/target"
	"github.com/ais/ais/xact/job"
)

// checker implements job.Checker on this node's target.
type checker struct {
	target func() (*target.Target, error)
}

func (c checker) Disks(ctx context.Context) (disks []job.Disk, err error) {
	t, err := c.target()
	if err != nil {
		return nil, err
	}
	stores, err := t.Audit(ctx, false)
	for _, s := range stores {
		disks = append(disks, job.Disk{ID: s.Mountpath, Dir: s.Dir, Records: s.Records, Bytes: s.Live, Error: s.Error})
	}
	return disks, err
}

func (c checker) Check(ctx context.Context, at ais.MountpathID, progress func(records, bytes int64)) (job.Checked, error) {
	t, err := c.target()
	if err != nil {
		return job.Checked{}, err
	}
	found, err := t.CheckMountpath(ctx, at, progress)
	if err != nil {
		return job.Checked{}, err
	}
	return job.Checked{Volumes: found.Volumes, Records: found.Records, Bytes: found.Bytes, Findings: found.Findings}, nil
}
