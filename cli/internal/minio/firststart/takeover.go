//go:build linux

package firststart

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/cli/internal/minio/driveimport"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
)

// Server is a server that is about to start.
type Server struct {
	Dir    string // which holds Config.Dir
	Config node.Config
	Around node.Surroundings // with a Plan
}

// Run returns once the server may start: at once if its directory has nothing of MinIO, and otherwise after the takeover.
// It returns the names of the folders that are or were MinIO's buckets.
func Run(ctx context.Context, s Server) (folders []string, _ error) {
	r, err := readRecord(s.Config.Dir)
	if err != nil {
		return nil, err
	}
	switch {
	case r != nil && r.Finished:
		err = s.checkAbandoned(ctx, r)
	case r == nil && !exists(s.Dir, miniodrive.SystemFolder):
		return nil, nil
	case r == nil && exists(s.Config.Dir, nodeFile):
		err = ais.Errorf(ais.Precondition, "%s holds the data of both ais and MinIO. Nothing has been changed.\n"+
			"Move %s and the folders of MinIO's buckets to another directory, start the server, and run 'ais import --drive' on that directory",
			s.Dir, miniodrive.SystemFolder)
	case r != nil && !miniodrive.Holds(s.Dir):
		err = ais.Errorf(ais.Precondition, "the takeover of MinIO's drive %s has not finished, but MinIO's files are gone. Restore them, "+
			"or get at the incomplete copy with 'ais node --dir %s'", s.Dir, s.Config.Dir)
	default:
		r, err = s.takeOver(ctx, r)
	}
	if err != nil {
		return nil, err
	}
	return r.Buckets, nil
}

func exists(dir, name string) bool {
	_, err := os.Lstat(filepath.Join(dir, name))
	return !errors.Is(err, fs.ErrNotExist)
}

// takeOver begins a takeover, or resumes that of a record.
func (s *Server) takeOver(ctx context.Context, r *record) (*record, error) {
	drive, err := miniodrive.Open(s.Dir)
	if err != nil {
		return nil, err
	}
	defer func() { _ = drive.Close() }()
	if s.Around.Plan.AccessKey == "" {
		return nil, ais.Errorf(ais.Invalid, "%s is a drive of MinIO, which does not hold the root key. To take it over, "+
			"set MINIO_ROOT_USER and MINIO_ROOT_PASSWORD as they were; without them, MinIO used minioadmin for both", s.Dir)
	}
	progress := &progress{log: s.Around.Log, logged: time.Now()}
	closePorts, err := s.holdPorts(ctx, progress)
	if err != nil {
		return nil, err
	}
	defer closePorts()
	s.Around.Log.Info("taking over MinIO's drive; the server is not ready until the copy ends", "dir", s.Dir, "resumed", r != nil)
	survey, err := drive.Survey(ctx, progress.surveyed)
	if err != nil {
		return nil, err
	}
	if r != nil && r.Drive.Digest != survey.State.Digest {
		return nil, ais.Errorf(ais.Precondition, "MinIO's drive %s has changed since its unfinished takeover began. "+
			"To begin again, stop MinIO and delete the incomplete copy, %s", s.Dir, s.Config.Dir)
	}
	if survey.RootOff {
		return nil, ais.Errorf(ais.Precondition, "MinIO's drive %s has the setting api root_access=off, but the root key would work in ais. MinIO's files are unchanged.\n"+
			"Turn the setting on in MinIO, or run 'ais server' with a new root key on another directory and then 'ais import --drive %[1]s'", s.Dir)
	}
	if err := s.checkSpace(survey); err != nil {
		return nil, err
	}
	if r == nil {
		r = &record{}
		for _, b := range survey.Buckets {
			r.Buckets = append(r.Buckets, b.Name)
		}
	}
	r.Drive = survey.State
	if err := r.save(s.Config.Dir); err != nil {
		return nil, fmt.Errorf("the user of the server must be able to write to %s: %w", s.Dir, err)
	}
	if err := s.copy(ctx, r, &driveimport.Import{Drive: drive, Survey: survey, Progress: progress.copied, Checked: progress.checked}); err != nil {
		return nil, err
	}
	r.Finished = true
	if err := r.save(s.Config.Dir); err != nil {
		return nil, err
	}
	s.report(r, survey)
	return r, nil
}

func (s *Server) report(r *record, survey *miniodrive.Survey) {
	log := s.Around.Log
	for _, n := range r.Notes {
		log.Warn("changed or left out in the copy from MinIO", "kind", n.Kind, "name", n.Name, "reason", n.Reason)
	}
	message := "took over MinIO's drive; its files are unchanged, and you can delete them once you have checked the copy"
	if r.Lacking {
		message = "took over MinIO's drive WITHOUT SOME OBJECTS; save what you need of them before you delete MinIO's files"
	}
	log.Warn(message, "buckets", len(r.Buckets), "report", filepath.Join(s.Config.Dir, recordBase), "delete_with", driveimport.Removal(s.Dir, survey))
}

// checkAbandoned fails if MinIO has written to the drive since its takeover.
func (s *Server) checkAbandoned(ctx context.Context, r *record) error {
	drive, err := miniodrive.Open(s.Dir)
	if err != nil {
		return nil // MinIO's files are deleted or out of reach
	}
	defer func() { _ = drive.Close() }()
	if drive.Activity().After(r.Drive.Activity) {
		if err := s.compare(ctx, drive, r); err != nil {
			return err
		}
	}
	if r.Shrunk {
		s.Around.Log.Warn("MinIO's drive has lost files since its takeover; if MinIO has deleted objects or users, ais still has them", "dir", s.Dir)
	}
	return nil
}

func (s *Server) compare(ctx context.Context, drive *miniodrive.Drive, r *record) error {
	progress := &progress{log: s.Around.Log}
	closePorts, err := s.holdPorts(ctx, progress)
	if err != nil {
		return err
	}
	defer closePorts()
	s.Around.Log.Info("checking whether MinIO has written to its drive since the takeover", "dir", s.Dir)
	now, err := drive.State(ctx, progress.checked)
	if err != nil {
		return err
	}
	if now.Digest != r.Drive.Digest && now.Written.After(r.Drive.Written) {
		system := filepath.Join(s.Dir, miniodrive.SystemFolder)
		return ais.Errorf(ais.Precondition, "MinIO has written to %s since ais took it over, last at %s, so the copy in ais lacks those changes. Stop MinIO, and choose:\n\n"+
			"  to serve the copy in ais as it is:                       mv %s %[3]s.old\n"+
			"  to copy the drive again, without what was stored in ais: mv %s %[4]s.old",
			s.Dir, now.Written.Format(time.RFC3339), system, s.Config.Dir)
	}
	r.Shrunk = r.Shrunk || now.Digest != r.Drive.Digest
	r.Drive = now
	return r.save(s.Config.Dir)
}
