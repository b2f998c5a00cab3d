package mountpath

import (
	"fmt"
	"io"
	"strings"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// writeProtected makes no directory.
type writeProtected struct{ disk.FS }

func (writeProtected) MkdirAll(string) error { return syscall.EACCES }

func loseSecond(t *testing.T, s *Set) *Path {
	t.Helper()
	p := s.Paths()[1]
	if _, err := s.Lose(t.Context(), map[ais.MountpathID]*ais.SlotSet{p.ID: new(ais.SlotSet)}, 1, false); err != nil {
		t.Fatal(err)
	}
	return p
}

func TestCheckReplacement(t *testing.T) {
	m := newDisk(t)
	s := mustOpen(t, options(m, "/d1", "/d2"))
	old := loseSecond(t, s)
	want := func(what, refusal string) {
		t.Helper()
		if got := fmt.Sprint(s.CheckReplacement(t.Context(), old)); !strings.Contains(got, refusal) {
			t.Errorf("%s: got %s, want %q", what, got, refusal)
		}
	}
	want("nothing was swapped", "still holds the old disk")
	move(t, m, "/d2", "/aside")
	putVolume(t, m, "/d2")
	want("a used disk", "their owner is unknown")
	move(t, m, "/d2", "/used")
	makeDurable(t, m, "/d2")
	want("a blank disk", "<nil>")
	if names, err := m.List("/d2"); err != nil || len(names) > 0 {
		t.Errorf("the blank disk holds %v (%v)", names, err)
	}
	s.opt.FS = writeProtected{m}
	want("a disk of another user", "cannot write")
	s.opt.AllowSharedFilesystem = false
	want("a directory of another disk", "same filesystem")
	s.Paths()[0].device.Add(1)
	s.Paths()[0].filesystem.ID = "another"
	want("an empty mount point", "root filesystem")
}

// The status needs the error and the device for the steps that mount the disk again.
func TestAStartKeepsTheFaultOfAReadOnlyDisk(t *testing.T) {
	for _, lostBefore := range []bool{false, true} {
		m := newDisk(t)
		o := options(m, "/d1", "/d2")
		if s := mustOpen(t, o); lostBefore {
			loseSecond(t, s)
		}
		o.Lock = func(name string) (io.Closer, error) {
			if name == lockName("/d2") {
				return nil, syscall.EROFS
			}
			return unlocked{}, nil
		}
		paths := mustOpen(t, o).Paths()
		p, device := paths[1], paths[0].device.Load()
		if !strings.Contains(fmt.Sprint(p.Err()), "read-only file system") || p.Absent() || p.device.Load() != device {
			t.Errorf("lost before: %t: got %v on device %d, want its error on device %d", lostBefore, p.Err(), p.device.Load(), device)
		}
	}
}
