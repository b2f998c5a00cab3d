package erasure

import (
	"context"
	"iter"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/target/pacing"
)

// Inspect reads the shards off a mountpath here, 0: off all, and verifies them, so many bytes a second at most (0: as fast as it goes). Damaged
// ones are noted for Tend; it gives how many there are. progress, if not nil, hears how many bytes were read since it was called last.
func (s *Sets) Inspect(ctx context.Context, at ais.MountpathID, bandwidth func() int64, progress func(bytes int64)) (damaged int, err error) {
	if err := s.awaitArranged(ctx); err != nil {
		return 0, err
	}
	read := paced(ctx, bandwidth, progress)
	for _, shelf := range *s.shelves.Load() {
		if at == 0 || shelf.Mountpath == at {
			n, err := s.verify(ctx, shelf, volumesIn(shelf.Folder), read)
			if damaged += n; err != nil {
				return damaged, err
			}
		}
	}
	return damaged, nil
}

func volumesIn(f *shard.Folder) iter.Seq[ais.VolumeID] {
	return func(yield func(ais.VolumeID) bool) {
		for listed := range f.From(0) {
			if !yield(listed.Volume) {
				return
			}
		}
	}
}

// InspectNext is Inspect for a small part of the shards of a mountpath: the one that has waited longest. It reports
// false, and reads nothing, once all were verified after since, in Unix milliseconds. The mountpath records the progress.
func (s *Sets) InspectNext(ctx context.Context, at ais.MountpathID, since int64, bandwidth func() int64, progress func(bytes int64)) (bool, error) {
	if err := s.awaitArranged(ctx); err != nil {
		return false, err
	}
	folder := s.Folder(at)
	if folder == nil {
		return false, nil
	}
	shards, done := folder.Uninspected(since)
	if done == nil {
		return false, nil
	}
	if _, err := s.verify(ctx, Shelf{Mountpath: at, Folder: folder}, slices.Values(shards), paced(ctx, bandwidth, progress)); err != nil {
		return false, err
	}
	if err := done(); err != nil { // it costs only repeated reads after a restart
		s.log.Warn("cannot record the inspection of shards", "mountpath", at, "err", err)
	}
	return true, nil
}

// Folder returns the shards of a mountpath, or nil if it is not in service.
func (s *Sets) Folder(at ais.MountpathID) *shard.Folder {
	all := *s.shelves.Load()
	if i := slices.IndexFunc(all, func(shelf Shelf) bool { return shelf.Mountpath == at }); i >= 0 {
		return all[i].Folder
	}
	return nil
}

// paced returns a function that reports bytes to progress, which may be nil, and waits as long as they may take.
func paced(ctx context.Context, bandwidth func() int64, progress func(bytes int64)) func(bytes int64) {
	allowance := pacing.NewAllowance(bandwidth)
	return func(bytes int64) {
		if progress != nil {
			progress(bytes)
		}
		allowance.Spend(bytes)
		_ = allowance.Wait(ctx) // ctx has ended
	}
}

func (s *Sets) verify(ctx context.Context, shelf Shelf, shards iter.Seq[ais.VolumeID], progress func(int64)) (damaged int, err error) {
	for v := range shards {
		err := shelf.Folder.Verify(disktime.With(ctx, disktime.Upkeep), v, progress)
		if ctx.Err() != nil {
			return damaged, endedBy(ctx)
		}
		if err != nil && shelf.Folder.Damaged(v) {
			s.log.Warn("a shard is damaged", "shard", v, "mountpath", shelf.Mountpath, "err", err)
			s.hurtSet(v)
			damaged++
		}
	}
	return damaged, nil
}
