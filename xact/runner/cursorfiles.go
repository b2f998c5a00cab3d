package runner

import (
	"errors"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/ais/ais/internal/disk"
)

// CursorFiles keeps each cursor in a file of a directory.
type CursorFiles struct {
	FS  disk.FS
	Dir string
}

// Load implements Cursors.
func (c CursorFiles) Load(id string) ([]byte, error) {
	b, err := c.FS.ReadFile(filepath.Join(c.Dir, id+cursorSuffix))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return b, err
}

// Save implements Cursors.
func (c CursorFiles) Save(id string, cursor []byte) error {
	if err := c.FS.MkdirAll(c.Dir); err != nil {
		return err
	}
	return c.FS.WriteFileSync(filepath.Join(c.Dir, id+cursorSuffix), cursor)
}

// Prune implements Cursors.
func (c CursorFiles) Prune(keep func(id string) bool) error {
	names, err := c.FS.List(c.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, name := range names {
		if id, _, ours := strings.Cut(name, cursorSuffix); ours && !keep(id) {
			err = errors.Join(err, c.FS.Remove(filepath.Join(c.Dir, name)))
		}
	}
	return err
}
