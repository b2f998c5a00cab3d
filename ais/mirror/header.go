package mirror

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"maps"
	"path/filepath"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/disk"
)

// The names of a mirror in the data folder of a mountpath.
const (
	HeaderBase = "node"
	SpareBase  = "control.spare"
)

const headerFormat = 1

// Header is all of a mirror but the log.
type Header struct {
	// Epoch is that of the start which wrote it. The mountpaths had stored that epoch before.
	Epoch ais.Epoch `json:"epoch"`
	// Restored is set while the node has yet to act on having been restored.
	Restored bool `json:"restored,omitempty"`
	// Files are files of the node's directory, by name.
	Files map[string]string `json:"files"`
}

func (h *Header) equal(other *Header) bool {
	return other != nil && h.Epoch == other.Epoch && h.Restored == other.Restored && maps.Equal(h.Files, other.Files)
}

// storedHeader is the JSON in the file.
type storedHeader struct {
	Format int    `json:"format"`
	Birth  uint64 `json:"birth,omitempty"` // of the file, which tells it from a copy
	Header
}

func (h *Header) encode(birth uint64) []byte {
	text, _ := json.Marshal(storedHeader{Format: headerFormat, Birth: birth, Header: *h}) // it cannot fail
	return append(checksumLine(text), text...)
}

func checksumLine(text []byte) []byte {
	return fmt.Appendf(nil, "%08x\n", crc32.Checksum(text, crc32.MakeTable(crc32.Castagnoli)))
}

// Mirror is what a start finds on one mountpath.
type Mirror struct {
	Header
	Spare  string        // the name of that file
	Log    *raftlog.Boot // nil if the spare is missing or damaged
	Copied bool          // it is from a backup, or was copied from another disk
}

// Read returns the mirror in the data folder of a mountpath. The error matches fs.ErrNotExist if there is none. It is of
// kind Corrupt for a damaged header, and Invalid for that of a later release. Read may hang with the disk.
func Read(fsys disk.FS, folder string) (*Mirror, error) {
	name := filepath.Join(folder, HeaderBase)
	content, err := fsys.ReadFile(name)
	if err != nil {
		return nil, err
	}
	_, text, _ := bytes.Cut(content, []byte("\n"))
	var stored storedHeader
	if !bytes.HasPrefix(content, checksumLine(text)) || json.Unmarshal(text, &stored) != nil {
		return nil, ais.Errorf(ais.Corrupt, "%s is damaged", name)
	}
	if stored.Format != headerFormat {
		return nil, ais.Errorf(ais.Invalid, "%s has format %d, this ais supports %d: a newer ais wrote it", name, stored.Format, headerFormat)
	}
	provenance, err := disk.ProvenanceOf(fsys, name, stored.Birth)
	if err != nil {
		return nil, err
	}
	m := &Mirror{Header: stored.Header, Spare: filepath.Join(folder, SpareBase), Copied: provenance == disk.Copied}
	m.Log, _ = raftlog.ReadSpare(fsys, m.Spare) // the header counts without it
	return m, nil
}
