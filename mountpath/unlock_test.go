package mountpath

import (
	"io"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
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

// A node can restart within its process. The first start has given up a disk, but still holds the lock while it reads there.
func TestStartWaitsForTheLockOfAnAbandonedStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mem := newDisk(t)
		o := options(mem, "/a", "/b")
		o.Lock = mem.Lock
		if err := mustOpen(t, o).Close(); err != nil {
			t.Fatal(err)
		}
		resumes := time.Now().Add(patienceDefault + 5*time.Second)
		mem.SetHook(func(op disk.Op) error {
			if op.Name == identityName("/b") {
				<-time.After(time.Until(resumes))
			}
			return nil
		})
		if err := mustOpen(t, o).Close(); err != nil {
			t.Fatal(err)
		}

		mustOpen(t, o)
		if time.Now().Before(resumes) {
			t.Error("the second start has not met the hanging disk")
		}
	})
}
