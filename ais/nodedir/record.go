package nodedir

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"math/bits"
	"path/filepath"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
)

// recordBase is the file in which a node keeps who it is, and who else there was.
const recordBase = "node.json"

// Record is DIR/node.json. It is written whole, synced.
type Record struct {
	Format  int           `json:"format"` // 1
	Cluster ais.ClusterID `json:"cluster"`
	Node    ais.NodeID    `json:"node"`
	Epoch   ais.Epoch     `json:"epoch"` // of the last start; a target has it on its mountpaths, too
	// Forming is set while this node makes a new cluster: until then a lost control state is no loss.
	Forming bool `json:"forming,omitempty"`
	// Generation is the newest of which this node has seen the proof and does not have the state; 0: none.
	Generation ais.Generation `json:"generation,omitempty"`
	// Peers are the other nodes as they were seen last: where to ask if the own control state is lost.
	Peers []Peer `json:"peers,omitempty"`
}

// Peer is where another node is reached.
type Peer struct {
	Node      ais.NodeID     `json:"node"`
	Addresses cmap.Addresses `json:"addresses"`
}

const recordFormat = 1

// ReadRecord reads the record of a directory. It is zero if there is none.
func ReadRecord(fsys disk.FS, dir string) (Record, error) {
	name := filepath.Join(dir, recordBase)
	b, err := fsys.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return Record{}, nil
	}
	if err != nil {
		return Record{}, ais.Errorf(ais.Unavailable, "%s: %w", name, err)
	}
	if !json.Valid(b) {
		return Record{}, ais.Errorf(ais.Corrupt, "%s is not readable: %.200q", name, b)
	}
	var r Record
	decoder := json.NewDecoder(bytes.NewReader(b))
	decoder.DisallowUnknownFields()
	err = decoder.Decode(&r)
	if err == nil && r.Format == recordFormat && r.Node != 0 {
		return r, nil
	}
	if isLaterRecord(b) {
		return Record{}, ais.Errorf(ais.Invalid, "%s has an unknown format; run the release that wrote it, or empty the file to have it rebuilt: %.200q", name, b)
	}
	return Record{}, ais.Errorf(ais.Corrupt, "%s is not readable: %.200q", name, b)
}

// isLaterRecord tells the record of a later release from a damaged one. The file has no checksum, so a release that adds
// a field must use a format that no flipped bit can produce: 2, 4, 6 and so on.
func isLaterRecord(b []byte) bool {
	var head struct {
		Format uint `json:"format"`
	}
	return json.Unmarshal(b, &head) == nil && bits.OnesCount(head.Format^recordFormat) > 1
}

// Save writes the record.
func (d *Dir) Save() error { return d.Record.write(d.FS, d.Path) }

// SavePeers writes the record with the other nodes of a map as its peers. It leaves d.Record as it is, so it may be
// called while the node runs.
func (d *Dir) SavePeers(m *cmap.Map) error {
	r := d.Record
	r.Peers = nil
	for _, other := range m.Nodes() {
		if other.ID != r.Node {
			r.Peers = append(r.Peers, Peer{Node: other.ID, Addresses: other.Addresses})
		}
	}
	return r.write(d.FS, d.Path)
}

// write replaces the record.
func (r *Record) write(files disk.FS, dir string) error {
	r.Format = recordFormat
	b, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return ais.Errorf(ais.Internal, "encode %s: %w", recordBase, err)
	}
	if err := disk.RetryShortage(files, nil, nil).WriteFileSync(filepath.Join(dir, recordBase), append(b, '\n')); err != nil {
		return ais.Errorf(ais.Unavailable, "write %s: %w", recordBase, err)
	}
	return nil
}
