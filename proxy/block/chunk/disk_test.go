package chunk

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/block/scsi"
)

// TestDiskMatchesModel holds a device and its snapshots to byte slices under random commands.
func TestDiskMatchesModel(t *testing.T) {
	for seed := range uint64(8) {
		inBubble(t, func(r *rig) {
			random, ctx, k := rand.New(rand.NewPCG(seed, 1)), r.t.Context(), r.open()
			content, frozen := make([]byte, testChunks*testChunk), map[string][]byte{}
			for step := range 200 {
				offset := random.IntN(len(content)/scsi.BlockSize) * scsi.BlockSize
				length := min(len(content)-offset, (1+random.IntN(1<<random.IntN(7)))*scsi.BlockSize)
				switch choice, d := random.IntN(20+int(seed/4)*3), r.device(r.id); {
				case choice > 20 && len(d.Snapshots) > 0:
					s := d.Snapshots[random.IntN(len(d.Snapshots))]
					k, content = r.rollBack(s.Layer), bytes.Clone(frozen[s.Name])
				case choice < 9:
					copy(content[offset:], bytes.Repeat([]byte{byte(1 + step)}, length))
					r.write(k, int64(offset), byte(1+step), length)
				case choice < 15:
					clear(content[offset:][:length])
					r.must(k.Discard(ctx, int64(offset), int64(length)))
				case choice == 15 || choice == 20:
					frozen[fmt.Sprint("s", step)] = bytes.Clone(content)
					r.Apply(control.SnapshotCreate{ID: r.id, Name: fmt.Sprint("s", step)})
				case choice < 18 && len(d.Snapshots) > 0:
					r.Apply(control.SnapshotDelete{ID: r.id, Name: d.Snapshots[random.IntN(len(d.Snapshots))].Name})
				case choice == 18:
					r.trimAll()
				default:
					r.locked(func() { r.unsettled = !r.unsettled })
				}
				what, d := fmt.Sprintf("seed %d, step %d", seed, step), r.device(r.id)
				r.wantContent(what, k, content)
				for i := range d.Snapshots {
					r.wantContent(what+", snapshot "+d.Snapshots[i].Name, r.clients[2].OpenSnapshot(d, &d.Snapshots[i]), frozen[d.Snapshots[i].Name])
				}
			}
			r.locked(func() { r.unsettled = false })
			for _, s := range r.device(r.id).Snapshots {
				r.Apply(control.SnapshotDelete{ID: r.id, Name: s.Name})
			}
			r.trimAll()
			r.wantContent("after the last trim", k, content)
			for at, key := range r.keys {
				if layers, _ := key.Layers(); len(layers) > 1 || len(layers) == 1 && layers[0].Size == 0 {
					t.Errorf("seed %d: chunk %s keeps the layers %v without a snapshot", seed, at.name, layers)
				}
			}
		})
	}
}

func allKeys() (keys []string) {
	for i := range uint32(testChunks) {
		keys = append(keys, keyOf(i))
	}
	return keys
}

func (r *rig) trimAll() { r.must(r.clients[3].Trim(r.t.Context(), r.device(r.id), allKeys())) }

func (r *rig) wantContent(what string, k *Disk, want []byte) {
	r.t.Helper()
	got := bytes.Repeat([]byte{0xee}, len(want))
	r.must(k.Read(r.t.Context(), 0, got))
	if !bytes.Equal(got, want) {
		r.t.Fatalf("%s: the content differs from the model", what)
	}
	for offset := int64(scsi.BlockSize); offset < int64(len(want)); {
		n, allocated, err := k.Extent(r.t.Context(), offset, int64(len(want))-offset)
		if err != nil || n <= 0 || !allocated && bytes.Count(want[offset:][:n], []byte{0}) != int(n) {
			r.t.Fatalf("%s: extent at %d: got %d bytes, allocated %v, %v", what, offset, n, allocated, err)
		}
		offset += n
	}
}

func TestExtentFindsRuns(t *testing.T) {
	onBothPaths(t, func(r *rig) {
		k := r.open()
		r.write(k, 20*testChunk, 1, 2*testChunk)
		for _, c := range []struct {
			offset, n int64
			allocated bool
		}{{scsi.BlockSize, 20*testChunk - scsi.BlockSize, false}, {20 * testChunk, 2 * testChunk, true}, {22 * testChunk, 2 * testChunk, false}} {
			if n, allocated, err := k.Extent(r.t.Context(), c.offset, testChunks*testChunk-c.offset); n != c.n || allocated != c.allocated || err != nil {
				r.t.Errorf("got %d, %v, %v, want %+v", n, allocated, err, c)
			}
		}
	})
}

// No job visits a chunk again once the space of a removed snapshot has been reclaimed.
func TestOverwriteDropsALayerThatNothingReads(t *testing.T) {
	inBubble(t, func(r *rig) {
		k := r.open()
		r.write(k, 0, 1, testChunk)
		r.Apply(control.SnapshotCreate{ID: r.id, Name: "s"})
		r.Apply(control.SnapshotDelete{ID: r.id, Name: "s"})
		r.write(k, 0, 2, testChunk)
		if layers, _ := r.key(r.id, keyOf(0)).Layers(); len(layers) != 1 {
			t.Errorf("got the layers %v, want one", layers)
		}
	})
}

func TestQueuedWritesToOneChunkAreMerged(t *testing.T) {
	inBubble(t, func(r *rig) {
		k, resume := r.open(), make(chan struct{})
		r.locked(func() { r.beforeKey = func() { <-resume } })
		var all []<-chan error
		for i := range testChunk / scsi.BlockSize {
			all = append(all, r.writeInBackground(k, int64(i)*scsi.BlockSize, byte(1+i)))
		}
		synctest.Wait()
		if slices.ContainsFunc(all, func(done <-chan error) bool { return len(done) > 0 }) {
			t.Fatal("a write returned before it was stored")
		}
		close(resume)
		for i, done := range all {
			r.must(<-done)
			r.want(k, int64(i)*scsi.BlockSize, byte(1+i), scsi.BlockSize)
		}
		if got := r.key(r.id, keyOf(0)).changes; got != 2 {
			t.Errorf("got %d records, want 2", got)
		}
	})
}
