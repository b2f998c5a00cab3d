//go:build linux

package firststart

import (
	"context"
	"path/filepath"
	"time"

	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/cli/internal/minio/minioserver"
	"github.com/ais/ais/internal/flow"
)

const warnEvery = time.Minute

// Watch warns while MinIO is active on a drive that was taken over. An idle MinIO can go unnoticed during a short copy.
// It reads the drive only after a change, so a disk can sleep. It returns when ctx ends or MinIO's files are gone, and at once
// without a takeover.
func Watch(ctx context.Context, s Server) {
	r, err := s.readRecord()
	if r == nil || err != nil || !miniodrive.Holds(s.Dir) { // Run has reported the error
		return
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	system := filepath.Join(s.Dir, miniodrive.SystemFolder)
	err = minioserver.WatchFolders(ctx, func() {
		before := r.Drive.Activity
		if !s.warnOfActivity(r) {
			stop()
		}
		if r.Drive.Activity.After(before) {
			flow.Poll(ctx, warnEvery)
		}
	}, system, filepath.Join(system, "tmp"))
	if ctx.Err() == nil {
		s.Around.Log.Warn("only the next start will notice if MinIO runs on the drive", "err", err)
	}
}

// warnOfActivity reports whether the drive is still there. It advances r, but does not save it: the next start must compare.
func (s *Server) warnOfActivity(r *record) bool {
	drive, err := miniodrive.Open(s.Dir)
	if err != nil {
		return false
	}
	defer func() { _ = drive.Close() }()
	if now := drive.Activity(); now.After(r.Drive.Activity) {
		r.Drive.Activity = now
		s.Around.Log.Warn("MinIO seems to be running on the drive that ais took over; ais does not serve what MinIO stores now", "dir", s.Dir)
	}
	return true
}
