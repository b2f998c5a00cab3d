package provision

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

const recordBase = "provisioned.json"

// record is what earlier plans have asked for.
type record struct {
	RootKeys []string `json:"root_keys"` // nil until the first plan has run
	Settings []string `json:"settings,omitempty"`
	Folders  []string `json:"folders,omitempty"`

	fs     disk.FS
	name   string
	stored []byte
}

func readRecord(fsys disk.FS, dir string) (*record, error) {
	r := &record{fs: fsys, name: filepath.Join(dir, recordBase)}
	stored, err := fsys.ReadFile(r.name)
	if errors.Is(err, fs.ErrNotExist) {
		return r, nil
	}
	if err != nil && !disk.IsUnreadable(err) {
		return nil, ais.Errorf(ais.Unavailable, "%w", err)
	}
	if err == nil {
		err = json.Unmarshal(stored, r)
	}
	if err != nil {
		return nil, ais.Errorf(ais.Corrupt, "%s is damaged: remove it, and check the root keys with 'ais key ls' after the next start: %w", r.name, err)
	}
	r.stored = stored
	return r, nil
}

// save makes the record durable, if it has changed.
func (r *record) save() error {
	b, err := json.Marshal(r)
	if err != nil || bytes.Equal(b, r.stored) {
		return err
	}
	if err := r.fs.WriteFileSync(r.name, b); err != nil {
		return ais.Errorf(ais.Internal, "write %s: %w", r.name, err)
	}
	r.stored = b
	return nil
}

// union returns the names of both lists, sorted and without repetition.
func union(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}
