package volume

import (
	"encoding/binary"
	"io"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/compression"
)

// locateMax is the longest range that Locate describes. Its description fits into a short reply between nodes.
const locateMax = 2 << 30

// piece is a range of one extent in a data shard. On the wire it is these fields, little-endian.
type piece struct {
	Shard   ais.VolumeID
	Payload int64  // offset of the extent's payload in the shard
	Stored  uint32 // size of the payload
	Saved   uint32 // by how much the content is longer; 0 unless it is compressed
	Hash    uint64 // of the payload, as the index has it
	From    int64  // in the content
	Size    int64
}

// record returns what the head of the extent says of its payload.
func (p *piece) record() format.Record {
	return format.Record{Stored: format.StoredLen(p.Stored), Logical: format.LogicalLen(p.Stored) + format.LogicalLen(p.Saved), PayloadHash: p.Hash}
}

// Locate describes where a range of the object is stored, so that another node can read it with OpenLocated. It returns
// nil unless the range is unencrypted and lies entirely in extents of coded sets.
func (rd *Reader) Locate(offset, size int64) []byte {
	if rd.row.Kind != rowCommit || rd.row.stub() || len(rd.object.Attributes.Encryption) > 0 || offset < 0 || size > locateMax {
		return nil
	}
	var located []byte
	for size > 0 {
		p, ok := rd.pieceAt(offset, size)
		if !ok {
			return nil
		}
		located, _ = binary.Append(located, binary.LittleEndian, &p) // it has a fixed size
		offset += p.Size
		size -= p.Size
	}
	return located
}

// pieceAt returns the first piece of a range of the object, if that is in a coded set.
func (rd *Reader) pieceAt(offset, size int64) (piece, bool) {
	if size <= 0 {
		return piece{}, false
	}
	x, in, ok := rd.extentOf(offset)
	return x.piece(in, min(size, int64(x.Logical)-in)), ok && x.Place.Volume.Coded()
}

func (x *extentRow) piece(from, size int64) piece {
	return piece{x.Place.Volume, x.Place.Off + int64(x.Place.HeadLen), uint32(x.Stored), uint32(x.Logical) - uint32(x.Stored), x.PayloadHash, from, size}
}

// OpenLocated returns the bytes that Locate has described, and their number. It reads the first of them before it returns.
// Every block is verified against the hashes in the description.
func OpenLocated(shards Shards, located []byte) (io.ReadCloser, int64, error) {
	pieces := make([]piece, len(located)/binary.Size(piece{}))
	if n, err := binary.Decode(located, binary.LittleEndian, pieces); err != nil || n == 0 || n != len(located) {
		return nil, 0, ais.Errorf(ais.Invalid, "malformed location of %d bytes", len(located))
	}
	var size int64
	for _, p := range pieces {
		logical := int64(p.record().Logical)
		if !p.Shard.Coded() || p.Payload < 0 || logical > ais.ExtentMax || p.From < 0 || p.From >= logical || p.Size <= 0 || p.Size > logical-p.From {
			return nil, 0, ais.Errorf(ais.Invalid, "invalid location %+v", p)
		}
		size += p.Size
	}
	r := newLocatedReader(shards, pieces)
	if slices.ContainsFunc(pieces, func(p piece) bool { return p.Saved > 0 }) {
		r.ahead.codec = compression.NewCodec(0) // the node may have no store
	}
	r.ahead.plain = true                  // Locate describes no encrypted object
	if b, ok := shards.(BulkShards); ok { // the object may be deleted during the download
		for _, p := range pieces {
			set, _ := p.Shard.Shard()
			r.held = append(r.held, b.Pin(set))
		}
	}
	if err := r.fill(); err != nil {
		_ = r.Close()
		return nil, 0, err
	}
	return r, size, nil
}

// BulkShards is an optional extension of Shards, for downloads.
type BulkShards interface {
	// Bulk permits a reader to hold a whole extent in memory until it calls release. It returns nil if too many do.
	Bulk() (release func())
	// Pin keeps a set from being freed until unpin is called.
	Pin(set ais.SetID) (unpin func())
}

// locatedReader reads pieces one after another.
type locatedReader struct {
	current *pieceReader
	pieces  []piece // those after current
	ahead   prefetcher
	held    []func() // give back what BulkShards has granted
}

// newLocatedReader takes pieces over.
func newLocatedReader(shards Shards, pieces []piece) *locatedReader {
	return &locatedReader{current: &pieceReader{}, pieces: pieces, ahead: prefetcher{pieceSource: pieceSource{shards: shards}}}
}

// WriteTo saves the copy that Read makes.
func (r *locatedReader) WriteTo(w io.Writer) (sent int64, err error) {
	for {
		n, err := r.current.sendTo(w)
		sent += n
		if err != nil || len(r.pieces) == 0 {
			return sent, err
		}
		if err := r.fill(); err != nil {
			return sent, err
		}
	}
}

func (r *locatedReader) Read(p []byte) (int, error) {
	if err := r.fill(); err != nil {
		return 0, err
	}
	n := copy(p, r.current.ready)
	r.current.ready = r.current.ready[n:]
	return n, nil
}

// fill makes some bytes ready.
func (r *locatedReader) fill() error {
	if !r.current.ended() {
		return r.current.fill()
	}
	if len(r.pieces) == 0 {
		return io.EOF
	}
	r.current.close()
	next, err := r.ahead.open(r.pieces[0], r.following)
	if err != nil {
		return err
	}
	r.current = next
	r.pieces = r.pieces[1:]
	return nil
}

// following returns the piece that begins so many bytes after the one that fill opens.
func (r *locatedReader) following(skip int64) (piece, bool) {
	for _, p := range r.pieces[1:] {
		if skip == 0 {
			return p, true
		}
		skip -= p.Size
	}
	return piece{}, false
}

func (r *locatedReader) Close() error {
	r.release()
	return nil
}

func (r *locatedReader) release() {
	r.current.close()
	r.ahead.close()
	for _, release := range r.held {
		release()
	}
	r.pieces = nil
	r.held = nil
}
