package provision

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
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
	// Variables has the digests of the last plan that was applied to its end.
	Variables map[variable]string `json:"variables,omitempty"`

	fs     disk.FS
	name   string
	stored []byte
	lost   bool // the file was damaged, so any folder may have had its bucket
}

// readRecord starts anew if the file is damaged. Nothing is then removed or created because of an earlier plan.
func readRecord(fsys disk.FS, dir string, log *slog.Logger) (*record, error) {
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
		log.Error("the record of earlier starts is damaged, so root keys and settings of variables that you have just removed may stay: "+
			"check them with 'ais key ls' and 'ais show config'", "file", r.name, "err", err)
		return &record{fs: fsys, name: r.name, lost: true}, nil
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
