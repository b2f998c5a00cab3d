package sse

import (
	"context"
	"io"
	"slices"

	"github.com/ais/ais"
)

// reader decrypts what it reads. It implements ais.ObjectReader.
type reader struct {
	ais.ObjectReader
	key    *Key
	pieces []Piece
	ends   []int64
	stream *Stream // of the piece that was read last
	piece  int     // which that is
	plain  []byte  // of Inline
	buf    []byte
}

// decryptedAtOnce is the size of the buffer through which bytes go to a client.
const decryptedAtOnce = 32 << 10

// Read gives the bytes of an object in the clear. e is its envelope, key what the envelope held; the key belongs to the reader
// from then on. Closing it closes r and forgets the key.
func Read(r ais.ObjectReader, e *Envelope, key *Key) (ais.ObjectReader, error) {
	d, size := &reader{ObjectReader: r, key: key, pieces: e.pieces, ends: e.ends}, int64(0)
	if !e.InPieces {
		d.pieces, d.ends = []Piece{{Size: r.Object().Size}}, []int64{r.Object().Size}
	}
	if len(d.ends) > 0 {
		size = d.ends[len(d.ends)-1]
	}
	if size != r.Object().Size {
		return nil, damaged("the pieces do not match the object")
	}
	return d, nil
}

// each calls do for each piece of a range: with its stream, where in the piece the range begins, where in the object,
// and how many bytes of it are wanted.
func (r *reader) each(offset, size int64, do func(s *Stream, in, offset, size int64) error) error {
	for size > 0 {
		i, _ := slices.BinarySearch(r.ends, offset+1)
		p := &r.pieces[i]
		in := offset - (r.ends[i] - p.Size)
		if r.stream == nil || r.piece != i {
			var err error
			if r.stream, err = r.key.Stream(p.Write); err != nil {
				return err
			}
			r.piece = i
		}
		n := min(size, p.Size-in)
		if err := do(r.stream, in, offset, n); err != nil {
			return err
		}
		offset, size = offset+n, size-n
	}
	return nil
}

// Inline implements ais.ObjectReader.
func (r *reader) Inline() []byte {
	inline := r.ObjectReader.Inline()
	if inline == nil || r.plain != nil {
		return r.plain
	}
	plain := make([]byte, len(inline))
	if r.each(0, int64(len(inline)), func(s *Stream, in, offset, size int64) error {
		s.XOR(plain[offset:], inline[offset:offset+size], in)
		return nil
	}) != nil {
		return nil // WriteRange tells why
	}
	r.plain = plain
	return plain
}

// WriteRange implements ais.ObjectReader.
func (r *reader) WriteRange(ctx context.Context, w io.Writer, offset, size int64) error {
	if offset < 0 || size < 0 || offset+size > r.Object().Size {
		return ais.Errorf(ais.Invalid, "range %d+%d of an object of %d bytes", offset, size, r.Object().Size)
	}
	if r.buf == nil {
		r.buf = make([]byte, min(decryptedAtOnce, r.Object().Size))
	}
	return r.each(offset, size, func(s *Stream, in, offset, size int64) error {
		return r.ObjectReader.WriteRange(ctx, &decrypting{w: w, stream: s, at: in, buf: r.buf}, offset, size)
	})
}

// Close implements ais.ObjectReader.
func (r *reader) Close() error {
	r.key.Wipe()
	return r.ObjectReader.Close()
}

// decrypting passes bytes on in the clear. What it is given it leaves as it is: it may be the store's.
type decrypting struct {
	w      io.Writer
	stream *Stream
	at     int64 // in the piece
	buf    []byte
}

func (d *decrypting) Write(p []byte) (done int, err error) {
	for len(p) > 0 {
		n := min(len(p), len(d.buf))
		d.stream.XOR(d.buf[:n], p[:n], d.at)
		k, err := d.w.Write(d.buf[:n])
		done, d.at = done+k, d.at+int64(k)
		if err != nil {
			return done, err
		}
		p = p[n:]
	}
	return done, nil
}
