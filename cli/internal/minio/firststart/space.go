//go:build linux

package firststart

import (
	"io/fs"
	"path/filepath"
	"syscall"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
)

// versionBytes is a generous estimate of what a version takes beside its content: its record, its index and its slot's log.
const versionBytes = 2 << 10

// checkSpace refuses a drive whose filesystem has no room for the copy.
func (s *Server) checkSpace(survey *miniodrive.Survey) error {
	if len(s.Config.Mountpaths) > 0 { // the import checks those once the node runs
		return nil
	}
	dir := s.Dir
	if exists(s.Config.Dir, ".") { // it may be a mount point
		dir = s.Config.Dir
	}
	usage, err := disk.OS().Usage(dir)
	if err != nil {
		return err
	}
	needed, usable := space(survey, usage)
	if needed <= usable+allocated(s.Config.Dir) {
		return nil
	}
	return ais.Errorf(ais.Exhausted, "the copy of MinIO's drive %s needs %d MiB, and its filesystem has %d MiB free beside the reserve. MinIO's files are unchanged.\n"+
		"Free some space, or run 'ais server' on another disk and then 'ais import --drive %[1]s'", s.Dir, needed>>20+1, usable>>20)
}

func space(survey *miniodrive.Survey, usage disk.Usage) (needed, usable int64) {
	for _, b := range survey.Buckets {
		needed += b.Bytes + b.Bytes/100 + (b.Versions+b.Markers)*versionBytes
	}
	config := volume.DefaultConfig()
	return needed, max(usage.Free-config.Reserve(usage.Total, 0), 0)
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
