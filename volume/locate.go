package volume

import (
	"encoding/binary"
	"io"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/bufpool"
	"github.com/ais/ais/volume/format"
)

// locateMax is the longest range that Locate describes. Its description fits into a short reply between nodes.
const locateMax = 2 << 30

// piece is a range of one extent in a data shard. On the wire it is these fields, little-endian.
type piece struct {
	Shard   ais.VolumeID
	Payload int64  // offset of the extent's payload in the shard
	Stored  int64  // size of the payload
	Hash    uint64 // of the payload, as the index has it
	From    int64  // in the payload
	Size    int64
}

// Locate describes where a range of the object is stored, so that another node can read it with OpenLocated. It returns
// nil unless the range is unencrypted and lies entirely in extents of coded sets.
func (rd *Reader) Locate(offset, size int64) []byte {
	if rd.row.Kind != rowCommit || rd.row.stub() || len(rd.object.Attributes.Encryption) > 0 || offset < 0 || size > locateMax {
		return nil
	}
	var located []byte
	parts, offset := rd.from(offset)
	for i := 0; i < len(parts) && size > 0; i++ {
		part := &parts[i]
		for offset < int64(part.Size) && size > 0 {
			x, ok := rd.codedExtent(part.Write, uint32(offset/int64(part.ExtentSize)))
			from := offset % int64(part.ExtentSize)
			if !ok || from >= x.Stored {
				return nil
			}
			p := piece{x.Place.Volume, x.Place.Off + int64(x.Place.HeadLen), x.Stored, x.PayloadHash, from, min(size, x.Stored-from)}
			located, _ = binary.Append(located, binary.LittleEndian, &p) // it has a fixed size
			offset, size = offset+p.Size, size-p.Size
		}
		offset -= int64(part.Size)
	}
	if size > 0 {
		return nil
	}
	return located
}

func (rd *Reader) codedExtent(w ais.WriteID, sequence uint32) (extentRow, bool) {
	if int(sequence) < len(rd.extents) {
		return rd.extents[sequence], rd.extents[sequence].Place.Volume.Coded()
	}
	x, ok, _ := rd.s.extentAt(rd.s.db, w, sequence) // the ordinary read reports an error
	return x, ok && x.Place.Volume.Coded()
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
		if !p.Shard.Coded() || p.Payload < 0 || p.Stored > ais.ExtentMax || p.From < 0 || p.From >= p.Stored || p.Size <= 0 || p.Size > p.Stored-p.From {
			return nil, 0, ais.Errorf(ais.Invalid, "invalid location %+v", p)
		}
		size += p.Size
	}
	r := newLocatedReader(shards, pieces)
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

type locatedReader struct {
	shards Shards
	pieces []piece       // what is still to be read
	table  *format.Table // of pieces[0]; nil until it is read
	buf    []byte
	ready  []byte   // the part of buf that is verified and unread
	held   []func() // give back what BulkShards has granted
}

// newLocatedReader takes pieces over.
func newLocatedReader(shards Shards, pieces []piece) *locatedReader {
	r, size := &locatedReader{shards: shards, pieces: pieces}, readChunk
	if b, ok := shards.(BulkShards); ok && slices.ContainsFunc(pieces, func(p piece) bool { return p.Size > readChunk }) {
		if release := b.Bulk(); release != nil {
			size, r.held = ais.ExtentMax, append(r.held, release)
		}
	}
	r.buf = bufpool.Get(size + tableMax)
	return r
}

// tableMax is room for the block table of an extent.
const tableMax = 4 << 10

// WriteTo saves the copy that Read makes.
func (r *locatedReader) WriteTo(w io.Writer) (sent int64, err error) {
	for err == nil {
		if len(r.ready) > 0 {
			n, err := w.Write(r.ready)
			if sent, r.ready = sent+int64(n), r.ready[n:]; err != nil {
				return sent, ais.Errorf(ais.Canceled, "send: %w", err)
			}
		}
		if len(r.pieces) == 0 {
			break
		}
		err = r.fill()
	}
	return sent, err
}

func (r *locatedReader) Read(p []byte) (int, error) {
	if len(r.ready) == 0 {
		if err := r.fill(); err != nil {
			return 0, err
		}
	}
	n := copy(p, r.ready)
	r.ready = r.ready[n:]
	return n, nil
}

// fill reads and verifies the next blocks. If they reach the end of the payload, the block table comes with them.
func (r *locatedReader) fill() error {
	if len(r.pieces) == 0 {
		return io.EOF
	}
	p := &r.pieces[0]
	start := p.From - p.From%ais.BlockSize
	end := min(start+int64(len(r.buf)-tableMax), (p.From+p.Size+ais.BlockSize-1)/ais.BlockSize*ais.BlockSize, p.Stored)
	record := format.Record{Stored: uint64(p.Stored), PayloadHash: p.Hash}
	parse := func(raw []byte) error {
		table, err := format.ParseTable(&record, raw)
		if err == nil {
			r.table = &table
		}
		return err
	}
	chunk := r.buf[:end-start]
	read, together := chunk, r.table == nil && end == p.Stored
	if together {
		read = r.buf[:len(chunk)+record.TableLen()]
	} else if r.table == nil {
		raw := make([]byte, record.TableLen())
		if err := readShardChecked(r.shards, p.Shard, raw, p.Payload+p.Stored, func() error { return parse(raw) }); err != nil {
			return err
		}
	}
	err := readShardChecked(r.shards, p.Shard, read, p.Payload+start, func() error {
		if together {
			if err := parse(read[len(chunk):]); err != nil {
				return err
			}
		}
		return verifyBlocks(r.table, start, chunk)
	})
	if err != nil {
		return err
	}
	r.ready = chunk[p.From-start : min(p.From+p.Size, end)-start]
	if p.From, p.Size = p.From+int64(len(r.ready)), p.Size-int64(len(r.ready)); p.Size == 0 {
		r.pieces, r.table = r.pieces[1:], nil
	}
	return nil
}

func (r *locatedReader) Close() error {
	r.release()
	return nil
}

func (r *locatedReader) release() {
	bufpool.Put(r.buf)
	for _, release := range r.held {
		release()
	}
	*r = locatedReader{}
}
