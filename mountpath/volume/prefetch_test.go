package volume

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume/format"
)

// spareShelf grants permits, and watches the reads.
type spareShelf struct {
	Shards
	spares int // the most permits in use at which Spare grants another

	mu                   sync.Mutex
	permits, permitsMost int
	reading, readingMost int
	offsets              []int64
	bytes                int
	takes                func() // lets the time of a read pass
}

func (h *spareShelf) Pin(ais.SetID) func() { return func() {} }

func (h *spareShelf) Bulk() func() {
	h.permits++
	h.permitsMost = max(h.permitsMost, h.permits)
	return func() { h.permits-- }
}

func (h *spareShelf) Spare() func() {
	if h.permits > h.spares {
		return nil
	}
	return h.Bulk()
}

func (h *spareShelf) ReadShard(v ais.VolumeID, p []byte, off int64) error {
	h.mu.Lock()
	h.reading++
	h.readingMost = max(h.readingMost, h.reading)
	h.offsets = append(h.offsets, off)
	h.bytes += len(p)
	h.mu.Unlock()
	if h.takes != nil {
		h.takes()
	}
	h.mu.Lock()
	h.reading--
	h.mu.Unlock()
	return h.Shards.ReadShard(v, p, off)
}

// repeatedExtent is a shard that has the same extent at every multiple of its size, except at damaged.
type repeatedExtent struct {
	Shards
	record  []byte // payload and table
	damaged int64
}

func (x repeatedExtent) ReadShard(_ ais.VolumeID, p []byte, off int64) error {
	copy(p, x.record[off%int64(len(x.record)):])
	if off == x.damaged {
		p[0] ^= 1
	}
	return nil
}

// longDownload has so many equal extents. The one with the number damaged, counted from 0, does not match its hash.
func longDownload(t *testing.T, extents, damaged, spares int, latency time.Duration) (*locatedReader, *spareShelf) {
	payload := noise(1, ais.ExtentMax)
	var table []byte
	for block := range slices.Chunk(payload, ais.BlockSize) {
		table = format.AppendTableEntry(table, block)
	}
	record := append(payload, table...)
	shards := &spareShelf{Shards: repeatedExtent{record: record, damaged: int64(damaged * len(record))}, spares: spares}
	shards.takes = func() { _ = flow.Sleep(t.Context(), latency) }
	var pieces []piece
	for i := range extents {
		pieces = append(pieces, piece{Payload: int64(i * len(record)), Stored: ais.ExtentMax, Hash: format.HashBlock(table), Size: ais.ExtentMax})
	}
	return newLocatedReader(shards, pieces), shards
}

func (h *spareShelf) wantIdle(t *testing.T) {
	t.Helper()
	if h.permits != 0 || h.reading != 0 {
		t.Errorf("%d permits are held, and %d reads run", h.permits, h.reading)
	}
}

func TestPrefetchOverlapsOnlyFastReads(t *testing.T) {
	const extents = 12
	for _, c := range []struct {
		name           string
		spares         int
		latency        time.Duration
		reads, permits int // at once
	}{
		{"fast", extents, time.Millisecond, prefetchMax, prefetchMax + 1},
		{"hard disk", extents, slowRead, 1, 2},
		{"little memory", 1, time.Millisecond, 1, 2},
		{"no memory", 0, time.Millisecond, 1, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, shards := longDownload(t, extents, -1, c.spares, c.latency)
			sent, err := r.WriteTo(io.Discard)
			r.release()
			if err != nil || sent != extents*ais.ExtentMax || len(shards.offsets) != extents {
				t.Errorf("%s: %d bytes in %d reads, %v; want each extent once", c.name, sent, len(shards.offsets), err)
			}
			if shards.readingMost != c.reads || shards.permitsMost != c.permits {
				t.Errorf("%s: %d reads and %d permits at once, want %d and %d", c.name, shards.readingMost, shards.permitsMost, c.reads, c.permits)
			}
			if c.reads == 1 && !slices.IsSorted(shards.offsets) {
				t.Errorf("%s: the reads came in the order %v", c.name, shards.offsets)
			}
			shards.wantIdle(t)
		})
	}
}

func TestAbandonedDownloadWastesLittle(t *testing.T) {
	for begun, wasted := range map[int]int{1: 0, 2: 0, 3: 1, 5: 2, 9: prefetchMax} {
		synctest.Test(t, func(t *testing.T) {
			r, shards := longDownload(t, 20, -1, 20, time.Millisecond)
			if _, err := io.CopyN(io.Discard, r, int64(begun)*ais.ExtentMax-1); err != nil {
				t.Fatal(err)
			}
			r.release()
			shards.wantIdle(t)
			if got := len(shards.offsets) - begun; got != wasted {
				t.Errorf("after %d extents, %d more were read, want %d", begun, got, wasted)
			}
		})
	}
}

func TestPrefetchedDamageEndsTheDownloadAtItsPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const damaged = 9
		r, shards := longDownload(t, 20, damaged, 20, time.Millisecond)
		sent, err := r.WriteTo(io.Discard)
		r.release()
		if sent != damaged*ais.ExtentMax || !ais.IsKind(err, ais.Corrupt) {
			t.Errorf("got %d bytes and %v, want %d extents and Corrupt", sent, err, damaged)
		}
		shards.wantIdle(t)
	})
}

func TestPrefetchOfAnotherPieceIsDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, shards := longDownload(t, 6, 5, 6, time.Millisecond)
		outdated := func(int64) (piece, bool) { return r.pieces[5], true }
		for _, p := range r.pieces[:5] {
			opened, err := r.ahead.open(p, outdated)
			if err != nil {
				t.Fatal(err)
			}
			opened.close()
		}
		r.release()
		shards.wantIdle(t)
	})
}

func TestStorePrefetchesOnlyInsideTheRange(t *testing.T) {
	data := noise(1, 5*ais.ExtentMax)
	b, shelf := packedBench(t, map[string][]byte{"large": data})
	shards := &spareShelf{Shards: shelf.shelf, spares: prefetchMax}
	b.s.opt.Shards = shards
	rd, err := b.s.Open(testBucket, "large", nil)
	if err != nil {
		t.Fatal(err)
	}
	shards.bytes = 0
	const offset, size = ais.BlockSize, 4 * ais.ExtentMax
	var got bytes.Buffer
	if err := errors.Join(rd.WriteRange(t.Context(), &got, offset, size), rd.Close()); err != nil || !bytes.Equal(got.Bytes(), data[offset:][:size]) {
		t.Fatalf("got %d bytes, %v; want the stored ones", got.Len(), err)
	}
	if shards.permitsMost != 2 || shards.bytes > size+5*tableMax {
		t.Errorf("%d bytes were read with %d permits at once, want %d and their tables with 2", shards.bytes, shards.permitsMost, size)
	}
	shards.wantIdle(t)
}
