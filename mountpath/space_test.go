package mountpath

import (
	"context"
	"errors"
	"log/slog"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais/internal/disk"
)

func TestFullMountpathIsNotLostAtTheStart(t *testing.T) {
	for _, source := range []string{"ballast", "a volume", "the operator"} {
		synctest.Test(t, func(t *testing.T) {
			check := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatalf("with room from %s: %v", source, err)
				}
			}
			mem := disk.NewMem(disk.Options{Capacity: 16 << 20})
			preallocate := func(name string, bytes int64) {
				f, err := mem.OpenFile(name, disk.Create)
				check(err)
				check(errors.Join(f.Preallocate(0, bytes), f.Close()))
			}
			o := Options{FS: mem, Paths: []string{"/a"}, Record: "/target.json", Cluster: 1, Logger: slog.New(slog.DiscardHandler)}
			s, err := Open(t.Context(), o)
			check(err)
			switch source {
			case "ballast":
				check(s.Paths()[0].Space.Tend(0))
			case "a volume":
				check(mem.MkdirAll("/a/.ais/volumes"))
				preallocate("/a/.ais/volumes/1.vol", 1<<20)
			default:
				time.AfterFunc(time.Minute, func() { _ = mem.Remove("/hog") })
			}
			check(s.Close())
			u, _ := mem.Usage("/")
			preallocate("/hog", u.Free)
			soon, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			s, err = Open(soon, o)
			check(err)
			check(errors.Join(s.Paths()[0].Err(), s.Close()))
		})
	}
}

// fullFile takes no byte.
type fullFile struct{ errno syscall.Errno }

func (fullFile) Truncate(int64) error                 { return nil }
func (f fullFile) WriteAt([]byte, int64) (int, error) { return 0, f.errno }

func TestLockNeedsNoSpace(t *testing.T) {
	for errno, want := range map[syscall.Errno]error{syscall.ENOSPC: nil, syscall.EDQUOT: nil, syscall.EIO: syscall.EIO} {
		if got := writePid(fullFile{errno}); !errors.Is(got, want) {
			t.Errorf("%v: got %v, want %v", errno, got, want)
		}
	}
}

func TestChangeDoesNotWaitForOneFullMountpath(t *testing.T) {
	mem := disk.NewMem(disk.Options{})
	o := Options{FS: mem, Paths: []string{"/a", "/b"}, Record: "/target.json", Cluster: 1, AllowSharedFilesystem: true, Logger: slog.New(slog.DiscardHandler)}
	s, err := Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	full := s.Paths()[0]
	refusal := syscall.ENOSPC
	mem.SetHook(func(op disk.Op) error {
		if op.Kind != disk.OpWrite || op.Name != full.IdentityFile()+".tmp" {
			return nil
		}
		err := refusal
		refusal = syscall.EIO // ends a wait
		return err
	})
	if err := errors.Join(s.Retire(t.Context(), full.ID, false), full.Err(), s.Close(), mem.Remove(o.Record)); err != nil {
		t.Fatal(err)
	}
	mem.SetHook(nil)
	if s, err = Open(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	if got := s.Arrangement().Path(full.ID).State(); got != Disabling {
		t.Errorf("after a restart: got the state %s, want the change", got)
	}
}
