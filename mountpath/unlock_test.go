package mountpath

import (
	"io"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
)

const lockHang = time.Hour

// hungLock is a lock file on a disk that hangs.
type hungLock struct{}

func (hungLock) Close() error {
	<-time.After(lockHang)
	return nil
}

func TestChangesDoNotWaitForTheLockOfAHungDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mem := newDisk(t)
		o := options(mem, "/a", "/b")
		o.Lock = func(string) (io.Closer, error) { return hungLock{}, nil }
		s := mustOpen(t, o)
		hung := s.Paths()[1]

		began := time.Now()
		_, err := s.Lose(t.Context(), map[ais.MountpathID]*ais.SlotSet{hung.ID: nil}, 1, true)
		if took := time.Since(began); err != nil || took > time.Second {
			t.Errorf("Lose: got %v after %v, want success within a second", err, took)
		}

		mem.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpSync && strings.HasPrefix(op.Name, hung.Dir) {
				return syscall.ETIMEDOUT
			}
			return nil
		})
		began = time.Now()
		_, err = s.Enable(t.Context(), hung.ID, "")
		if took := time.Since(began); err == nil || took > time.Second {
			t.Errorf("Enable: got %v after %v, want an error within a second", err, took)
		}
		<-time.After(lockHang)
	})
}
