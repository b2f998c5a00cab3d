package volume

import (
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/mountpath/volume/format"
)

// tableMax is room for the block table of an extent.
const tableMax = 4 << 10

// pieceReader reads and verifies one piece.
type pieceReader struct {
	shards  Shards
	plain   bool
	rest    piece         // what is still to be read
	table   *format.Table // nil until it is read
	buf     []byte
	ready   []byte // the part of buf that is verified and unread
	release func() // of the permit to read the piece at once; nil if it is read in small steps
}

// newPieceReader takes the permit over.
func newPieceReader(shards Shards, plain bool, p piece, release func()) *pieceReader {
	size := readChunk
	if release != nil {
		size = ais.ExtentMax
	}
	return &pieceReader{shards: shards, plain: plain, rest: p, buf: bufpool.Get(size + tableMax), release: release}
}

func (r *pieceReader) ended() bool { return len(r.ready) == 0 && r.rest.Size == 0 }

// sendTo writes all that is left of the piece.
func (r *pieceReader) sendTo(w io.Writer) (sent int64, err error) {
	for !r.ended() {
		if err := r.fill(); err != nil {
			return sent, err
		}
		n, err := w.Write(r.ready)
		sent += int64(n)
		r.ready = r.ready[n:]
		if err != nil {
			return sent, ais.Errorf(ais.Canceled, "send: %w", err)
		}
	}
	return sent, nil
}

// fill reads and verifies the next blocks, unless some are ready. If they reach the end of the payload, the block table
// comes with them.
func (r *pieceReader) fill() error {
	if len(r.ready) > 0 {
		return nil
	}
	p := &r.rest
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
	read := chunk
	together := r.table == nil && end == p.Stored
	if together {
		read = r.buf[:len(chunk)+record.TableLen()]
	} else if r.table == nil {
		raw := make([]byte, record.TableLen())
		if err := readShardChecked(r.shards, p.Shard, raw, p.Payload+p.Stored, func() error { return parse(raw) }); err != nil {
			return err
		}
	}
	shards := r.shards
	if r.plain {
		shards = withPlain(shards, p)
	}
	err := readShardChecked(shards, p.Shard, read, p.Payload+start, func() error {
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
	p.From += int64(len(r.ready))
	p.Size -= int64(len(r.ready))
	return nil
}

// close may be called twice.
func (r *pieceReader) close() {
	bufpool.Put(r.buf)
	if r.release != nil {
		r.release()
	}
	*r = pieceReader{}
}
