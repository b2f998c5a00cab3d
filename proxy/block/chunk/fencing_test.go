package chunk

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/block/scsi"
)

func inBubble(t *testing.T, test func(*rig)) {
	synctest.Test(t, func(t *testing.T) { test(newRig(t)) })
}

// onBothPaths runs a test with owners that visit every chunk of a range, and with owners that list it where they may.
func onBothPaths(t *testing.T, test func(*rig)) {
	t.Run("visiting", func(t *testing.T) { inBubble(t, test) })
	t.Run("listing", func(t *testing.T) {
		inBubble(t, func(r *rig) {
			r.listAlways()
			test(r)
		})
	})
}

// writeInBackground starts a write of one block and lets it come to rest.
func (r *rig) writeInBackground(k *Disk, offset int64, value byte) <-chan error {
	done := make(chan error, 1)
	p := make([]byte, scsi.BlockSize)
	for i := range p {
		p[i] = value
	}
	go func() { done <- k.Write(r.t.Context(), offset, p) }()
	synctest.Wait()
	return done
}

// The old owner's write has reached the home and stalls before the lock, so a check on arrival would have let it in.
func TestPausedOwnerChangesNothing(t *testing.T) {
	onBothPaths(t, func(r *rig) {
		offset, resume := r.offsetAt(r.id, 3), make(chan struct{})
		r.locked(func() { r.beforeKey = func() { <-resume } })
		old := r.writeInBackground(r.open(), offset, 1)
		r.Nodes[0].Lag(true)
		next := r.failOver()
		r.write(next, offset, 2, scsi.BlockSize)
		close(resume)
		synctest.Wait()
		r.want(next, offset, 2, scsi.BlockSize)
		r.Nodes[0].Lag(false)
		if err := <-old; !errors.Is(err, scsi.ErrGone) {
			r.t.Errorf("the old owner's write: got %v, want ErrGone", err)
		}
		r.want(next, offset, 2, scsi.BlockSize)
	})
}

// The new owner may not even visit the chunk, so the survey must be the fence.
func TestPausedOwnerDoesNotUndoADiscard(t *testing.T) {
	onBothPaths(t, func(r *rig) {
		offset, resume := r.offsetAt(r.id, 3), make(chan struct{})
		r.locked(func() { r.beforeKey = func() { <-resume } })
		old := r.writeInBackground(r.open(), offset, 1)
		r.claim(1)
		next := r.open()
		r.must(next.Discard(r.t.Context(), 0, testChunks*testChunk))
		close(resume)
		if err := <-old; !errors.Is(err, scsi.ErrGone) {
			r.t.Errorf("the old owner's write: got %v, want ErrGone", err)
		}
		r.want(next, 0, 0, testChunks*testChunk)
	})
}

func TestFormerOwnerAcknowledgesNoDiscard(t *testing.T) {
	onBothPaths(t, func(r *rig) {
		old := r.open()
		r.Nodes[0].Lag(true)
		r.failOver()
		time.AfterFunc(time.Second, func() { r.Nodes[0].Lag(false) })
		if err := old.Discard(r.t.Context(), 0, testChunks*testChunk); !errors.Is(err, scsi.ErrGone) {
			r.t.Errorf("got %v, want ErrGone", err)
		}
	})
}

// A write of an earlier period of ownership must not be repeated with the token of a later one.
func TestWriteDoesNotOutliveItsClaim(t *testing.T) {
	onBothPaths(t, func(r *rig) {
		offset, resume := r.offsetAt(r.id, 3), make(chan struct{})
		r.locked(func() { r.beforeKey = func() { <-resume } })
		old := r.writeInBackground(r.open(), offset, 1)
		r.claim(1)
		r.write(r.open(), offset, 2, scsi.BlockSize)
		close(resume)
		if err := <-old; !errors.Is(err, scsi.ErrGone) {
			r.t.Errorf("got %v, want ErrGone", err)
		}
		r.want(r.open(), offset, 2, scsi.BlockSize)
	})
}

// A home that answered the new owner without knowing its token would still admit the old one afterwards.
func TestLaggingHomeDoesNotServeANewToken(t *testing.T) {
	onBothPaths(t, func(r *rig) {
		offset := r.offsetAt(r.id, 3)
		r.Nodes[2].Lag(true)
		done := r.writeInBackground(r.failOver(), offset, 2)
		<-time.After(time.Minute)
		if len(done) > 0 {
			r.t.Fatalf("the write ended with %v before its home knew the token", <-done)
		}
		r.Nodes[2].Lag(false)
		r.must(<-done)
	})
}

func TestDelayedDuplicateDoesNotUndoALaterWrite(t *testing.T) {
	for name, first := range map[string]func(*rig, *Disk, int64){
		"write":   func(r *rig, k *Disk, offset int64) { r.write(k, offset, 1, testChunk) },
		"discard": func(r *rig, k *Disk, offset int64) { r.must(k.Discard(r.t.Context(), offset, testChunk)) },
	} {
		t.Run(name, func(t *testing.T) {
			onBothPaths(t, func(r *rig) {
				k, offset, deliver := r.open(), r.offsetAt(r.id, 3), r.delayNext()
				first(r, k, offset)
				r.write(k, offset, 2, testChunk)
				deliver()
				r.want(k, offset, 2, testChunk)
			})
		})
	}
}

func TestRepeatedReadKeepsTheToken(t *testing.T) {
	onBothPaths(t, func(r *rig) {
		k, token := r.open(), r.device(r.id).Token
		r.write(k, 0, 1, testChunks*testChunk)
		r.delayNext()
		r.want(k, 0, 1, testChunks*testChunk)
		if got := r.device(r.id).Token; got != token {
			r.t.Errorf("token: got %d, want %d", got, token)
		}
	})
}

func TestHomeWithoutALeaseAnswersNothing(t *testing.T) {
	onBothPaths(t, func(r *rig) {
		r.Nodes[2].Expire()
		ctx, cancel := context.WithTimeout(r.t.Context(), time.Minute)
		defer cancel()
		if err := r.open().Read(ctx, r.offsetAt(r.id, 3), make([]byte, scsi.BlockSize)); err == nil {
			r.t.Error("a home without a lease answered a read")
		}
	})
}

func TestLateWriteDoesNotChangeASnapshot(t *testing.T) {
	onBothPaths(t, func(r *rig) {
		offset, resume := r.offsetAt(r.id, 3), make(chan struct{})
		r.locked(func() { r.beforeKey = func() { <-resume } })
		k := r.open()
		done := r.writeInBackground(k, offset, 1)
		r.Apply(control.SnapshotCreate{ID: r.id, Name: "s"})
		d := r.device(r.id)
		snapshot := r.clients[2].OpenSnapshot(d, &d.Snapshots[0])
		r.want(snapshot, offset, 0, scsi.BlockSize)
		close(resume)
		r.must(<-done)
		r.want(snapshot, offset, 0, scsi.BlockSize)
		r.want(k, offset, 1, scsi.BlockSize)
	})
}

func TestFormerRunnerDoesNotChangeAFinishedClone(t *testing.T) {
	onBothPaths(t, func(r *rig) {
		r.write(r.open(), 0, 1, testChunks*testChunk)
		r.Apply(control.SnapshotCreate{ID: r.id, Name: "s"})
		r.id = r.create("clone", &control.CloneSource{Device: r.id})
		cloning := r.device(r.id)
		if n, err := r.clients[2].Copy(r.t.Context(), cloning, 0, cloning.Size); n != testChunks || err != nil {
			r.t.Fatalf("copy: got %d chunks, %v", n, err)
		}
		r.Apply(control.DeviceStep{ID: r.id, Step: control.StepCloned})
		r.claim(1)
		r.want(r.open(), 0, 1, testChunks*testChunk)
		r.write(r.open(), 0, 2, testChunk)
		if _, err := r.clients[3].Copy(r.t.Context(), cloning, 0, cloning.Size); !ais.IsKind(err, ais.Precondition) {
			r.t.Errorf("a late copy: got %v, want kind Precondition", err)
		}
		r.want(r.open(), 0, 2, testChunk)
	})
}

func TestDamageIsNeverZeros(t *testing.T) {
	for home := ais.NodeID(1); home <= 2; home++ { // on the owner and elsewhere
		onBothPaths(t, func(r *rig) {
			k, offset, ctx, p := r.open(), r.offsetAt(r.id, home), r.t.Context(), make([]byte, scsi.BlockSize)
			r.write(k, offset, 1, testChunk)
			r.key(r.id, keyOf(uint32(offset/testChunk))).damaged = true
			for what, err := range map[string]error{"read": k.Read(ctx, offset, p), "partial write": k.Write(ctx, offset, p), "partial discard": k.Discard(ctx, offset, scsi.BlockSize)} {
				if !ais.IsKind(err, ais.Corrupt) {
					r.t.Errorf("%s: got %v, want kind Corrupt", what, err)
				}
			}
			r.write(k, offset, 2, testChunk)
			r.want(k, offset, 2, testChunk)
		})
	}
}

func TestOfflineDeviceFailsUntilTheLossIsAccepted(t *testing.T) {
	onBothPaths(t, func(r *rig) {
		k := r.open()
		r.Apply(control.DeviceStep{ID: r.id, Step: control.StepOffline, Reason: "lost"})
		if err := k.Read(r.t.Context(), 0, make([]byte, testChunk)); !ais.IsKind(err, ais.Corrupt) {
			r.t.Errorf("got %v, want kind Corrupt", err)
		}
		if err := k.Discard(r.t.Context(), 0, testChunk); !ais.IsKind(err, ais.Corrupt) {
			r.t.Errorf("discard: got %v, want kind Corrupt", err)
		}
		r.Apply(control.DeviceStep{ID: r.id, Step: control.StepOnline})
		r.want(k, 0, 0, testChunk)
	})
}

func TestFullDiskRefusesWritesAndAcceptsDiscards(t *testing.T) {
	onBothPaths(t, func(r *rig) {
		k, offset := r.open(), r.offsetAt(r.id, 2)
		r.write(k, offset, 1, testChunk)
		r.Apply(control.SnapshotCreate{ID: r.id, Name: "s"})
		r.write(k, offset, 2, testChunk)
		r.Apply(control.SnapshotDelete{ID: r.id, Name: "s"})
		r.key(r.id, keyOf(uint32(offset/testChunk))).full = true
		if err := k.Write(r.t.Context(), offset, make([]byte, testChunk)); !ais.IsKind(err, ais.Exhausted) {
			r.t.Errorf("got %v, want kind Exhausted", err)
		}
		r.must(k.Discard(r.t.Context(), offset, testChunk))
		r.want(k, offset, 0, testChunk)
	})
}

// A node that is away may hold an interrupted write of a chunk that is absent here. Only a newer record overrides it.
func TestDiscardOfAnAbsentChunkIsRecordedWhileANodeIsAway(t *testing.T) {
	inBubble(t, func(r *rig) {
		k, chunk := r.open(), r.key(r.id, keyOf(0))
		r.must(k.Discard(r.t.Context(), 0, testChunk))
		if chunk.changes != 0 {
			t.Errorf("settled: got %d records, want none", chunk.changes)
		}
		r.unsettled = true
		r.must(k.Discard(r.t.Context(), 0, testChunk))
		r.must(k.Discard(r.t.Context(), 0, scsi.BlockSize))
		if chunk.changes != 2 {
			t.Errorf("unsettled: got %d records, want 2", chunk.changes)
		}
	})
}
