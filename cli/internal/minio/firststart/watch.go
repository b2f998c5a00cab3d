//go:build linux

package firststart

import (
	"context"
	"time"

	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/internal/flow"
)

const watchEvery = time.Minute

// Watch warns while MinIO is active on a drive that was taken over. An idle MinIO can go unnoticed during a short copy.
// It returns when ctx ends or MinIO's files are gone, and at once without a takeover.
func Watch(ctx context.Context, s Server) {
	r, err := readRecord(s.Config.Dir)
	if r == nil || err != nil { // Run has reported the error
		return
	}
	for s.warnOfActivity(r) {
		if !flow.Poll(ctx, watchEvery) {
			return
		}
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
