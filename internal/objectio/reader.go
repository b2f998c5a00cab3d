package objectio

import (
	"context"
	"io"

	"github.com/ais/ais"
)

// Reader reads a range of an object. Each Read asks the store for the bytes that fit, so it needs no goroutine and no
// buffer.
type Reader struct {
	// Progress, if set, gets the number of bytes of each Read.
	Progress func(bytes int64)

	ctx          context.Context
	object       ais.ObjectReader
	offset, size int64 // of what is left
}

// NewReader returns a reader of size bytes from offset. The caller still closes the object.
func NewReader(ctx context.Context, object ais.ObjectReader, offset, size int64) *Reader {
	return &Reader{ctx: ctx, object: object, offset: offset, size: size}
}

func (r *Reader) Read(p []byte) (int, error) {
	if r.size == 0 {
		return 0, io.EOF
	}
	p = p[:min(int64(len(p)), r.size)]
	if inline := r.object.Inline(); inline != nil {
		copy(p, inline[r.offset:])
	} else if err := Fill(r.ctx, r.object, p, r.offset); err != nil {
		return 0, err
	}
	r.offset += int64(len(p))
	r.size -= int64(len(p))
	if r.Progress != nil {
		r.Progress(int64(len(p)))
	}
	return len(p), nil
}

// Fill reads len(p) bytes of an object from offset.
func Fill(ctx context.Context, object ais.ObjectReader, p []byte, offset int64) error {
	w := window{left: p}
	if err := object.WriteRange(ctx, &w, offset, int64(len(p))); err != nil {
		return err
	}
	if len(w.left) > 0 {
		return io.ErrUnexpectedEOF
	}
	return nil
}

// window is a writer onto a slice.
type window struct{ left []byte }

func (w *window) Write(p []byte) (int, error) {
	n := copy(w.left, p)
	w.left = w.left[n:]
	if n < len(p) {
		return n, io.ErrShortWrite
	}
	return n, nil
}
