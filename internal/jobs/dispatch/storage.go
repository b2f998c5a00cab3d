package dispatch

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/coded"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target"
	"github.com/ais/ais/xact/job"
)

// storage implements job.Home, job.Volumes and job.Recoder on this node's target.
type storage struct {
	target func() (*target.Target, error)
	sets   *coded.Sets
}

func (s storage) List(ctx context.Context, m ais.MapVersion, r *ais.ListRequest) (*ais.ListPage, error) {
	t, err := s.target()
	if err != nil {
		return nil, err
	}
	return t.List(ctx, 0, &replica.ListHomed{Map: m, Request: *r})
}

func (s storage) ListUploads(ctx context.Context, m ais.MapVersion, r *ais.UploadListRequest) (*ais.UploadPage, error) {
	t, err := s.target()
	if err != nil {
		return nil, err
	}
	return t.ListUploads(ctx, 0, &replica.ListHomed{Map: m, Uploads: r})
}

func freeSpace(t *target.Target) map[ais.MountpathID]int64 {
	free := map[ais.MountpathID]int64{}
	for _, s := range t.Status() {
		if s.Err == nil {
			free[s.Path.ID] = s.Stats.Free
		}
	}
	return free
}

func (s storage) Garbage() (all []job.Garbage) {
	t, err := s.target()
	if err != nil {
		return nil
	}
	var free map[ais.MountpathID]int64
	for disk, volumes := range t.Garbage() {
		for _, v := range volumes {
			if free == nil {
				free = freeSpace(t)
			}
			all = append(all, job.Garbage{Mountpath: disk, Volume: v.Volume, Dead: v.Dead, Live: v.Live, Free: free[disk], Reason: v.Reason})
		}
	}
	return all
}

func (s storage) Vacuum(ctx context.Context, at ais.MountpathID, id ais.VolumeID, walked func(bytes int64)) error {
	t, err := s.target()
	if err != nil {
		return err
	}
	return t.Vacuum(ctx, at, id, walked)
}

// InspectionOf returns the inspection state of a disk as jobs see it: its volumes and its shards together.
func InspectionOf(s *target.InspectionStatus, sets *coded.Sets) job.Inspection {
	disk := job.Inspection{Mountpath: s.Mountpath, Bytes: s.Bytes, Oldest: s.Oldest, Hurt: s.Hurt, HurtSince: s.HurtSince}
	if f := sets.Folder(s.Mountpath); f != nil {
		oldest, bytes := f.Inspection()
		if disk.Bytes += bytes; oldest != 0 && (disk.Oldest == 0 || oldest < disk.Oldest) {
			disk.Oldest = oldest
		}
	}
	return disk
}

func (s storage) Inspections() (all []job.Inspection) {
	if t, err := s.target(); err == nil {
		for _, disk := range t.Inspections(0) {
			all = append(all, InspectionOf(&disk, s.sets))
		}
	}
	return all
}

func (s storage) Inspect(ctx context.Context, r job.InspectRequest, p job.InspectProgress) error {
	t, err := s.target()
	if err != nil {
		return err
	}
	return t.Inspect(ctx, target.InspectRequest(r), inspectProgress{p})
}

type inspectProgress struct{ job.InspectProgress }

func (p inspectProgress) Lose(o target.LostObject) { p.InspectProgress.Lose(o.Bucket, o.Name) }

func (s storage) Packable(bucket ais.BucketID, idle time.Duration) (volumes int, bytes int64) {
	t, err := s.target()
	if err != nil {
		return 0, 0
	}
	return t.Packable(bucket, idle)
}

func (s storage) Pack(ctx context.Context, r job.PackRequest) (job.PackPlan, error) {
	t, err := s.target()
	if err != nil {
		return job.PackPlan{}, err
	}
	plan, err := t.Pack(ctx, target.PackRequest(r))
	if err != nil {
		return job.PackPlan{}, err
	}
	return job.PackPlan(*plan), nil
}

func (s storage) CommitPack(ctx context.Context, set ais.SetID) error {
	t, err := s.target()
	if err != nil {
		return err
	}
	data, parity, _ := set.Shape()
	if err := s.sets.Confirm(ctx, set, data+parity); err != nil {
		t.DropPack(set)
		s.sets.Released(set.Volume(0))
		return err
	}
	return t.CommitPack(ctx, set)
}

func (s storage) Rewrite(ctx context.Context, b *ais.Bucket, slots *ais.SlotSet) (job.Rewritten, error) {
	t, err := s.target()
	if err != nil {
		return job.Rewritten{}, err
	}
	done, err := t.Rewrite(ctx, b, slots)
	return job.Rewritten(*done), err
}

func (s storage) Unpack(ctx context.Context, bucket ais.BucketID, policy ais.Policy) (bytes int64, found bool, err error) {
	t, err := s.target()
	if err != nil {
		return 0, false, err
	}
	return t.Unpack(ctx, bucket, policy)
}

// sets implements job.Sets.
type sets struct{ *coded.Sets }

func (s sets) Encode(ctx context.Context, set ais.SetID, home ais.NodeID, size int64, progress func(bytes int64)) error {
	return s.Sets.Encode(ctx, coded.Plan{Set: set, Home: home, Size: size}, progress)
}

func (s sets) Measure(at ais.MountpathID) {
	if f := s.Folder(at); f != nil {
		f.Measure()
	}
}
