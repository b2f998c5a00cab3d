package cache

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
)

const (
	chunkBytes = 256 << 10
	ownChunks  = 4   // that a window may always have; it borrows the others
	chunksMax  = 256 // of one window
	// nearBytes is how far ahead of a download a reader waits for it.
	nearBytes = 4 << 20
)

// The places where a window cannot serve a reader.
var (
	errBehind = errors.New("the bytes have left the window")
	errAhead  = errors.New("the download is far from these bytes")
)

// window holds the newest bytes of a download for the store and for any number of readers.
//
//	0 ········ start ───── chunks ───── head ········ size
//
// While the object is stored the download keeps pace with the store, and never waits for a reader. After that it keeps pace
// with the fastest reader. Nobody gets the last byte before the digest has been verified.
type window struct {
	spare *atomic.Int64 // the memory that all windows borrow from

	mu                sync.Mutex
	changed           chan struct{} // nil while nobody waits
	chunks            [][]byte      // bytes below head never change, so readers use them without mu
	borrowed          int
	start, head, size int64
	verified          bool
	err               error

	storing        bool
	stored, demand int64 // the offsets that the store and the fastest reader have asked for
	readers        int
	closed         bool // the download is not needed any more
	ended          bool // the fill has ended
}

// change runs do under the lock, and wakes all who wait.
func (w *window) change(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
	w.wake()
	if w.ended && w.readers == 0 {
		w.trim(0)
	}
}

func (w *window) wake() {
	if w.changed != nil {
		close(w.changed)
		w.changed = nil
	}
}

// wait releases mu until the next change.
func (w *window) wait(ctx context.Context) error {
	if w.changed == nil {
		w.changed = make(chan struct{})
	}
	changed := w.changed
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
	w.spare.Add(int64(w.borrowed) * chunkBytes)
	w.borrowed = 0
}

func (w *window) drop() {
	w.start += int64(len(w.chunks[0]))
	w.chunks[0], w.chunks = nil, w.chunks[1:]
}

// grow waits for room, and returns the chunk for the bytes from head on.
func (w *window) grow(ctx context.Context) ([]byte, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for !w.makeRoom() {
		if err := w.wait(ctx); err != nil {
			return nil, err
		}
	}
	chunk := make([]byte, min(chunkBytes, w.size-w.head))
	w.chunks = append(w.chunks, chunk)
	return chunk, nil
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
	case len(w.chunks) < chunksMax && w.borrow():
		return true
	case w.start+chunkBytes > passed:
		return false
	}
	w.drop()
	return true
}

func (w *window) borrow() bool {
	if w.spare.Add(-chunkBytes) < 0 {
		w.spare.Add(chunkBytes)
		return false
	}
	w.borrowed++
	return true
}

// read waits for the bytes at an offset, and returns at least one.
func (w *window) read(ctx context.Context, offset int64, forStore bool) ([]byte, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case forStore:
		w.stored = offset
	case offset > w.head+nearBytes && w.err == nil:
		return nil, errAhead
	default:
		w.demand = max(w.demand, offset)
	}
	w.wake()
	for {
		end := w.head
		if !w.verified {
			if end = min(end, w.size-1); w.size <= ais.InlineMax {
				end = 0 // so a damaged small object gets an error status
			}
		}
		switch {
		case w.err != nil:
			return nil, w.err
		case offset < w.start:
			return nil, errBehind
		case offset < end:
			p := w.chunks[(offset-w.start)/chunkBytes][(offset-w.start)%chunkBytes:]
			return p[:min(int64(len(p)), end-offset)], nil
		}
		if err := w.wait(ctx); err != nil {
			return nil, err
		}
	}
}

// windowBody reads a window from its start, for the store.
type windowBody struct {
	ctx    context.Context
	window *window
	offset int64
}

func (b *windowBody) Read(p []byte) (int, error) {
	have, err := b.window.read(b.ctx, b.offset, true)
	n := copy(p, have)
	b.offset += int64(n)
	return n, err
}
