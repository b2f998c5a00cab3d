package restorecheck

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io/fs"
	"log/slog"
	"path/filepath"

	"github.com/tinylib/msgp/msgp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

const (
	ledgerBase    = "confirmed"
	uncheckedBase = "unchecked"
	ticksBase     = "ticks"

	checksumBytes = 4
)

// stateFile is a file of remembered positions in the node's directory. A node runs without it, so errors are only logged.
type stateFile struct {
	files   disk.FS
	name    string
	log     *slog.Logger
	failing bool // the last change has failed
}

func (c *Config) file(base string) *stateFile {
	return &stateFile{files: c.FS, name: filepath.Join(c.Dir, base), log: c.Log}
}

func (f *stateFile) load(value msgp.Unmarshaler) {
	err := readFile(f.files, f.name, value)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		f.log.Warn("a restore from a snapshot may go unnoticed", "err", err)
	}
}

func (f *stateFile) save(value msgp.Marshaler) { f.report(writeFile(f.files, f.name, value)) }

func (f *stateFile) remove() {
	err := f.files.Remove(f.name)
	if !errors.Is(err, fs.ErrNotExist) {
		f.report(err)
	}
}

func (f *stateFile) report(err error) {
	if err != nil && !f.failing {
		f.log.Warn("cannot save a file that helps to detect a restore from a snapshot", "file", f.name, "err", err)
	}
	f.failing = err != nil
}

func checksum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

func writeFile(files disk.FS, name string, value msgp.Marshaler) error {
	b, err := value.MarshalMsg(make([]byte, checksumBytes))
	if err != nil {
		return err
	}
	binary.LittleEndian.PutUint32(b, checksum(b[checksumBytes:]))
	return files.WriteFileSync(name, b)
}

func readFile(files disk.FS, name string, value msgp.Unmarshaler) error {
	b, err := files.ReadFile(name)
	if err != nil {
		return err
	}
	if len(b) < checksumBytes || binary.LittleEndian.Uint32(b) != checksum(b[checksumBytes:]) {
		return ais.Errorf(ais.Corrupt, "%s does not match its checksum", name)
	}
	_, err = value.UnmarshalMsg(b[checksumBytes:])
	return err
}
