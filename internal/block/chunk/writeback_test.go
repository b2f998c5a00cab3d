package chunk

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
)

// takeOver makes all stored layers those of an earlier home.
func (r *rig) takeOver() {
	for _, k := range r.keys {
		k.fresh, k.changes = nil, 0
	}
}

// loseOwner gives the device to node 2, which hears nothing from node 1.
func (r *rig) loseOwner() *Disk {
	r.markDown(1)
	r.claim(2)
	r.takeOver()
	r.locked(func() { r.unsettled = true })
	return r.surveyed(r.open(), 0)
}

// surface lets a record from before the takeover return with its node.
func (r *rig) surface(offset int64, layer uint64) {
	if k := r.key(r.id, keyOf(uint32(offset/testChunk))); !slices.Contains(k.fresh, layer) {
		k.layers[layer] = bytes.Repeat([]byte{0x77}, testChunk)
	}
}

func (r *rig) lastSnapshot(k *Disk) *Disk {
	d := r.device(r.id)
	return k.OpenSnapshot(d, &d.Snapshots[len(d.Snapshots)-1])
}

// recordedByRead reads all chunks under an unsettled map, and returns those that got a record.
func (r *rig) recordedByRead(k *Disk) (chunks []uint32) {
	r.locked(func() { r.unsettled = true })
	r.must(k.Read(r.t.Context(), 0, make([]byte, testChunks*testChunk)))
	for i := range uint32(testChunks) {
		if key := r.key(r.id, keyOf(i)); key.changes > 0 {
			chunks, key.changes = append(chunks, i), 0
		}
	}
	return chunks
}

func TestReadOutlastsAChangeOnASilentHome(t *testing.T) {
	for name, c := range map[string]struct {
		value            byte // 0: the chunk is absent
		snapshots, layer uint64
		readSnapshot     bool
	}{
		"stored chunk":                  {value: 1},
		"absent chunk":                  {},
		"change after a snapshot":       {value: 1, snapshots: 1, layer: 1},
		"change between snapshots":      {value: 1, snapshots: 2, layer: 1},
		"absent chunk after a snapshot": {snapshots: 1},
		"snapshot":                      {value: 1, snapshots: 2, layer: 1, readSnapshot: true},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(r *rig) {
				offset := r.offsetAt(r.id, 1)
				if c.value != 0 {
					r.write(r.open(), offset, c.value, testChunk)
				}
				for i := range c.snapshots {
					r.Apply(control.SnapshotCreate{ID: r.id, Name: fmt.Sprint("s", i)})
				}
				k := r.loseOwner()
				if c.readSnapshot {
					k = r.lastSnapshot(k)
				}
				r.want(k, offset+512, c.value, 512)
				r.trimAll()
				r.surface(offset, c.layer)
				r.want(k, offset, c.value, testChunk)
			})
		})
	}
}

func TestChunksOfASilentHomeAreWrittenBackOnce(t *testing.T) {
	inBubble(t, func(r *rig) {
		var want []uint32
		for i := range uint32(testChunks) {
			if r.clients[2].homeOf(&request{Device: uint64(r.id)}, &op{Chunk: i}) == 1 {
				want = append(want, i)
			}
		}
		k := r.loseOwner()
		if got := r.recordedByRead(k); !slices.Equal(got, want) {
			t.Errorf("the chunks %v got records, want those of the absent home: %v", got, want)
		}
		if layers := r.key(r.id, keyOf(want[0])).layers; len(layers) > 0 {
			t.Errorf("an absent chunk has got the layers %v, want only a tombstone", layers)
		}
		r.Apply(control.SnapshotCreate{ID: r.id, Name: "s"})
		if got := append(r.recordedByRead(k), r.recordedByRead(r.lastSnapshot(k))...); len(got) > 0 {
			t.Errorf("the chunks %v got records again", got)
		}
	})
}

func TestOnlyReadsOfInterruptedChangesAreRecorded(t *testing.T) {
	for _, c := range []struct{ discard, newOwner bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
		inBubble(t, func(r *rig) {
			k, offset := r.surveyed(r.open(), 0), r.offsetAt(r.id, 3)
			r.write(k, 0, 1, testChunks*testChunk)
			chunk := uint32(offset / testChunk)
			r.key(r.id, keyOf(chunk)).interrupted = true
			if c.discard && k.Discard(r.t.Context(), offset, testChunk) == nil || !c.discard && k.Write(r.t.Context(), offset, make([]byte, testChunk)) == nil {
				t.Fatal("the change was not interrupted")
			}
			r.key(r.id, keyOf(chunk)).interrupted = false
			if c.newOwner {
				r.claim(1)
				k = r.surveyed(r.open(), 0)
			}
			r.markDown(3)
			r.takeOver()
			if got := r.recordedByRead(k); !slices.Equal(got, []uint32{chunk}) {
				t.Errorf("%+v: the chunks %v got records, want only %d", c, got, chunk)
			}
		})
	}
}

func TestJoiningNodeCausesNoWriteBack(t *testing.T) {
	inBubble(t, func(r *rig) {
		k := r.surveyed(r.open(), 0)
		r.locked(func() { r.silent, r.clients[4] = 4, r.clients[3] })
		r.Join(4, control.Level)
		synctest.Wait()
		r.offsetAt(r.id, 4)
		if got := r.recordedByRead(k); len(got) > 0 {
			t.Errorf("the chunks %v got records, want none", got)
		}
	})
}

func TestSnapshotReadOutlastsAnOvertakenWrite(t *testing.T) {
	inBubble(t, func(r *rig) {
		k, offset := r.surveyed(r.open(), 0), r.offsetAt(r.id, 3)
		r.write(k, offset, 1, testChunk)
		r.intercept = func(func()) error {
			r.locked(func() { r.intercept, r.unsettled = nil, true })
			r.Apply(control.SnapshotCreate{ID: r.id, Name: "s"})
			r.takeOver()
			return ais.Errorf(ais.Unavailable, "timeout")
		}
		r.write(k, offset, 2, testChunk)
		r.want(r.lastSnapshot(k), offset, 1, testChunk)
		r.surface(offset, 0)
		r.want(r.lastSnapshot(k), offset, 1, testChunk)
		r.want(k, offset, 2, testChunk)
	})
}

func TestReadStoresNothingOnAFullDiskOrUnderASettledMap(t *testing.T) {
	for _, full := range []bool{false, true} {
		inBubble(t, func(r *rig) {
			offset := r.offsetAt(r.id, 1)
			k, key := r.loseOwner(), r.key(r.id, keyOf(uint32(offset/testChunk)))
			r.locked(func() { key.full, r.unsettled = full, full })
			if r.want(k, offset, 0, testChunk); key.changes > 0 {
				t.Errorf("full %v: the read has stored %d records", full, key.changes)
			}
		})
	}
}
