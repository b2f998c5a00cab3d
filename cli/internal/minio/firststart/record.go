//go:build linux

package firststart

import (
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/minio/driveimport"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/cli/internal/minio/serverimport"
	"github.com/ais/ais/internal/disk"
)

const (
	recordBase = "takeover.json"
	nodeFile   = "node.json" // a node has started in the directory that has it
)

// stage is how far a takeover is, as the JSON of the field "finished". Release 0.6.0 reads a boolean there, and so refuses
// copying and moving. It keeps no spare, so if it could finish a takeover, an outdated spare would later reopen that.
type stage string

const (
	copying stage = `"copying"`
	copied  stage = `true`
	moving  stage = `"moving"`
	moved   stage = `"moved"`

	// copyingUnspared is a copy that release 0.6.0 has begun. That release must be able to finish it, so it has no spare.
	copyingUnspared stage = `false`
)

func (s stage) copies() bool { return s == copying || s == copyingUnspared }

func (s stage) finished() bool { return s == copied || s == moved }

func (s stage) MarshalJSON() ([]byte, error) { return []byte(s), nil }

func (s *stage) UnmarshalJSON(text []byte) error {
	*s = stage(text)
	return nil
}

type record struct {
	Stage   stage            `json:"finished"`
	Drive   miniodrive.State `json:"drive"`
	Buckets []string         `json:"buckets"`
	// Notes name what has not carried over. They outlast a kill, after which a finished bucket is not looked at again.
	Notes   []serverimport.Note `json:"notes"`
	Lacking bool                `json:"lacking,omitempty"` // some objects are among them
	// Shrunk says that the drive has lost files since the takeover, at a time when MinIO may have run.
	Shrunk bool `json:"shrunk,omitempty"`
}

// readRecord returns nil if no takeover has begun.
func (s *Server) readRecord() (*record, error) {
	name := filepath.Join(s.Config.Dir, recordBase)
	text, err := disk.OS().ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	r := &record{}
	err = json.Unmarshal(text, r)
	if err == nil && !slices.Contains([]stage{copying, copyingUnspared, copied, moving, moved}, r.Stage) {
		err = errors.New(`its field "finished" is missing or has an unknown value`)
	}
	switch {
	case err == nil:
		return r, nil
	case miniodrive.Moved(s.Dir):
		return nil, ais.Errorf(ais.Corrupt, `%s is damaged. Replace its content with {"finished": "moved"} if the move from MinIO's drive has finished, `+
			`and otherwise with {"finished": "moving"}: %w`, name, err)
	}
	return nil, ais.Errorf(ais.Corrupt, `%s is damaged. If the takeover of MinIO's drive has finished, replace its content with {"finished": true}. `+
		`Otherwise move %s away to begin again: %w`, name, s.Config.Dir, err)
}

func (s *Server) saveRecord(r *record) error {
	text, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		return err
	}
	if r.Stage == copyingUnspared {
		return disk.OS().WriteFileSync(filepath.Join(s.Config.Dir, recordBase), text)
	}
	return s.spared(recordBase).Write(text)
}

// note takes the notes of a result. It keeps the earlier ones if the result does not cover all buckets.
func (r *record) note(result *driveimport.Result) {
	if len(result.Earlier) == 0 {
		r.Notes = nil
		r.Lacking = false
	}
	r.Lacking = r.Lacking || result.Lacking
	notes := slices.Concat(r.Notes, result.Notes)
	for _, b := range result.Buckets {
		for _, problem := range b.Problems {
			notes = append(notes, serverimport.Note{Kind: "bucket", Name: b.Name, Reason: problem})
		}
	}
	seen := map[serverimport.Note]bool{}
	r.Notes = slices.DeleteFunc(notes, func(n serverimport.Note) bool {
		again := seen[n]
		seen[n] = true
		return again
	})
}
