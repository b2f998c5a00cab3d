package cache

import (
	"bytes"
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
)

// testWindow is a download whose chunk i is filled with the byte i.
func testWindow(ctx context.Context, chunks int, spare int64) *window {
	w := unhashedWindow(ctx, chunks, spare)
	go func() { _ = w.hash(ctx, io.Discard) }() // it fails when the test ends
	return w
}

func unhashedWindow(ctx context.Context, chunks int, spare int64) *window {
	w := &window{memory: &windowMemory{}, size: int64(chunks) * chunkBytes, storing: true, readers: 1}
	w.memory.spare.Store(spare)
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
		if _, err := w.read(t.Context(), 39*chunkBytes, forClient); !errors.Is(err, errAhead) {
			t.Errorf("far ahead: got %v", err)
		}
		body := &windowBody{ctx: t.Context(), window: w}
		if _, err := io.CopyN(io.Discard, body, w.size-1); err != nil {
			t.Fatal(err)
		}
		if _, err := w.read(t.Context(), 0, forClient); !errors.Is(err, errBehind) || len(w.chunks) != ownChunks+2 {
			t.Errorf("behind: got %v with %d chunks", err, len(w.chunks))
		}
		var last view
		go func() { last, _ = w.read(t.Context(), w.size-1, forClient) }()
		if synctest.Wait(); last.bytes != nil {
			t.Fatal("a reader got the last byte before the digest was verified")
		}
		w.change(func() { w.verified = true })
		if synctest.Wait(); !bytes.Equal(last.bytes, []byte{39}) {
			t.Errorf("the last byte is %v", last.bytes)
		}
		if w.change(func() { w.ended, w.readers = true, 0 }); w.memory.spare.Load() != spare {
			t.Errorf("%d bytes were given back, want %d", w.memory.spare.Load(), spare)
		}
	})
}

func TestUnstoredWindowFollowsItsReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := testWindow(t.Context(), 40, 0)
		w.change(func() { w.storing = false })
		for i := range int64(30) {
			if p, err := w.read(t.Context(), i*chunkBytes, forClient); err != nil || len(p.bytes) != chunkBytes || p.bytes[0] != byte(i) {
				t.Fatalf("chunk %d: got %d bytes, %v", i, len(p.bytes), err)
			}
			wantHead(t, w, i+ownChunks)
		}
	})
}

func TestDownloadRunsAheadOfItsDigestAndDropsNothingUnhashed(t *testing.T) {
	for spare, ahead := range map[int64]int64{0: ownChunks, 40 * chunkBytes: unhashedMax / chunkBytes} {
		synctest.Test(t, func(t *testing.T) {
			w := unhashedWindow(t.Context(), 40, spare)
			go func() { _, _ = io.CopyN(io.Discard, &windowBody{ctx: t.Context(), window: w}, w.size-1) }()
			wantHead(t, w, ahead)
			var hashed bytes.Buffer
			if err := w.hash(t.Context(), &hashed); err != nil || int64(hashed.Len()) != w.size {
				t.Fatalf("%d bytes were hashed: %v", hashed.Len(), err)
			}
			for i := range 40 {
				if bytes.Count(hashed.Next(chunkBytes), []byte{byte(i)}) != chunkBytes {
					t.Errorf("chunk %d has other bytes", i)
				}
			}
		})
	}
}

func TestChunksAreRecycledButNotUnderAReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const chunks = 80
		w := testWindow(t.Context(), chunks, 0)
		held, err := w.read(t.Context(), chunkBytes, forClient)
		if err != nil {
			t.Fatal(err)
		}
		buffers := map[*chunk]bool{}
		for i := range int64(chunks) {
			have, err := w.read(t.Context(), i*chunkBytes, forStore)
			if err != nil || have.bytes[0] != byte(i) {
				t.Fatalf("chunk %d: %v, or other bytes", i, err)
			}
			buffers[have.chunk] = true
			have.release()
		}
		if bytes.Count(held.bytes, []byte{1}) != chunkBytes {
			t.Error("the bytes of a slow reader have changed")
		}
		if len(buffers) > chunks*3/4 { // a pool may drop some
			t.Errorf("%d chunks took %d buffers", chunks, len(buffers))
		}
	})
}
