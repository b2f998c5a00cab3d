package volume

import (
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/compression"
)

// tableMax is room for the block table of an extent.
const tableMax = 4 << 10

// pieceSource is where the pieces of one object are read from, and how.
type pieceSource struct {
	shards Shards
	local  *file // if set, the extent is in this volume instead of a shard
	plain  bool  // the object is not encrypted
	codec  *compression.Codec
}

// pieceReader reads, verifies and decompresses one piece.
type pieceReader struct {
	pieceSource
	rest  piece  // what is still to be read
	ready []byte // content that is verified and unread

	table   *format.Table // nil until it is read
	buf     []byte        // stored bytes, then tableMax for the table
	loaded  span          // the verified part of the payload that buf begins with
	release func()        // of the permit to read the piece at once; nil if it is read in small steps

	directory *compression.Directory // nil until it is read
	decoded   []byte                 // holds ready if the extent is compressed
}

// newPieceReader takes the permit over.
func newPieceReader(from pieceSource, p piece, release func()) *pieceReader {
	size := readChunk
	if release != nil {
		size = ais.ExtentMax
	}
	return &pieceReader{pieceSource: from, rest: p, buf: bufpool.Get(size + tableMax), release: release}
}

func (r *pieceReader) ended() bool { return len(r.ready) == 0 && r.rest.Size == 0 }

// hasLoadedAll reports whether the rest of the piece needs no further read.
func (r *pieceReader) hasLoadedAll() bool {
	return r.rest.Size == 0 || r.isLoaded(0, int64(r.rest.Stored))
}

func (r *pieceReader) isLoaded(from, to int64) bool {
	return r.loaded.From <= from && to <= r.loaded.To
}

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

// fill makes the next blocks ready, unless some are.
func (r *pieceReader) fill() error {
	if len(r.ready) > 0 {
		return nil
	}
	p := &r.rest
	next := r.nextBlocks
	if p.Saved > 0 {
		next = r.nextDecoded
	}
	blocks, err := next()
	if err != nil {
		return err
	}
	skip := p.From % ais.BlockSize
	r.ready = blocks[skip:min(skip+p.Size, int64(len(blocks)))]
	p.From += int64(len(r.ready))
	p.Size -= int64(len(r.ready))
	return nil
}

// nextBlocks returns the content from the start of the block that the rest of the piece begins in.
func (r *pieceReader) nextBlocks() ([]byte, error) {
	err := r.load(r.rest.From, r.rest.From+r.rest.Size)
	return r.buf[:r.loaded.To-r.loaded.From], err
}

// nextDecoded is nextBlocks for a compressed extent. It decodes no block outside the piece.
func (r *pieceReader) nextDecoded() (content []byte, err error) {
	if err := r.loadDirectory(); err != nil {
		return nil, err
	}
	first := int(r.rest.From / ais.BlockSize)
	last := int((r.rest.From + r.rest.Size - 1) / ais.BlockSize)
	_, end := r.directory.Block(last)
	if r.decoded == nil {
		r.decoded = bufpool.Get(readChunk)
	}
	content = r.decoded[:0]
	for i := first; i <= last && len(content) < readChunk; i++ {
		from, to := r.directory.Block(i)
		if !r.isLoaded(from, to) {
			if err := r.load(from, end); err != nil {
				return nil, err
			}
		}
		content, err = r.codec.Decode(content, r.directory, i, r.buf[from-r.loaded.From:to-r.loaded.From])
		if err != nil {
			return nil, err
		}
	}
	return content, nil
}

// loadDirectory reads the end of a compressed payload, or all of it if the piece needs all and it fits.
func (r *pieceReader) loadDirectory() (err error) {
	if r.directory != nil {
		return nil
	}
	record := r.rest.record()
	end := int64(record.Stored)
	from := max(0, end-compression.DirectoryLen(record.Logical))
	if r.rest.Size == int64(record.Logical) && end <= r.room() {
		from = 0
	}
	if err := r.load(from, end); err != nil {
		return err
	}
	r.directory, err = compression.ParseDirectory(r.buf[:end-r.loaded.From], record.Stored, record.Logical)
	return err
}

// room is how many bytes of the payload buf can hold.
func (r *pieceReader) room() int64 { return int64(len(r.buf) - tableMax) }

// load reads and verifies the blocks that hold a range of the payload, as many as fit. If they reach its end, the block
// table comes with them.
func (r *pieceReader) load(from, to int64) error {
	p := &r.rest
	record := p.record()
	stored := int64(record.Stored)
	start := from - from%ais.BlockSize
	end := min(start+r.room(), (to+ais.BlockSize-1)/ais.BlockSize*ais.BlockSize, stored)
	raw := r.buf[r.room():][:record.TableLen()]
	parse := func() error {
		table, err := format.ParseTable(&record, raw)
		if err == nil {
			r.table = &table
		}
		return err
	}
	chunk := r.buf[:end-start]
	read := chunk
	together := r.table == nil && end == stored
	if together {
		read = r.buf[:len(chunk)+len(raw)]
	} else if r.table == nil {
		if err := r.read(r.shards, raw, stored, parse); err != nil {
			return err
		}
	}
	shards := r.shards
	if r.plain {
		shards = withPlain(shards, p)
	}
	r.loaded = span{}
	err := r.read(shards, read, start, func() error {
		if together {
			copy(raw, read[len(chunk):])
			if err := parse(); err != nil {
				return err
			}
		}
		return verifyBlocks(r.table, start, chunk)
	})
	if err == nil {
		r.loaded = span{start, end}
	}
	return err
}

// read reads bytes from an offset of the payload. check must verify them all.
func (r *pieceReader) read(shards Shards, p []byte, off int64, check func() error) error {
	if r.local != nil {
		return r.local.readThen(p, r.rest.Payload+off, check)
	}
	return readShardChecked(shards, r.rest.Shard, p, r.rest.Payload+off, check)
}

// close may be called twice.
func (r *pieceReader) close() {
	bufpool.Put(r.buf)
	if r.decoded != nil {
		bufpool.Put(r.decoded)
	}
	if r.release != nil {
		r.release()
	}
	*r = pieceReader{}
}
