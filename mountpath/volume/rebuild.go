package volume

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/cockroachdb/pebble/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/internal/evidence"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// rebuild makes the index from the volumes alone, beside the old one, and swaps by rename: a crash anywhere leaves the
// old index, or none. It continues an interrupted rebuild where it can: see journal.
func (s *Store) rebuild(ctx context.Context) error {
	endTurn, err := s.awaitRebuildTurn(ctx)
	if err != nil {
		return err
	}
	defer endTurn()
	if err := s.loadAllFiles(); err != nil {
		return err
	}
	if s.opt.IndexBroken { // it may well open, and the next start would then prefer it to this rebuild
		if err := removeDir(s.place.fs, s.indexDir()); err != nil {
			return s.place.blame(err)
		}
	}
	if err := s.resumeOrStartOver(ctx); err != nil {
		return err
	}
	if err := s.writeRevivedFile(); err != nil {
		return err
	}
	if err := s.swapIndex(s.place.rebuilt()); err != nil {
		return err
	}
	s.event(Event{Kind: EventRebuilt})
	return s.dropJournal()
}

// resumeOrStartOver leaves a complete index in indexPlace.rebuilt. A resumed rebuild that fails starts over, unless the
// cause is known to be elsewhere, so that nothing in a half-built index can keep the store from opening.
func (s *Store) resumeOrStartOver(ctx context.Context) error {
	fresh := s.place.rebuilt()
	if names, _ := s.place.fs.List(fresh); len(names) > 0 { // removeDir meets an error again
		err := s.buildIndex(ctx, (*journal).load)
		if err == nil || ctx.Err() != nil || disk.IsFull(err) || files.IsOutage(err) {
			return err
		}
		s.opt.Logger.Warn("cannot resume the index rebuild; starting over", "mountpath", s.opt.Mountpath, "err", err)
		s.abandonIndex()
		s.opt.Progress.percent.Store(0)
	}
	if err := removeDir(s.place.fs, fresh); err != nil {
		return s.place.blame(err)
	}
	if !s.place.separate && s.space.Room(space.Reclaim) < s.place.roomNeeded() { // both would not fit
		if err := removeDir(s.place.fs, s.indexDir()); err != nil {
			return err
		}
	}
	if err := makeDir(s.place.fs, fresh); err != nil {
		return s.place.blame(fmt.Errorf("index: %w", err))
	}
	return s.buildIndex(ctx, (*journal).begin)
}

// buildIndex opens and completes the index in indexPlace.rebuilt. start begins or loads its journal.
func (s *Store) buildIndex(ctx context.Context, start func(*journal, context.Context) error) error {
	for _, f := range s.fileList() {
		if f.missing.Load() {
			s.dropFile(f)
			continue
		}
		f.forget()
	}
	db, fuse, err := s.openIndex(s.place.rebuilt())
	s.db, s.fuse = db, fuse
	if err != nil {
		s.db = nil
		return err
	}
	j := &journal{s: s}
	if err := start(j, ctx); err != nil {
		return err
	}
	if err := s.findSealed(ctx); err != nil {
		return err
	}
	s.rebuilding = true
	err = s.replay(ctx, j)
	s.rebuilding = false
	if err != nil {
		return err
	}
	if err := s.loadSystem(); err != nil {
		return err
	}
	if err := s.noteMissing(); err != nil {
		return err
	}
	if err := s.reviewNotices(); err != nil {
		return err
	}
	if err := s.db.Set(metaKey(), binary.LittleEndian.AppendUint32(nil, indexVersion), pebble.NoSync); err != nil {
		return s.indexError(err)
	}
	return s.endRecovery()
}

// forget takes what an index said of a volume back.
func (f *file) forget() {
	f.row = volRow{State: StateClosed, Class: f.class, End: headerEnd, IndexedTo: headerEnd}
	f.toldTo = 0
	f.cut.Store(false)
	if f.unreadable.Load() {
		f.row.State = StateQuarantined
	}
	f.data.ForgetIndex()
}

// swapIndex puts a finished index in the place of the old one, and opens it there.
func (s *Store) swapIndex(fresh string) error {
	if err := s.db.Close(); err != nil {
		return s.indexError(err)
	}
	s.db = nil
	if err := removeDir(s.place.fs, s.indexDir()); err != nil {
		return s.place.blame(err)
	}
	if err := s.place.fs.Rename(fresh, s.indexDir()); err != nil {
		return s.place.blame(fmt.Errorf("index: %w", err))
	}
	if err := s.place.fs.SyncDir(s.place.dir); err != nil {
		return s.place.blame(fmt.Errorf("index: %w", err))
	}
	db, fuse, err := s.openIndex(s.indexDir())
	s.db, s.fuse = db, fuse
	if err != nil {
		s.db = nil
	}
	return err
}

// removeDir removes a directory of plain files, and is content if there is none.
func removeDir(on disk.FS, dir string) error {
	names, err := on.List(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("remove %s: %w", dir, err)
	}
	for _, n := range names {
		if err := on.Remove(path.Join(dir, n)); err != nil {
			return fmt.Errorf("remove %s: %w", dir, err)
		}
	}
	if err := on.Remove(dir); err != nil {
		return fmt.Errorf("remove %s: %w", dir, err)
	}
	return on.SyncDir(path.Dir(dir))
}

// noteMissing compares the volumes with the newest list of them that any volume holds.
func (s *Store) noteMissing() error {
	var missing []ais.VolumeID
	list := s.facts.List()
	for _, id := range list.Volumes {
		if s.file(id) != nil {
			continue
		}
		removed, err := s.isKey(s.db, noticeKey(id))
		if err != nil {
			return err
		}
		if evidence.Weigh(evidence.Volume{ID: id, List: list, Gone: removed}).Fate == evidence.Missing {
			missing = append(missing, id)
		}
	}
	if s.copied.unfinished {
		missing = s.lostInCopy(missing)
	}
	for _, id := range missing {
		f := newFile(s.handles, path.Join(s.volumesDir(), volumeFileName(id)), id, 0, 0)
		f.row = volRow{State: StateMissing, End: headerEnd, IndexedTo: headerEnd}
		f.missing.Store(true)
		s.addFile(f)
		s.event(Event{Kind: EventMissing, Volume: id, Err: errors.New("it is in a volume list but missing from the disk")})
	}
	return nil
}

// findSealed looks for the footer of every volume: a sealed one was whole and synced when it was
// written, so that heads are enough to index it.
func (s *Store) findSealed(ctx context.Context) error {
	for _, f := range s.fileList() {
		if f.unreadable.Load() || f.size <= headerEnd {
			continue
		}
		if err := interrupted(ctx); err != nil {
			return err
		}
		s.opt.Progress.step()
		sealed, err := f.hasFooter()
		if err != nil {
			return err
		}
		if sealed {
			f.row.State = StateSealed
		}
	}
	return nil
}

// VolumeInfo is what is known of a volume, for people and for the choice of jobs.
type VolumeInfo struct {
	ID       ais.VolumeID `json:"id"`
	State    string       `json:"state"`
	Class    string       `json:"class"`
	End      int64        `json:"end"`
	Live     int64        `json:"live"`
	Dead     int64        `json:"dead"`
	Tombs    int64        `json:"tombstones"`
	Records  int64        `json:"records"`
	VacuumTo int64        `json:"vacuum_to,omitempty"`
	Limit    int64        `json:"limit,omitempty"`
}
