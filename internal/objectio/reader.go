package objectio

import (
	"cmp"
	"context"
	"io"
	"iter"
	"sync"

	"github.com/ais/ais"
)

// Reader reads a range of an object. It asks the store for the whole range in one WriteRange, so the store reads large
// pieces, reads ahead, and stops at the end of the range, however little each Read takes. That call runs as a coroutine:
// each of its writes is suspended until Read has copied the bytes out of the store's own buffer.
type Reader struct {
	// Progress, if set, gets the number of bytes of each Read.
	Progress func(bytes int64)

	ctx    context.Context
	object ais.ObjectReader
	offset int64

	mu    sync.Mutex // an HTTP client may still read a request body while its owner closes it
	left  int64
	piece []byte // written by the store, and not yet read
	next  func() ([]byte, bool)
	stop  func()
	err   error
}

// NewReader returns a reader of size bytes from offset. The caller closes it, and then the object.
func NewReader(ctx context.Context, object ais.ObjectReader, offset, size int64) *Reader {
	r := &Reader{ctx: ctx, object: object, offset: offset, left: size}
	if inline := object.Inline(); inline != nil {
		r.piece = inline[offset : offset+size]
	}
	return r
}

func (r *Reader) Read(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.left == 0 {
		return 0, cmp.Or(r.err, io.EOF)
	}
	for len(r.piece) == 0 {
		if r.err != nil {
			return 0, r.err
		}
		if r.next == nil {
			r.next, r.stop = iter.Pull(r.pieces)
		}
		var more bool
		if r.piece, more = r.next(); !more {
			r.err = cmp.Or(r.err, io.ErrUnexpectedEOF)
		}
	}
	n := copy(p, r.piece)
	r.piece = r.piece[n:]
	r.left -= int64(n)
	if r.left == 0 && r.next != nil {
		r.next() // the store returns, and releases its buffers before the write is synced
	}
	if r.err != nil { // a source may find a fault only at its end
		return 0, r.err
	}
	if r.Progress != nil {
		r.Progress(int64(n))
	}
	return n, nil
}

// pieces yields the store's writes, and leaves its error in r.err.
func (r *Reader) pieces(yield func([]byte) bool) {
	r.err = r.object.WriteRange(r.ctx, &yielder{yield: yield}, r.offset, r.left)
}

// Close ends the store's read, if it has not ended.
func (r *Reader) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stop != nil {
		r.stop()
	}
	r.piece = nil
	r.err = io.ErrClosedPipe
}

// yielder is a writer that hands its bytes to the consumer of an iterator.
type yielder struct {
	yield   func([]byte) bool
	stopped bool
}

func (y *yielder) Write(p []byte) (int, error) {
	y.stopped = y.stopped || !y.yield(p)
	if y.stopped {
		return 0, io.ErrClosedPipe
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
