package target

import (
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
)

const revivedOnB = "/mnt/b/.ais/" + volume.RevivedName

// hangEndOfRepair ends the repair of a revival, which hangs in the removal of revivedOnB until finish. hook gets all
// other calls of the disks.
func (r *rig) hangEndOfRepair(hook func(disk.Op) error) (finish func()) {
	if err := r.mem.WriteFileSync(revivedOnB, nil); err != nil {
		r.t.Fatal(err)
	}
	hangs, resumes, ended := make(chan struct{}), make(chan struct{}), make(chan struct{})
	r.mem.SetHook(func(op disk.Op) error {
		if op.Kind != disk.OpRemove || op.Name != revivedOnB {
			return hook(op)
		}
		close(hangs)
		<-resumes
		return nil
	})
	synctest.Wait()
	go func() {
		defer close(ended)
		r.disks.Relinked(r.disks.Revivals())
	}()
	<-hangs
	return sync.OnceFunc(func() {
		close(resumes)
		<-ended
	})
}

// The removal takes effect at the worst moment that it can reach: after the rebuild has written the file.
func TestHungEndOfARepairLeavesTheRevivalOfTheSameDisksRebuild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := runningRig(t)
		b := &ais.Bucket{ID: 1}
		broken := r.index("/mnt/b")
		r.put(b, r.nameOn(b, broken, "x"), []byte("to be flushed"))
		var broke atomic.Bool
		swaps := make(chan struct{})
		finish := r.hangEndOfRepair(func(op disk.Op) error {
			const index = "/mnt/b/.ais/index"
			switch {
			case op.Kind == disk.OpCreate && strings.HasPrefix(op.Name, index) && !broke.Swap(true):
				return syscall.EIO
			case op.Kind == disk.OpRemove && op.Name == index:
				<-swaps
			}
			return nil
		})
		repaired := r.disks.Revivals()
		if err := r.disks.Disks()[broken].Store().Flush(); !volume.IsIndexError(err) {
			t.Errorf("flush: got %v, want an error of the index", err)
		}
		_ = flow.Sleep(t.Context(), time.Second)
		finish()
		close(swaps)
		r.awaitLog(servesAgain)

		if r.disks.Revivals() == repaired {
			t.Error("this process does not confirm the coded sets of the rebuilt index")
		}
		if _, err := r.mem.Stat(revivedOnB); err != nil {
			t.Errorf("the next process does not confirm the coded sets of the rebuilt index: %v", err)
		}
	})
}

// The return is a revival, whose file the late removal would take.
func TestDiskDoesNotReturnWhileTheEndOfARepairHangsOnIt(t *testing.T) {
	for name, leave := range map[string]func(*rig, *mount){
		"paused": func(r *rig, m *mount) { r.Disks().Pause(m.Path.ID, errors.New("the test pauses it")) },
		"failed": func(r *rig, _ *mount) {
			b := &ais.Bucket{ID: 1}
			_, _ = r.Put(r.t.Context(), putRequest(b, r.nameOn(b, r.index("/mnt/b"), "x"), []byte("x")))
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := runningRig(t)
				m := r.disks.Disks()[r.index("/mnt/b")]
				var failing atomic.Bool
				finish := r.hangEndOfRepair(func(op disk.Op) error {
					if failing.Load() && op.Kind.Changes() && strings.HasPrefix(op.Name, "/mnt/b/.ais/volumes") {
						return syscall.EIO
					}
					return nil
				})
				failing.Store(true)
				leave(r, m)
				_ = flow.Sleep(t.Context(), time.Minute)
				failing.Store(false)
				_ = r.Disks().Enable(t.Context(), m.Path.ID, "") // a failed store ends only after the removal, so this may be a no-op
				if r.disks.Disks()[r.index("/mnt/b")] != m {
					t.Error("the disk has returned during the removal")
				}
				r.Disks().Pause(m.Path.ID, errors.New("a call hangs"))
				synctest.Wait()
				if err := r.Disks().Enable(t.Context(), m.Path.ID, ""); err == nil || !strings.Contains(err.Error(), "unfinished operations") {
					t.Errorf("enable during the removal: got %v, want a refusal for unfinished operations", err)
				}
				finish()
				synctest.Wait()
				if err := r.Disks().Enable(t.Context(), m.Path.ID, ""); err != nil {
					t.Errorf("enable after the removal: %v", err)
				}
				if _, err := r.mem.Stat(revivedOnB); err != nil {
					t.Errorf("the next process does not confirm the coded sets of the returned disk: %v", err)
				}
			})
		})
	}
}
