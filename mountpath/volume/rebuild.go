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
)

// rebuild makes the index from the volumes alone, beside the old one, and swaps by rename: a crash
// anywhere leaves the old index, or none, and the next start begins again.
func (s *Store) rebuild(ctx context.Context) error {
	endTurn, err := s.awaitRebuildTurn(ctx)
	if err != nil {
		return err
	}
	defer endTurn()
	if err := s.loadAllFiles(); err != nil {
		return err
	}
	fresh := s.place.rebuilt()
	if err := removeDir(s.place.fs, fresh); err != nil {
		return s.place.blame(err)
	}
	if !s.place.separate && s.space.Room(space.Reclaim) < s.place.roomNeeded() { // both would not fit
		if err := removeDir(s.place.fs, s.indexDir()); err != nil {
			return err
		}
	}
	if err := s.place.fs.MkdirAll(fresh); err != nil {
		return s.place.blame(fmt.Errorf("index: %w", err))
	}
	for _, f := range s.fileList() {
		if f.missing.Load() {
			s.dropFile(f)
			continue
		}
		f.forget()
	}
	if err := s.findSealed(ctx); err != nil {
		return err
	}
	db, fuse, err := s.openIndex(fresh)
	s.db, s.fuse = db, fuse
	if err != nil {
		s.db = nil
		return err
	}
	s.rebuilding = true
	err = s.replay(ctx)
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
	if err := s.endRecovery(); err != nil {
		return err
	}
	if err := s.writeRevivedFile(); err != nil {
		return err
	}
	if err := s.swapIndex(fresh); err != nil {
		return err
	}
	s.event(Event{Kind: EventRebuilt})
	return nil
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
