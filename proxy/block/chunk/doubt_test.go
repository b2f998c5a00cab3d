package chunk

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/block/scsi"
)

// surveyed lets an owner ask all targets.
func (r *rig) surveyed(k *Disk, before ais.MapVersion) *Disk {
	var running sync.WaitGroup
	r.t.Cleanup(running.Wait)
	running.Go(func() { k.Survey(r.t.Context(), before) })
	<-time.After(time.Second)
	return k
}

// recordedByDiscard discards the whole device under an unsettled map, and returns the chunks that got a record.
func (r *rig) recordedByDiscard(k *Disk) (chunks []uint32) {
	r.locked(func() { r.unsettled = true })
	r.must(k.Discard(r.t.Context(), 0, scsi.BlockSize))
	r.must(k.Discard(r.t.Context(), 0, testChunks*testChunk))
	for i := range uint32(testChunks) {
		if r.key(r.id, keyOf(i)).changes > 0 {
			chunks = append(chunks, i)
		}
	}
	return chunks
}

func (r *rig) markDown(id ais.NodeID) {
	synctest.Wait()
	r.locked(func() { r.silent = id })
	r.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: id, State: cmap.Down}}})
}

func TestOnlyDiscardsOfInterruptedWritesAreRecorded(t *testing.T) {
	for _, newOwner := range []bool{false, true} {
		inBubble(t, func(r *rig) {
			k, offset := r.surveyed(r.open(), 0), r.offsetAt(r.id, 3)
			chunk := uint32(offset / testChunk)
			r.key(r.id, keyOf(chunk)).interrupted = true
			if err := k.Write(r.t.Context(), offset, make([]byte, testChunk)); err == nil {
				t.Fatal("the write was not interrupted")
			}
			r.key(r.id, keyOf(chunk)).interrupted = false
			if newOwner {
				r.claim(1)
				k = r.surveyed(r.open(), 0)
			}
			r.markDown(3)
			if got := r.recordedByDiscard(k); !slices.Equal(got, []uint32{chunk}) {
				t.Errorf("new owner %v: the chunks %v got records, want only %d", newOwner, got, chunk)
			}
		})
	}
}

func TestDiscardsAreRecordedWhereAFormerHomeIsSilent(t *testing.T) {
	inBubble(t, func(r *rig) {
		var want []uint32
		for i := range uint32(testChunks) {
			if r.clients[2].homeOf(&request{Device: uint64(r.id)}, &op{Chunk: i}) == 1 {
				want = append(want, i)
			}
		}
		r.markDown(1)
		r.claim(2)
		if got := r.recordedByDiscard(r.surveyed(r.open(), 0)); !slices.Equal(got, want) {
			t.Errorf("the chunks %v got records, want those of the absent home: %v", got, want)
		}
	})
}

func TestNodeThatLeftBeforeADeviceExistedHasNoneOfIt(t *testing.T) {
	inBubble(t, func(r *rig) {
		r.markDown(3)
		before := r.Nodes[0].View().Map().Version()
		r.id = r.create("later", nil)
		r.claim(1)
		if got := r.recordedByDiscard(r.surveyed(r.open(), before)); len(got) > 0 {
			t.Errorf("the chunks %v got records, want none", got)
		}
	})
}

func TestRestartedHomeAnswersNoSurveyUntilAMapSettles(t *testing.T) {
	inBubble(t, func(r *rig) {
		r.markDown(3)
		home := NewHome(r.Nodes[1].State, r.hold, func(ais.MapVersion) bool { return true })
		go home.awaitReconciled(r.t.Context())
		synctest.Wait()
		if _, err := home.serveDoubts(r.t.Context(), 1, doubtsRequest{Device: uint64(r.id)}); !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("got %v, want kind Unavailable", err)
		}
	})
}

func TestDiscardInABackfillingSlotIsRecorded(t *testing.T) {
	inBubble(t, func(r *rig) {
		k := r.surveyed(r.open(), 0)
		r.locked(func() { r.filling = true })
		if got := r.recordedByDiscard(k); len(got) != testChunks {
			t.Errorf("the chunks %v got records, want all", got)
		}
	})
}

func TestFullDiskAcceptsDiscardsThatStoreALayer(t *testing.T) {
	inBubble(t, func(r *rig) {
		k := r.open()
		r.write(k, 0, 1, testChunk)
		r.Apply(control.SnapshotCreate{ID: r.id, Name: "s"})
		r.key(r.id, keyOf(0)).full = true
		r.must(k.Discard(r.t.Context(), 0, scsi.BlockSize))
		r.want(k, 0, 0, scsi.BlockSize)
		r.want(k, scsi.BlockSize, 1, testChunk-scsi.BlockSize)
		r.must(k.Discard(r.t.Context(), 0, testChunk))
		r.want(k, 0, 0, testChunk)
	})
}
