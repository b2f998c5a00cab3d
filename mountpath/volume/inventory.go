package volume

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// A store that provides for copies keeps two more files, by which a copy recognizes itself and what it should have.
//
// The file "origin" holds its own birth (disk.BirthOf).
//
// The *inventory* has the volumes with their durable sizes. Each version has a new name in the directory of the volumes,
// so it is older than the listing in which a copy has found it, and all that it names was there to be copied.

const (
	originName      = "origin"
	inventorySuffix = ".list"
)

// inventory is the content of such a file, followed by its checksum.
type inventory struct {
	Stopped bool                   `json:"stopped"` // the store has ended, so the sizes are final
	Sizes   map[ais.VolumeID]int64 `json:"sizes"`
}

// inventoryState belongs to the keeper while the store runs, except for due.
type inventoryState struct {
	due       atomic.Bool
	versions  []ais.LSN // of the files, in order
	hasOrigin bool
}

func (s *Store) originFile() string { return path.Join(s.opt.Dir, originName) }

func (s *Store) inventoryFile(version ais.LSN) string {
	return path.Join(s.volumesDir(), fmt.Sprintf("%016x%s", uint64(version), inventorySuffix))
}

// isCopy reports whether the file "origin" may have been made by copying. Damage to it proves nothing.
func (s *Store) isCopy() (bool, error) {
	text, err := s.opt.FS.ReadFile(s.originFile())
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	s.inventory.hasOrigin = true
	if err != nil && !disk.IsUnreadable(err) {
		return false, err
	}
	var recorded uint64
	if !decodeChecked(text, &recorded) {
		return false, nil
	}
	provenance, err := disk.ProvenanceOf(s.opt.FS, s.originFile(), recorded)
	return err == nil && provenance != disk.Native, err
}

func (s *Store) writeOrigin() error {
	return disk.WriteWithBirth(s.opt.FS, s.originFile(), func(birth uint64) []byte { return encodeChecked(birth) })
}

// renewOrigin replaces the file "origin" and the inventory at a start or an end, so that a copy which is written back
// over the original replaces them too. On a full disk the store goes on without them.
func (s *Store) renewOrigin(stopped bool) error {
	if s.copied.unfinished {
		return nil
	}
	protects := s.protects()
	if (!protects || s.writeOrigin() != nil) && s.inventory.hasOrigin {
		if err := errors.Join(s.removeFile(s.originFile()), s.opt.FS.SyncDir(s.opt.Dir)); err != nil {
			return err
		}
	}
	renewLastRun(&s.opt)
	s.inventory.hasOrigin = protects
	return s.replaceInventory(stopped)
}

// tendInventory follows the volumes and the size of the cluster.
func (s *Store) tendInventory() error {
	due := s.inventory.due.Swap(false)
	switch {
	case s.copied.unfinished:
		return nil
	case s.protects() != s.inventory.hasOrigin:
		return s.renewOrigin(false)
	case due:
		return s.replaceInventory(false)
	}
	return nil
}

func (s *Store) replaceInventory(stopped bool) error {
	old := s.inventory.versions
	s.inventory.versions = nil
	if s.protects() {
		next := inventory{Stopped: stopped, Sizes: map[ais.VolumeID]int64{}}
		for _, f := range s.fileList() {
			row, _ := f.known()
			switch {
			case !f.staying():
			case row.Limit > 0 || row.VacuumTo > 0: // it may become shorter
				next.Sizes[f.id] = 0
			default:
				next.Sizes[f.id] = row.IndexedTo
			}
		}
		version := s.opt.Clock.LSN()
		if s.opt.FS.WriteFileSync(s.inventoryFile(version), encodeChecked(next)) == nil {
			s.inventory.versions = []ais.LSN{version}
		}
	}
	for _, version := range old {
		if err := s.removeFile(s.inventoryFile(version)); err != nil {
			return err
		}
	}
	return nil
}

// readInventory returns the newest inventory. It is empty if there is none, or a release without them has run since.
func (s *Store) readInventory() (found inventory) {
	versions := s.inventory.versions
	if len(versions) == 0 {
		return inventory{}
	}
	newest := versions[len(versions)-1]
	text, err := s.opt.FS.ReadFile(s.inventoryFile(newest))
	if err != nil || ais.VolumeID(newest).Epoch() < s.newestListed().Epoch() || !decodeChecked(text, &found) {
		return inventory{}
	}
	return found
}

// encodeChecked returns a line of JSON and its checksum, for a value that cannot fail to be encoded.
func encodeChecked(value any) []byte {
	text, _ := json.Marshal(value)
	text = append(text, '\n')
	return append(text, checksumLine(text)...)
}

func decodeChecked(text []byte, into any) bool {
	end := len(text) - len(checksumLine(nil))
	return end > 0 && string(text[end:]) == checksumLine(text[:end]) && json.Unmarshal(text[:end], into) == nil
}
