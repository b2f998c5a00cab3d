package health

import (
	"io/fs"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais/internal/disk"
)

func failedRead() error { return &fs.PathError{Op: "read", Path: "/3/volume", Err: syscall.EIO} }

func TestBadSectorDisablesNoDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShelf(t)
		got := s.during(t, func() {
			for range 600 {
				pass(100 * time.Millisecond)
				s.disks[2].Traffic.Note(failedRead())
			}
		})
		if got != "" {
			t.Errorf("got %q, want no verdict", got)
		}
	})
}

func TestReadErrorOfADeadDiskDisablesItAtTheNextStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShelf(t)
		got := s.during(t, func() {
			pass(7*time.Second + time.Millisecond) // between two regular probes
			s.on(3, func(op disk.Op) error {
				if op.Kind == disk.OpRead {
					return syscall.EIO
				}
				return nil
			})
			s.disks[2].Traffic.Note(failedRead())
			pass(2 * time.Second)
		})
		if !strings.HasPrefix(got, "7.25s: -3 ") {
			t.Errorf("got %q, want disk 3 disabled at 7.25s", got)
		}
	})
}
