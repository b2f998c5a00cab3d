package volume

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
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
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for line := range strings.Lines(string(text)) {
		var d damage
		if _, err = fmt.Sscanf(line, unrecordedLine, (*uint64)(&d.volume), &d.from, &d.to); err != nil {
			break
		}
		s.unrecorded[d] = true
		s.damaged[d] = true
	}
	if err != nil {
		return fmt.Errorf("%s: %w; remove the file and the index to search the volumes for damage again", s.unrecordedFile(), err)
	}
	return nil
}

// keepUnrecorded adds damage to the file. It goes on after a failure, so that a full disk opens: this process still knows
// of the loss. damageMu is held.
func (s *Store) keepUnrecorded(d damage) {
	if s.unrecorded[d] {
		return
	}
	s.unrecorded[d] = true
	var text []byte
	for d := range s.unrecorded {
		text = fmt.Appendf(text, unrecordedLine, uint64(d.volume), d.from, d.to)
	}
	if err := s.opt.FS.WriteFileSync(s.unrecordedFile(), text); err != nil {
		s.opt.Logger.Warn("cannot record damage before the index covers it", "mountpath", s.opt.Mountpath, "err", err)
	}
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
