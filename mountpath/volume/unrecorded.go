package volume

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"path"
	"strings"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/internal/evidence"
)

// unrecordedName is the file that carries damage from the recovery that finds it to the record of its loss, which a store
// can write only once it runs. The index covers the damaged range by then, so after a crash no scan would find it again.
const unrecordedName = "unrecorded"

const unrecordedLine = "%x %d %d\n"

func (s *Store) unrecordedFile() string { return path.Join(s.opt.Dir, unrecordedName) }

// loadUnrecorded takes over the damage that an earlier process has found.
func (s *Store) loadUnrecorded() error {
	s.unrecorded = map[damage]bool{}
	text, err := s.opt.FS.ReadFile(s.unrecordedFile())
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil && !disk.IsUnreadable(err):
		return err
	}
	found, ok := parseUnrecorded(text)
	if err != nil || !ok {
		s.opt.Logger.Error("the list of damage is itself damaged: all slots will be compared", "file", s.unrecordedFile(), "err", err)
		found = []damage{{}} // no volume has the ID 0, so no table limits the loss
	}
	for _, d := range found {
		s.unrecorded[d] = true
		s.damaged[d] = true
	}
	return nil
}

func formatUnrecorded(all map[damage]bool) (text []byte) {
	for d := range all {
		text = fmt.Appendf(text, unrecordedLine, uint64(d.volume), d.from, d.to)
	}
	return append(text, checksumLine(text)...)
}

func checksumLine(text []byte) string { return fmt.Sprintf("%08x\n", crc32.ChecksumIEEE(text)) }

func parseUnrecorded(text []byte) (found []damage, ok bool) {
	end := len(text) - len(checksumLine(nil))
	if end <= 0 || string(text[end:]) != checksumLine(text[:end]) {
		return nil, false
	}
	for line := range strings.Lines(string(text[:end])) {
		var d damage
		if _, err := fmt.Sscanf(line, unrecordedLine, (*uint64)(&d.volume), &d.from, &d.to); err != nil {
			return nil, false
		}
		found = append(found, d)
	}
	return found, true
}

// keepUnrecorded adds to the file the damage of which the index does not tell. Recovery calls it between finding damage
// and writing rows of volumes, and ends if it fails.
func (s *Store) keepUnrecorded() error {
	s.damageMu.Lock()
	defer s.damageMu.Unlock()
	all := map[damage]bool{}
	for d := range s.damaged {
		if s.hidesKeys(d) {
			all[d] = true
		}
	}
	if err := s.keepDoubts(all); err != nil {
		return err
	}
	if len(all) == len(s.unrecorded) {
		return nil
	}
	if err := s.writeFile(s.unrecordedFile(), formatUnrecorded(all)); err != nil {
		return fmt.Errorf("cannot record the damage that was found: %w", s.diskError(err))
	}
	s.unrecorded = all
	return nil
}

// hidesKeys reports whether a damaged range needs a loss record. The caller holds damageMu.
func (s *Store) hidesKeys(d damage) bool {
	known := evidence.Volume{ID: d.volume}
	known.Damage = &evidence.Damage{From: d.from, Unrecorded: s.unrecorded[d], LossRecord: s.facts.HasLossRecord(d.volume)}
	if f := s.file(d.volume); f != nil {
		known.Row = &evidence.Row{ToldTo: f.toldTo}
		if !f.missing.Load() {
			known.File = &evidence.File{Size: f.size, HeaderDamaged: f.unreadable.Load()}
		}
	}
	return evidence.Weigh(known).HidesKeys
}

// dropUnrecorded removes the file, once all losses have their records.
func (s *Store) dropUnrecorded() error {
	s.damageMu.Lock()
	defer s.damageMu.Unlock()
	if len(s.unrecorded) == 0 {
		return nil
	}
	if err := s.opt.FS.Remove(s.unrecordedFile()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := s.opt.FS.SyncDir(s.opt.Dir); err != nil {
		return err
	}
	clear(s.unrecorded)
	return nil
}
