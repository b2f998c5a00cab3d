package chunk

import (
	"bytes"
	"context"
	"errors"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/block/scsi"
)

func withListing(t *testing.T, test func(*rig)) {
	inBubble(t, func(r *rig) {
		r.listAlways()
		test(r)
	})
}

// costOf returns the work that do has caused.
func (r *rig) costOf(do func()) (c cost) {
	r.locked(func() { r.cost = cost{} })
	do()
	r.locked(func() { c = r.cost })
	return c
}

func (r *rig) discardAll(k *Disk) {
	r.t.Helper()
	r.must(k.Discard(r.t.Context(), 0, testChunks*testChunk))
}

// openLargest grows the device to the largest size, and lists the ranges that a node would.
func (r *rig) openLargest() *Disk {
	r.Apply(control.DeviceUpdate{ID: r.id, Revision: r.device(r.id).Revision, Size: control.DeviceSizeMax})
	k := r.open()
	k.client.Listing.Above = 16
	return k
}

// interruptWrite fails a write of a chunk, which still lands.
func (r *rig) interruptWrite(k *Disk, offset int64) {
	r.t.Helper()
	key, content := r.key(r.id, keyOf(uint32(offset/testChunk))), bytes.Repeat([]byte{1}, testChunk)
	key.interrupted = true
	if err := k.Write(r.t.Context(), offset, content); err == nil {
		r.t.Fatal("the write was not interrupted")
	}
	key.interrupted = false
	key.unfinished = func() { key.layers[0] = content }
}

func TestCostFollowsWhatARangeHolds(t *testing.T) {
	// The second range begins within a chunk, and crosses both a class and a digit of the keys. The third has the last chunk.
	for _, start := range []int64{0, (classes-100)*testChunk + scsi.BlockSize, control.DeviceSizeMax - scsi.MaxDiscard} {
		withListing(t, func(r *rig) {
			k, ctx := r.openLargest(), r.t.Context()
			data := (start + scsi.MaxDiscard/2) / testChunk * testChunk
			r.write(k, data, 1, 3*testChunk)
			r.Apply(control.SnapshotCreate{ID: r.id, Name: "s"})
			d := r.device(r.id)
			for name, disk := range map[string]*Disk{"device": k, "snapshot": k.OpenSnapshot(d, &d.Snapshots[0])} {
				got := r.costOf(func() {
					if n, allocated, err := disk.Extent(ctx, start, scsi.MaxDiscard); n != data-start || allocated || err != nil {
						t.Errorf("%s: got %d, %v, %v, want a hole of %d bytes", name, n, allocated, err, data-start)
					}
				})
				if want := (cost{locks: 16 + 3, pages: 1, listedKeys: 3}); got != want {
					t.Errorf("status of the %s from %d: got %+v, want %+v", name, start, got, want)
				}
			}
			got := r.costOf(func() { r.must(k.Discard(ctx, start, scsi.MaxDiscard)) })
			if want := (cost{locks: 3, pages: 1, listedKeys: 3}); got != want {
				t.Errorf("discard from %d: got %+v, want %+v", start, got, want)
			}
			r.want(k, data, 0, 3*testChunk)
		})
	}
}

func TestStatusOfALongHoleIsBounded(t *testing.T) {
	withListing(t, func(r *rig) {
		k := r.openLargest()
		status := func() (n int64, spent cost) {
			spent = r.costOf(func() {
				var err error
				n, _, err = k.Extent(r.t.Context(), 0, scsi.MaxExtent)
				r.must(err)
			})
			return n, spent
		}
		if n, got := status(); n != scsi.MaxExtent || got != (cost{locks: 16, pages: 1}) {
			t.Errorf("got a hole of %d bytes for %+v, want all of it for one page", n, got)
		}
		for chunk := range uint32(classes) {
			k.history.doubts.add(chunk, 1)
		}
		if n, got := status(); n != int64(got.locks)*testChunk || got.locks > 16+opsMax {
			t.Errorf("with all chunks in doubt: got a hole of %d bytes for %+v, want only what one request has probed", n, got)
		}
	})
}

func TestDiscardListsLittleBeyondItsRange(t *testing.T) {
	withListing(t, func(r *rig) {
		const full = 2000
		k, ctx := r.openLargest(), r.t.Context()
		for chunk := range uint32(full) {
			r.key(r.id, keyOf(1000+chunk)).layers[0] = bytes.Repeat([]byte{1}, testChunk)
		}
		for _, c := range []struct {
			first, chunks int64
			atMost        cost
		}{
			{1000, 16, cost{locks: 16}},
			{0, 1000, cost{pages: 1, listedKeys: 16}},
			{1016, 100, cost{locks: 100, pages: 3, listedKeys: 100}},
			{1116, full - 117, cost{locks: full - 117, pages: 5, listedKeys: full - 117}},
		} {
			got := r.costOf(func() { r.must(k.Discard(ctx, c.first*testChunk, c.chunks*testChunk)) })
			if got.locks > c.atMost.locks || got.pages > c.atMost.pages || got.listedKeys > c.atMost.listedKeys {
				t.Errorf("%d chunks from %d: got %+v, want at most %+v", c.chunks, c.first, got, c.atMost)
			}
		}
		for chunk := range uint32(full) {
			if got, want := r.key(r.id, keyOf(1000+chunk)).exists(), chunk == full-1; got != want {
				t.Fatalf("chunk %d exists: got %v, want %v", 1000+chunk, got, want)
			}
		}
	})
}

func TestListingMissesNoInterruptedWrite(t *testing.T) {
	for name, reopen := range map[string]func(*rig, *Disk) *Disk{
		"same owner": func(_ *rig, k *Disk) *Disk { return k },
		"new owner": func(r *rig, _ *Disk) *Disk {
			r.claim(1)
			return r.open()
		},
		"its home is not surveyed": func(r *rig, _ *Disk) *Disk {
			r.locked(func() { r.silent = 3 })
			r.claim(1)
			return r.open()
		},
	} {
		t.Run(name, func(t *testing.T) {
			withListing(t, func(r *rig) {
				k, offset := r.open(), r.offsetAt(r.id, 3)
				r.interruptWrite(k, offset)
				k = reopen(r, k)
				r.discardAll(k)
				r.want(k, offset, 0, testChunk)
			})
		})
	}
}

// The status of a chunk must agree with a later read, also in a snapshot.
func TestInterruptedWriteIsNoHole(t *testing.T) {
	for _, frozen := range []bool{false, true} {
		withListing(t, func(r *rig) {
			const offset = (testChunks - 2) * testChunk
			k := r.open()
			r.interruptWrite(k, offset)
			if frozen {
				r.Apply(control.SnapshotCreate{ID: r.id, Name: "s"})
				d := r.device(r.id)
				k = k.OpenSnapshot(d, &d.Snapshots[0])
			}
			if r.holes(k)[offset] == 1 {
				t.Errorf("snapshot %v: the chunk is reported as a hole", frozen)
			}
			r.want(k, offset, 1, testChunk)
		})
	}
}

func TestWriteThatEndsDuringAListingIsDiscarded(t *testing.T) {
	withListing(t, func(r *rig) {
		k, resume := r.open(), make(chan struct{})
		r.locked(func() { r.beforeKey = func() { <-resume } })
		done := r.writeInBackground(k, 0, 1)
		r.afterList = func() error {
			close(resume)
			return <-done
		}
		r.discardAll(k)
		r.want(k, 0, 0, testChunk)
	})
}

func TestDiscardVisitsEveryChunkUnlessTheListingIsCertain(t *testing.T) {
	unsettle := func(r *rig) {
		r.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 3, State: cmap.Down}}})
	}
	during := func(event func(*rig)) func(*rig) {
		return func(r *rig) { r.afterList = func() error { event(r); return nil } }
	}
	unavailable := ais.Errorf(ais.Unavailable, "timeout")
	for name, prepare := range map[string]func(*rig){
		"the map is not settled": unsettle,
		"the map changes":        during(unsettle),
		"the owner misses a change of the map": during(func(r *rig) {
			r.Nodes[0].Lag(true)
			unsettle(r)
		}),
		"the listing fails":         func(r *rig) { r.afterList = func() error { return unavailable } },
		"the owner cannot catch up": func(r *rig) { r.clients[1].Listing.CatchUp = func() error { return unavailable } },
		"a key is not a chunk":      func(r *rig) { r.key(r.id, "0000000-x").layers[0] = nil },
	} {
		t.Run(name, func(t *testing.T) {
			withListing(t, func(r *rig) {
				k := r.open()
				prepare(r)
				if got := r.costOf(func() { r.discardAll(k) }); got.locks != testChunks || got.pages > 1 {
					t.Errorf("got %+v, want %d locks after at most one page", got, testChunks)
				}
			})
		})
	}
}

// The owner has not heard of the removal, and the homes have already deleted the snapshot's chunk.
func TestRemovedSnapshotHasNoHoles(t *testing.T) {
	withListing(t, func(r *rig) {
		const offset = (testChunks - 1) * testChunk
		k := r.open()
		r.write(k, offset, 1, testChunk)
		r.Apply(control.SnapshotCreate{ID: r.id, Name: "s"})
		r.discardAll(k)
		d := r.device(r.id)
		snapshot := k.OpenSnapshot(d, &d.Snapshots[0])
		k.client.Listing.List = func(ctx context.Context, q *ais.ListRequest) (*ais.ListPage, error) {
			r.Nodes[0].Lag(true)
			r.Apply(control.SnapshotDelete{ID: r.id, Name: "s"})
			clear(r.key(r.id, keyOf(testChunks-1)).layers)
			return r.list(ctx, q)
		}
		if n, _, err := snapshot.Extent(r.t.Context(), 0, testChunks*testChunk); !errors.Is(err, scsi.ErrGone) {
			t.Errorf("got %d bytes, %v, want ErrGone", n, err)
		}
	})
}
