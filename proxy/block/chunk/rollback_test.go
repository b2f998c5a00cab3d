package chunk

import (
	"errors"
	"slices"
	"testing"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/block/scsi"
)

func (r *rig) rollBack(base uint64) *Disk {
	r.Apply(control.DeviceRollback{ID: r.id, Token: r.device(r.id).Token, Base: base})
	r.claim(1)
	return r.open()
}

func TestWriteDoesNotOutliveARollback(t *testing.T) {
	onBothPaths(t, func(r *rig) {
		offset, resume := r.offsetAt(r.id, 3), make(chan struct{})
		r.write(r.open(), offset, 1, testChunk)
		r.Apply(control.SnapshotCreate{ID: r.id, Name: "s"})
		r.locked(func() { r.beforeKey = func() { <-resume } })
		done := r.writeInBackground(r.open(), offset, 2)
		r.Apply(control.DeviceRollback{ID: r.id, Token: r.device(r.id).Token})
		close(resume)
		if err := <-done; !errors.Is(err, scsi.ErrGone) {
			r.t.Errorf("got %v, want ErrGone", err)
		}
		r.claim(1)
		r.trimAll()
		r.key(r.id, keyOf(uint32(offset/testChunk))).layers[1] = []byte{3} // from a node that was away
		r.want(r.open(), offset, 1, testChunk)
	})
}

func TestRunningWriteIsUnlisted(t *testing.T) {
	inBubble(t, func(r *rig) {
		offset, resume := r.offsetAt(r.id, 3), make(chan struct{})
		r.clients[3].Home.reconciled.Store(true)
		r.locked(func() { r.beforeKey = func() { <-resume } })
		done := r.writeInBackground(r.open(), offset, 1)
		r.Apply(control.SnapshotCreate{ID: r.id, Name: "s"})
		unlisted, err := r.clients[2].Unlisted(r.t.Context(), r.device(r.create("clone", &control.CloneSource{Device: r.id})))
		close(resume)
		r.must(errors.Join(err, <-done))
		if got := slices.Collect(unlisted); !slices.Equal(got, []uint32{uint32(offset / testChunk)}) {
			t.Errorf("got %v, want the chunk at %d", got, offset)
		}
	})
}
