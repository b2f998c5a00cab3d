//go:build linux

package firststart

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/cli/internal/minio/driveimport"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/internal/disk"
)

// Server is a server that is about to start. The process holds the lock of its node's directory.
type Server struct {
	Dir    string // which holds Config.Dir
	Config node.Config
	Around node.Surroundings // with a Plan, to which Run adds MinIO's stored settings
	Move   bool              // a takeover that has not finished deletes what it has copied
	Getenv func(string) string
}

// Run returns once the server may start: at once if its directory has nothing of MinIO, and otherwise after the takeover.
// It returns the names of the folders that are or were MinIO's buckets.
func Run(ctx context.Context, s Server) (folders []string, _ error) {
	if err := errors.Join(s.spared(recordBase).RestoreJSON(), s.spared(settingsBase).RestoreJSON()); err != nil {
		return nil, err
	}
	r, err := s.readRecord()
	if err != nil {
		return nil, err
	}
	switch {
	case r != nil && r.Stage.finished():
		err = errors.Join(s.loadSettings(), s.checkAbandoned(ctx, r))
	case r == nil && !exists(s.Dir, miniodrive.SystemFolder) && exists(s.Config.Dir, nodeFile):
		return nil, nil
	case r == nil && !exists(s.Dir, miniodrive.SystemFolder):
		return nil, miniodrive.CheckRestored(s.Dir)
	case r == nil && miniodrive.Moved(s.Dir):
		err = ais.Errorf(ais.Precondition, "objects of MinIO's drive %s have been moved to %s, but its %s is missing. Mount or restore that folder. "+
			`If only the file is lost, write {"finished": "moved"} into it, or {"finished": "moving"} if the move has not finished`, s.Dir, s.Config.Dir, recordBase)
	case r == nil && exists(s.Config.Dir, nodeFile):
		err = ais.Errorf(ais.Precondition, "%s holds the data of both ais and MinIO. Nothing has been changed.\n"+
			"Move %s and the folders of MinIO's buckets to another directory, start the server, and run 'ais import --drive' on that directory",
			s.Dir, miniodrive.SystemFolder)
	case r != nil && !miniodrive.Holds(s.Dir):
		err = ais.Errorf(ais.Precondition, "the takeover of MinIO's drive %s has not finished, but MinIO's files are gone. Restore them, "+
			"or get at the incomplete copy with 'ais node --dir %s'", s.Dir, s.Config.Dir)
	default:
		r = cmp.Or(r, &record{})
		err = s.takeOver(ctx, r)
	}
	if err != nil && r != nil && r.Stage == moving {
		err = fmt.Errorf("%w\nA move has begun, so %s has the only copy of some objects: keep it. The next start continues the move", err, s.Config.Dir)
	}
	if err != nil {
		return nil, err
	}
	// An earlier release or an operator may have written the files.
	return r.Buckets, errors.Join(s.spared(recordBase).Keep(), s.spared(settingsBase).Keep())
}

func (s *Server) spared(base string) nodedir.Spared {
	return nodedir.Spared{FS: disk.OS(), Name: filepath.Join(s.Config.Dir, base), Log: s.Around.Log}
}

func exists(dir, name string) bool {
	_, err := os.Lstat(filepath.Join(dir, name))
	return !errors.Is(err, fs.ErrNotExist)
}

// takeOver resumes the takeover of a record, or begins one if the record is zero.
func (s *Server) takeOver(ctx context.Context, r *record) error {
	drive, err := miniodrive.Open(s.Dir)
	if err != nil {
		return err
	}
	defer func() { _ = drive.Close() }()
	if s.Around.Plan.AccessKey == "" {
		return ais.Errorf(ais.Invalid, "%s is a drive of MinIO, which does not hold the root key. To take it over, "+
			"set MINIO_ROOT_USER and MINIO_ROOT_PASSWORD as they were; without them, MinIO used minioadmin for both", s.Dir)
	}
	progress := &progress{log: s.Around.Log, logged: time.Now()}
	closePorts, err := s.holdPorts(ctx, progress)
	if err != nil {
		return err
	}
	defer closePorts()
	s.Around.Log.Info("taking over MinIO's drive; the server is not ready until the copy ends", "dir", s.Dir, "resumed", r.Stage != "", "move", s.moves(r))
	survey, err := drive.Survey(ctx, progress.surveyed)
	if err != nil {
		return err
	}
	notes, err := s.adoptSettings(&survey.Config)
	if err != nil {
		return err
	}
	recompress := func(limit int64) (bool, error) {
		return driveimport.FitsRecompressed(ctx, drive, survey.Buckets, limit, progress.tried)
	}
	if err := s.begin(r, survey, recompress); err != nil {
		return err
	}
	if err := s.copy(ctx, r, &driveimport.Import{Drive: drive, Survey: survey, Notes: notes, Progress: progress.copied, Checked: progress.checked}); err != nil {
		return err
	}
	done := *r
	done.Stage = copied
	if r.Stage == moving {
		done.Stage = moved
		if done.Drive, err = drive.State(ctx, nil); err != nil {
			return err
		}
	}
	sortByUrgency(done.Notes)
	if err := s.saveRecord(&done); err != nil {
		return err
	}
	s.report(&done, survey)
	return nil
}

// moves reports whether an unfinished takeover is a move. One that has begun stays one.
func (s *Server) moves(r *record) bool { return s.Move || r.Stage == moving || miniodrive.Moved(s.Dir) }

// begin checks that the takeover can go on, and records it. That precedes the first start of the node, and so the first deletion.
func (s *Server) begin(r *record, survey *miniodrive.Survey, recompress recompressor) error {
	if r.Stage.copies() && !miniodrive.Moved(s.Dir) && r.Drive.Digest != survey.State.Digest {
		return ais.Errorf(ais.Precondition, "MinIO's drive %s has changed since its unfinished takeover began. "+
			"To begin again, stop MinIO and delete the incomplete copy, %s", s.Dir, s.Config.Dir)
	}
	if r.Stage != moving { // a move may have copied its largest key and not yet deleted it
		if err := s.checkSpace(survey, s.moves(r), recompress); err != nil {
			return err
		}
	}
	begun := *r
	begun.Stage = cmp.Or(r.Stage, copying)
	if s.moves(r) {
		begun.Stage = moving
	}
	for _, b := range survey.Buckets {
		begun.Buckets = append(begun.Buckets, b.Name)
	}
	begun.Buckets = slices.Compact(slices.Sorted(slices.Values(begun.Buckets)))
	begun.Drive = survey.State
	if err := errors.Join(s.saveSettings(survey.Variables), s.saveRecord(&begun)); err != nil {
		return err
	}
	*r = begun
	return nil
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
		advice := fmt.Sprintf("choose:\n\n"+
			"  to serve the copy in ais as it is:                       mv %s %[1]s.old\n"+
			"  to copy the drive again, without what was stored in ais: mv %s %[2]s.old", system, s.Config.Dir)
		if r.Stage == moved || miniodrive.Moved(s.Dir) {
			advice = fmt.Sprintf("save what you need of them. Only ais has the objects that were moved; to serve those, run: mv %s %[1]s.old", system)
		}
		if r.Drive.Digest == "" { // an operator has replaced a damaged record
			return ais.Errorf(ais.Precondition, "%s no longer says what %s had at its takeover, so the copy in ais may lack later changes. Stop MinIO if it runs, and %s",
				recordBase, s.Dir, advice)
		}
		return ais.Errorf(ais.Precondition, "MinIO has written to %s since ais took it over, last at %s, so the copy in ais lacks those changes. Stop MinIO, and %s",
			s.Dir, now.Written.Format(time.RFC3339), advice)
	}
	r.Shrunk = r.Shrunk || now.Digest != r.Drive.Digest
	r.Drive = now
	return s.saveRecord(r)
}
