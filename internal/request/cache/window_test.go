package cache

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

// testWindow is a download whose chunk i is filled with the byte i.
func testWindow(ctx context.Context, chunks int, spare int64) *window {
	w := &window{spare: new(atomic.Int64), size: int64(chunks) * chunkBytes, storing: true, readers: 1}
	w.spare.Store(spare)
	go func() {
		for i := range chunks {
			chunk, err := w.grow(ctx)
			if err != nil {
				return
			}
			copy(chunk, bytes.Repeat([]byte{byte(i)}, chunkBytes))
			w.change(func() { w.head += chunkBytes })
		}
	}()
	return w
}

func wantHead(t *testing.T, w *window, chunks int64) {
	t.Helper()
	synctest.Wait()
	if w.head != chunks*chunkBytes {
		t.Fatalf("the download is at chunk %d, want %d", w.head/chunkBytes, chunks)
	}
}

func TestWindowFollowsTheStoreWithinItsMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const spare = 2 * chunkBytes
		w := testWindow(t.Context(), 40, spare)
		wantHead(t, w, ownChunks+2)
		if _, err := w.read(t.Context(), 39*chunkBytes, false); !errors.Is(err, errAhead) {
			t.Errorf("far ahead: got %v", err)
		}
		body := &windowBody{ctx: t.Context(), window: w}
		if _, err := io.CopyN(io.Discard, body, w.size-1); err != nil {
			t.Fatal(err)
		}
		if _, err := w.read(t.Context(), 0, false); !errors.Is(err, errBehind) || len(w.chunks) != ownChunks+2 {
			t.Errorf("behind: got %v with %d chunks", err, len(w.chunks))
		}
		var last []byte
		go func() { last, _ = w.read(t.Context(), w.size-1, false) }()
		if synctest.Wait(); last != nil {
			t.Fatal("a reader got the last byte before the digest was verified")
		}
		w.change(func() { w.verified = true })
		if synctest.Wait(); !bytes.Equal(last, []byte{39}) {
			t.Errorf("the last byte is %v", last)
		}
		if w.change(func() { w.ended, w.readers = true, 0 }); w.spare.Load() != spare {
			t.Errorf("%d bytes were given back, want %d", w.spare.Load(), spare)
		}
	})
}

func TestUnstoredWindowFollowsItsReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := testWindow(t.Context(), 40, 0)
		w.change(func() { w.storing = false })
		for i := range int64(30) {
			if p, err := w.read(t.Context(), i*chunkBytes, false); err != nil || len(p) != chunkBytes || p[0] != byte(i) {
				t.Fatalf("chunk %d: got %d bytes, %v", i, len(p), err)
			}
			wantHead(t, w, i+ownChunks)
		}
	})
}
