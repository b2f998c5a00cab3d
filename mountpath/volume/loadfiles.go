package volume

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// loadFiles finds the volumes and reads the headers of the newest.
func (s *Store) loadFiles() error {
	names, err := s.opt.FS.List(s.volumesDir())
	if err != nil {
		return fmt.Errorf("volumes: %w", err)
	}
	for _, name := range names {
		hex, _, _ := strings.Cut(name, ".")
		n, err := strconv.ParseUint(hex, 16, 64)
		id := ais.VolumeID(n)
		switch {
		case err != nil:
		case name == volumeFileName(id):
			s.unloaded = append(s.unloaded, id)
		case name == id.String()+inventorySuffix:
			s.inventory.versions = append(s.inventory.versions, ais.LSN(n))
		case name == id.String()+waitSuffix:
			s.loadWait(id)
		}
	}
	slices.Sort(s.inventory.versions)
	slices.Sort(s.unloaded)
	for len(s.unloaded) > 0 && len(s.files) < checkedAtOpen {
		newest := len(s.unloaded) - 1
		if err := s.loadFile(s.unloaded[newest]); err != nil {
			return err
		}
		s.unloaded = s.unloaded[:newest]
	}
	// After a kill a volume may be seen whose making, or be gone whose removal, a power loss would still
	// undo. The index is about to rely on what is seen.
	if err := s.opt.FS.SyncDir(s.volumesDir()); err != nil {
		return fmt.Errorf("volumes: %w", err)
	}
	return nil
}

// loadOlderFiles takes the volumes that loadFiles has left from the index where it can: see lateCheck.
func (s *Store) loadOlderFiles() error {
	trusted := make(map[ais.VolumeID]volRow)
	err := s.forVolumes(func(id ais.VolumeID, row volRow) error {
		if row.trustworthy() {
			trusted[id] = row
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.loadUnloaded(trusted)
}

// loadAllFiles reads every volume that is not loaded, or was taken from an index.
func (s *Store) loadAllFiles() error {
	for _, f := range s.fileList() {
		if f.late == nil {
			continue
		}
		s.dropFile(f)
		s.unloaded = append(s.unloaded, f.id)
		if err := f.data.Close(); err != nil {
			return err
		}
	}
	return s.loadUnloaded(nil)
}

func (s *Store) loadUnloaded(trusted map[ais.VolumeID]volRow) error {
	for _, id := range s.unloaded {
		row, ok := trusted[id]
		if ok {
			f := newFile(s.handles, path.Join(s.volumesDir(), volumeFileName(id)), id, 0, row.Class)
			f.late = &lateCheck{s: s}
			s.adopt(f, coveredTo(&row))
		} else if err := s.loadFile(id); err != nil {
			return err
		}
	}
	s.unloaded = nil
	return nil
}

func (s *Store) loadFile(id ais.VolumeID) error {
	name := path.Join(s.volumesDir(), volumeFileName(id))
	size, err := s.opt.FS.Stat(name)
	if err != nil {
		return fmt.Errorf("volume %s: %w", id, err)
	}
	if size < format.HeaderSize && s.loadStub(id, name) {
		return nil
	}
	if size <= format.HeaderSize {
		f := newFile(s.handles, name, id, 0, 0)
		h, err := readHeader(f)
		switch {
		case err == nil:
			f.placeID, f.class = h.PlaceID(), h.Class
			s.adopt(f, size)
			return s.makeDurable(f) // its header may be in the page cache only
		case ais.IsKind(err, ais.Invalid), files.IsOutage(err):
			return errors.Join(fmt.Errorf("volume %s: %w", id, err), f.data.Close())
		}
		// Its making was cut off. Nothing was ever appended, for that waits for the synced header.
		return errors.Join(f.data.Close(), s.opt.FS.Remove(name), s.opt.FS.SyncDir(s.volumesDir()))
	}
	f := newFile(s.handles, name, id, 0, 0)
	h, err := readHeader(f)
	switch {
	case ais.IsKind(err, ais.Invalid), files.IsOutage(err):
		return errors.Join(fmt.Errorf("volume %s: %w", id, err), f.data.Close())
	case err != nil:
		if err := s.loadWithoutHeader(f, size, err); err != nil {
			return errors.Join(fmt.Errorf("volume %s: %w", id, err), f.data.Close())
		}
	default:
		if err := s.checkOwner(id, &h); err != nil {
			return errors.Join(err, f.data.Close())
		}
		f.placeID, f.class = h.PlaceID(), h.Class
	}
	s.adopt(f, size)
	return nil
}

// loadWithoutHeader infers a damaged header, or else puts the volume into quarantine.
func (s *Store) loadWithoutHeader(f *file, size int64, damage error) (err error) {
	f.placeID, f.class, err = s.inferHeader(f, 0, size)
	f.inferred = err == nil
	if !errors.Is(err, errNoHeader) {
		return err
	}
	s.event(badHeader(f.id, damage))
	f.row.State = StateQuarantined
	f.unreadable.Store(true)
	return nil
}

// checkOwner refuses the header of another volume.
func (s *Store) checkOwner(id ais.VolumeID, h *format.VolumeHeader) error {
	if h.Cluster != s.opt.Cluster || h.Target != s.opt.Target || h.Mountpath != s.opt.Mountpath || h.Volume != id {
		return ais.Errorf(ais.Invalid, "volume %s belongs to cluster %s, target %s, mountpath %s, volume %s: it does not belong in this directory",
			id, h.Cluster, h.Target, h.Mountpath, h.Volume)
	}
	return nil
}

// adopt takes a volume of a past life into the table. Nothing is appended to it any more.
func (s *Store) adopt(f *file, size int64) {
	f.row.Class = f.class
	if f.row.State == 0 {
		f.row.State = StateClosed
	}
	f.row.End, f.row.IndexedTo = format.HeaderSize, format.HeaderSize
	f.setSize(size)
	s.addFile(f)
}

// setSize is for a volume of a past life, while the store opens.
func (f *file) setSize(size int64) {
	f.data.Recovered(size)
	f.size = size
}

func readHeader(f *file) (format.VolumeHeader, error) {
	b := make([]byte, format.HeaderSize)
	if err := f.readFull(b, 0); err != nil {
		return format.VolumeHeader{}, err
	}
	return format.DecodeVolumeHeader(b)
}
