//go:build linux

package firststart

import (
	"cmp"
	"io/fs"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/minio/driveimport"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
)

// nodeBytes is what an empty node takes, with its control log and its ballast.
const nodeBytes = 48 << 20

// recompressor is driveimport.FitsRecompressed for the drive of a takeover.
type recompressor func(limit int64) (fits bool, _ error)

// checkSpace refuses a drive for whose copy the node's filesystem has no room. A move needs room for the largest key, and
// for all by which the objects grow.
func (s *Server) checkSpace(survey *miniodrive.Survey, move bool, recompress recompressor) error {
	if s.hasOtherDisks() { // the import checks those once the node runs
		return nil
	}
	room, err := s.room()
	if err != nil {
		return err
	}
	var all, largest, padding, saved int64
	for _, b := range survey.Buckets {
		all += driveimport.Footprint(miniodrive.Size{Entries: b.Versions + b.Markers, Bytes: b.Bytes})
		largest = max(largest, driveimport.Footprint(b.LargestKey))
		padding += driveimport.Padding(b)
		saved += max(b.Saved, 0)
	}
	spare := room - max(nodeBytes-allocated(s.Config.Dir), 0)
	available := room + allocated(s.Config.Dir) - nodeBytes
	const advice = "MinIO's files are unchanged.\nFree some space, or run 'ais server' on another disk and then 'ais import --drive %[1]s'"
	switch {
	case all <= available, move && largest+padding+saved <= spare:
		return nil
	case !move:
		return ais.Errorf(ais.Exhausted, "the copy of MinIO's drive %s needs %d MiB, and its filesystem has %d MiB free beside the reserve. "+advice+
			".\nOr set AIS_TAKEOVER=move, which deletes each object from the drive once it is copied: you then cannot go back to MinIO", s.Dir, (all+nodeBytes)>>20+1, room>>20)
	case largest+padding > spare:
		return ais.Errorf(ais.Exhausted, "moving MinIO's drive %s needs %d MiB for its largest key and for padding, and its filesystem has %d MiB free beside the reserve. "+advice,
			s.Dir, (largest+padding+nodeBytes)>>20+1, room>>20)
	case !s.compresses():
		return ais.Errorf(ais.Exhausted, "the objects on MinIO's drive %s grow by %d MiB without compression, and its filesystem has %d MiB free beside the reserve. "+advice+
			".\nOr set MINIO_COMPRESSION_ENABLE=on", s.Dir, (saved+padding)>>20+1, room>>20)
	}
	s.Around.Log.Info("compressing MinIO's objects on trial, to find out whether the move fits", "dir", s.Dir)
	fits, err := recompress(spare - largest - padding)
	if err != nil || fits {
		return err
	}
	return ais.Errorf(ais.Exhausted, "ais compresses the objects on MinIO's drive %s less than MinIO does, so the move needs up to %d MiB, and its filesystem has %d MiB free beside the reserve. "+advice,
		s.Dir, (largest+padding+saved+nodeBytes)>>20+1, room>>20)
}

// compresses reports whether the buckets of the takeover get compression.
func (s *Server) compresses() bool {
	plan := s.Around.Plan
	return cmp.Or(plan.Settings[control.BucketCompression], plan.Defaults[control.BucketCompression]) == ais.CompressionZstd
}

// hasOtherDisks reports whether a mountpath is outside the node's directory.
func (s *Server) hasOtherDisks() bool {
	return slices.ContainsFunc(s.Config.Mountpaths, func(path string) bool { return !strings.HasPrefix(path, s.Config.Dir+"/") })
}

// room returns the least space that clients could still fill on one of the node's filesystems.
func (s *Server) room() (int64, error) {
	dirs := []string{s.Config.Dir}
	if s.hasOtherDisks() {
		dirs = s.Config.Mountpaths
	}
	config := volume.DefaultConfig()
	least := int64(math.MaxInt64)
	for _, dir := range dirs {
		usage, err := disk.OS().Usage(dir)
		if err != nil {
			return 0, err
		}
		least = min(least, max(usage.Free-config.Reserve(usage.Total, 0), 0))
	}
	return least, nil
}

func (s *Server) warnCramped(key string, needed, room int64) {
	s.Around.Log.Warn("the next key may not fit; if the move does not advance, free some space", "key", key, "needs_bytes", needed, "free_bytes", room)
}

// allocated returns the space that an earlier start has already filled.
func allocated(dir string) (bytes int64) {
	_ = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error { // what cannot be read counts as nothing
		if err != nil {
			return nil
		}
		if info, err := e.Info(); err == nil {
			bytes += info.Sys().(*syscall.Stat_t).Blocks * 512
		}
		return nil
	})
	return bytes
}
