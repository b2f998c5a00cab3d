package jobneeds

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target"
	"github.com/ais/ais/target/erasure"
	"github.com/ais/ais/target/packing"
	"github.com/ais/ais/target/replica"
	"github.com/ais/ais/xact/cached"
	"github.com/ais/ais/xact/job"
)

// Target is this node's target as jobs see it. It implements job.Home and the Target of xact.Parts.
type Target struct {
	Open func() (*target.Target, error) // fails until the disks are open, and on a node without any
	Sets *erasure.Sets
}

func (s Target) List(ctx context.Context, m ais.MapVersion, r *ais.ListRequest) (*ais.ListPage, error) {
	t, err := s.Open()
	if err != nil {
		return nil, err
	}
	return t.List(ctx, 0, &replica.ListHomed{Map: m, Request: *r})
}

func (s Target) ListUploads(ctx context.Context, m ais.MapVersion, r *ais.UploadListRequest) (*ais.UploadPage, error) {
	t, err := s.Open()
	if err != nil {
		return nil, err
	}
	return t.ListUploads(ctx, 0, &replica.ListHomed{Map: m, Uploads: r})
}

// Free returns the free bytes of the disks in service.
func (s Target) Free() map[ais.MountpathID]int64 {
	t, err := s.Open()
	if err != nil {
		return nil
	}
	free := map[ais.MountpathID]int64{}
	for _, disk := range t.Disks().BriefStatus() {
		if disk.Err == nil {
			free[disk.Path.ID] = disk.Stats.Free
		}
	}
	return free
}

// Space implements cached.Disks.
func (s Target) Space() (disks []cached.Space) {
	if t, err := s.Open(); err == nil {
		serving := slices.DeleteFunc(t.Disks().BriefStatus(), func(disk target.MountStatus) bool { return disk.Err != nil })
		isMain := func(disk target.MountStatus) bool { return disk.Path.Pool() == mountpath.Main }
		for _, disk := range serving {
			x := &disk.Stats
			if isMain(disk) || !slices.ContainsFunc(serving, isMain) { // it holds slots
				disks = append(disks, cached.Space{Total: x.Total, Free: x.Free, Reserve: x.Reserve, Live: x.Live + x.PackedBytes, Dead: x.Dead})
			}
		}
	}
	return disks
}

func (s Target) Garbage() (all []job.Garbage) {
	t, err := s.Open()
	if err != nil {
		return nil
	}
	var free map[ais.MountpathID]int64
	for disk, volumes := range t.Garbage() {
		for _, v := range volumes {
			if free == nil {
				free = s.Free()
			}
			all = append(all, job.Garbage{Mountpath: disk, Volume: v.Volume, Dead: v.Dead, Live: v.Live, Free: free[disk], Reason: v.Reason})
		}
	}
	return all
}

func (s Target) Vacuum(ctx context.Context, at ais.MountpathID, id ais.VolumeID, walked func(bytes int64)) error {
	t, err := s.Open()
	if err != nil {
		return err
	}
	return t.Vacuum(ctx, at, id, walked)
}

// InspectionOf returns the inspection state of a disk as jobs see it: its volumes and its shards together.
func InspectionOf(s *target.InspectionStatus, sets *erasure.Sets) job.Inspection {
	disk := job.Inspection{Mountpath: s.Mountpath, Bytes: s.Bytes, Oldest: s.Oldest, Hurt: s.Hurt, HurtSince: s.HurtSince}
	if f := sets.Folder(s.Mountpath); f != nil {
		oldest, bytes := f.Inspection()
		if disk.Bytes += bytes; oldest != 0 && (disk.Oldest == 0 || oldest < disk.Oldest) {
			disk.Oldest = oldest
		}
	}
	return disk
}

func (s Target) Inspections() (all []job.Inspection) {
	if t, err := s.Open(); err == nil {
		for _, disk := range t.Inspections(0) {
			all = append(all, InspectionOf(&disk, s.Sets))
		}
	}
	return all
}

func (s Target) Inspect(ctx context.Context, r job.InspectRequest, p job.InspectProgress) error {
	t, err := s.Open()
	if err != nil {
		return err
	}
	return t.Inspect(ctx, target.InspectRequest(r), inspectProgress{p})
}

type inspectProgress struct{ job.InspectProgress }

func (p inspectProgress) Lose(o target.LostObject) { p.InspectProgress.Lose(o.Bucket, o.Name) }

func (s Target) Packable(bucket ais.BucketID, idle time.Duration) (volumes int, bytes int64) {
	t, err := s.Open()
	if err != nil {
		return 0, 0
	}
	return t.Packer().Packable(bucket, idle)
}

// LongestIdle implements ec.Needs.LongestIdle.
func (s Target) LongestIdle(bucket ais.BucketID, idle time.Duration) time.Duration {
	t, err := s.Open()
	if err != nil {
		return 0
	}
	return t.Packer().LongestIdle(bucket, idle)
}

func (s Target) Pack(ctx context.Context, r job.PackRequest) (job.PackPlan, error) {
	t, err := s.Open()
	if err != nil {
		return job.PackPlan{}, err
	}
	plan, err := t.Packer().Plan(ctx, packing.Request(r))
	if err != nil {
		return job.PackPlan{}, err
	}
	return job.PackPlan(*plan), nil
}

func (s Target) CommitPack(ctx context.Context, set ais.SetID) error {
	t, err := s.Open()
	if err != nil {
		return err
	}
	data, parity, _ := set.Shape()
	if err := s.Sets.Confirm(ctx, set, data+parity); err != nil {
		t.Packer().Drop(set)
		s.Sets.Released(set.Volume(0))
		return err
	}
	return t.Packer().Commit(ctx, set)
}

func (s Target) Rewrite(ctx context.Context, b *ais.Bucket, slots *ais.SlotSet) (job.Rewritten, error) {
	t, err := s.Open()
	if err != nil {
		return job.Rewritten{}, err
	}
	done, err := t.Rewrite(ctx, b, slots)
	return job.Rewritten(*done), err
}

func (s Target) Unpack(ctx context.Context, bucket ais.BucketID, policy ais.Policy) (bytes int64, found bool, err error) {
	t, err := s.Open()
	if err != nil {
		return 0, false, err
	}
	return t.Unpack(ctx, bucket, policy)
}

// Coded returns the bytes of a bucket that the stores point to in coded sets, under one set id for each code.
func (s Target) Coded(bucket ais.BucketID) (map[ais.SetID]int64, error) {
	t, err := s.Open()
	if err != nil {
		return nil, err
	}
	live := map[ais.SetID]int64{}
	for _, store := range t.Stores() {
		for _, total := range store.CodedTotals() {
			if total.Bucket == bucket {
				live[ais.MakeSetID(0, total.Data, total.Parity)] += total.Live
			}
		}
	}
	return live, nil
}

func (s Target) Disks(ctx context.Context) (disks []job.Disk, err error) {
	t, err := s.Open()
	if err != nil {
		return nil, err
	}
	stores, err := t.Audit(ctx, false)
	for _, d := range stores {
		disks = append(disks, job.Disk{ID: d.Mountpath, Dir: d.Dir, Records: d.Records, Bytes: d.Live, Error: d.Error})
	}
	return disks, err
}

func (s Target) Check(ctx context.Context, at ais.MountpathID, progress func(records, bytes int64)) (job.Checked, error) {
	t, err := s.Open()
	if err != nil {
		return job.Checked{}, err
	}
	found, err := t.CheckMountpath(ctx, at, progress)
	if err != nil {
		return job.Checked{}, err
	}
	return job.Checked{Volumes: found.Volumes, Records: found.Records, Bytes: found.Bytes, Findings: found.Findings}, nil
}

func (s Target) HoldsArchived(b *ais.Bucket, state ais.ArchiveState) bool {
	t, err := s.Open()
	return err == nil && t.HoldsArchived(b, state)
}

// Sets implements the Sets of xact.Parts.
type Sets struct{ *erasure.Sets }

func (s Sets) Encode(ctx context.Context, set ais.SetID, home ais.NodeID, size int64, progress func(bytes int64)) error {
	return s.Sets.Encode(ctx, erasure.Plan{Set: set, Home: home, Size: size}, progress)
}

func (s Sets) UninspectedBytes(at ais.MountpathID, since int64) int64 {
	if f := s.Folder(at); f != nil {
		return f.UninspectedBytes(since)
	}
	return 0
}

func (s Sets) Measure(at ais.MountpathID) {
	if f := s.Folder(at); f != nil {
		f.Measure()
	}
}
