package cache

import (
	"context"
	"errors"
	"io"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

const (
	chunkBytes = 256 << 10
	ownChunks  = 4   // that a window may always have; it borrows the others
	chunksMax  = 256 // of one window
	// nearBytes is how far ahead of a download a reader waits for it.
	nearBytes = 4 << 20
	// unhashedMax is how far a download runs ahead of its digest. The bytes are then still in the processor's cache.
	unhashedMax = 2 << 20
)

// The places where a window cannot serve a reader.
var (
	errBehind = errors.New("the bytes have left the window")
	errAhead  = errors.New("the download is far from these bytes")
)

// consumer is who reads from a window.
type consumer int

const (
	forClient consumer = iota
	forStore
	forDigest
)

// window holds the newest bytes of a download for its digest, for the store and for any number of readers.
//
//	0 ········ start ───── chunks ───── head ········ size
//
// While the object is stored the download keeps pace with the store, and never waits for a reader. After that it keeps pace
// with the fastest reader. It always keeps pace with the digest, and nobody else gets the last byte before that is verified.
type window struct {
	memory *windowMemory

	mu                sync.Mutex
	grown, passed     signal   // consumers wait for the first, and the download for the second
	chunks            []*chunk // bytes below head never change, so consumers use them without mu
	borrowed          int
	start, head, size int64
	verified          bool
	err               error

	storing                bool
	hashed, stored, demand int64 // the offsets that the digest, the store and the fastest reader have asked for
	readers                int
	closed                 bool // the download is not needed any more
	ended                  bool // the fill has ended
}

// signal wakes those who wait for a change. The window's lock guards it.
type signal struct {
	changed chan struct{} // nil while nobody waits
}

func (s *signal) wake() {
	if s.changed != nil {
		close(s.changed)
		s.changed = nil
	}
}

// change runs do under the lock, and wakes all who wait.
func (w *window) change(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
	w.grown.wake()
	w.passed.wake()
	if w.ended && w.readers == 0 {
		w.trim(0)
	}
}

// wait releases mu until the next signal.
func (w *window) wait(ctx context.Context, s *signal) error {
	if s.changed == nil {
		s.changed = make(chan struct{})
	}
	changed := s.changed
	w.mu.Unlock()
	defer w.mu.Lock()
	if !flow.Wait(ctx, changed) {
		return canceled(ctx)
	}
	return nil
}

// trim drops the oldest chunks down to at most ownChunks, and gives back what was borrowed.
func (w *window) trim(keep int) {
	for len(w.chunks) > keep {
		w.drop()
	}
	w.memory.spare.Add(int64(w.borrowed) * chunkBytes)
	w.borrowed = 0
}

func (w *window) drop() {
	w.start = min(w.start+chunkBytes, w.size)
	w.chunks[0].release()
	w.chunks[0], w.chunks = nil, w.chunks[1:]
}

// grow waits for room, and returns the buffer for the bytes from head on.
func (w *window) grow(ctx context.Context) ([]byte, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for !w.makeRoom() {
		if err := w.wait(ctx, &w.passed); err != nil {
			return nil, err
		}
	}
	c := w.memory.newChunk(w.size)
	w.chunks = append(w.chunks, c)
	return c.bytes[:min(chunkBytes, w.size-w.head)], nil
}

func (w *window) makeRoom() bool {
	passed := w.stored
	if !w.storing {
		passed = w.demand
	}
	switch {
	case len(w.chunks) < ownChunks:
		return true
	case !w.storing && w.head >= passed+ownChunks*chunkBytes:
		return false
	case w.head >= w.hashed+unhashedMax:
		return false
	case len(w.chunks) < chunksMax && w.borrow():
		return true
	case w.start+chunkBytes > min(passed, w.hashed):
		return false
	}
	w.drop()
	return true
}

func (w *window) borrow() bool {
	if w.memory.spare.Add(-chunkBytes) < 0 {
		w.memory.spare.Add(chunkBytes)
		return false
	}
	w.borrowed++
	return true
}

// read waits for the bytes at an offset, and returns at least one. The caller releases them.
func (w *window) read(ctx context.Context, offset int64, who consumer) (view, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case who == forDigest:
		w.hashed = offset
	case who == forStore:
		w.stored = offset
	case offset > w.head+nearBytes && w.err == nil:
		return view{}, errAhead
	default:
		w.demand = max(w.demand, offset)
	}
	if offset%chunkBytes == 0 || who == forClient && !w.storing { // nothing else makes room
		w.passed.wake()
	}
	for {
		end := w.head
		if !w.verified && who != forDigest {
			if end = min(end, w.size-1); w.size <= ais.InlineMax {
				end = 0 // so a damaged small object gets an error status
			}
		}
		switch {
		case w.err != nil:
			return view{}, w.err
		case offset < w.start:
			return view{}, errBehind
		case offset < end:
			c := w.chunks[(offset-w.start)/chunkBytes]
			c.users.Add(1)
			p := c.bytes[(offset-w.start)%chunkBytes:]
			return view{p[:min(int64(len(p)), end-offset)], c}, nil
		}
		if err := w.wait(ctx, &w.grown); err != nil {
			return view{}, err
		}
	}
}

// hash writes the whole download to a digest, which never fails.
func (w *window) hash(ctx context.Context, digest io.Writer) error {
	for offset := int64(0); offset < w.size; {
		have, err := w.read(ctx, offset, forDigest)
		if err != nil {
			return err
		}
		_, _ = digest.Write(have.bytes)
		offset += int64(len(have.bytes))
		have.release()
	}
	return nil
}

// windowBody reads a window from its start, for the store.
type windowBody struct {
	ctx    context.Context
	window *window
	offset int64
}

func (b *windowBody) Read(p []byte) (int, error) {
	have, err := b.window.read(b.ctx, b.offset, forStore)
	defer have.release()
	n := copy(p, have.bytes)
	b.offset += int64(n)
	return n, err
}
