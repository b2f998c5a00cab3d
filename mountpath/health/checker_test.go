package health

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktest"
)

// shelf is three mountpaths on one memory disk, on which things can be made to go wrong.
type shelf struct {
	fs    *disktest.Faulty
	began time.Time
	auto  bool
	out   time.Duration
	mu    sync.Mutex
	disks []Disk
	diary []string
}

func newShelf(t *testing.T) *shelf {
	s := &shelf{fs: disktest.NewFaulty(disk.NewMem(disk.Options{}), nil), began: time.Now()}
	for i := range 3 {
		d := Disk{ID: ais.MountpathID(i + 1), Dir: fmt.Sprintf("/%d", i+1), Traffic: &disk.Traffic{}}
		d.Verify = func() error { _, err := s.fs.Stat(d.Dir); return err }
		if err := s.fs.MkdirAll(d.Dir); err != nil {
			t.Fatal(err)
		}
		s.disks = append(s.disks, d)
	}
	return s
}

func (s *shelf) List() []Disk {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.disks)
}

func (s *shelf) set(id ais.MountpathID, to State, format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.disks[id-1].State = to
	s.diary = append(s.diary, fmt.Sprintf("%v: "+format, append([]any{time.Since(s.began)}, args...)...))
}

func (s *shelf) Disable(id ais.MountpathID, reason error) { s.set(id, Faulty, "-%d %v", id, reason) }

func (s *shelf) Enable(_ context.Context, id ais.MountpathID) error {
	s.set(id, Serving, "+%d", id)
	return nil
}

// during runs a checker, lets do happen, and gives what the checker did.
func (s *shelf) during(t *testing.T, do func()) string {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	c := New(Options{Disks: s, FS: s.fs, Log: slog.New(slog.DiscardHandler),
		Clock: func() ais.Instant { return ais.Instant(time.Since(s.began)) },
		Config: func() Config {
			return Config{Probe: 5 * time.Second, ErrorLimit: 10, Slow: 10, AutoEnable: s.auto, OutAfter: s.out}
		},
		Pause: func(id ais.MountpathID, _ error) { s.set(id, Paused, "%d pauses", id) }})
	go func() { ended <- c.Run(ctx) }()
	do()
	stop()
	if err := <-ended; err != nil {
		t.Errorf("Run: %v", err)
	}
	return strings.Join(s.diary, "\n")
}

// on has the hook do something before each operation on the files of one disk.
func (s *shelf) on(id ais.MountpathID, do func(disk.Op) error) {
	dir := fmt.Sprintf("/%d/", id)
	s.fs.SetHook(func(op disk.Op) error {
		if strings.HasPrefix(op.Name, dir) {
			return do(op)
		}
		return nil
	})
}

func pass(d time.Duration) { <-time.After(d) }

func TestHealthyDisksAreLetBe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShelf(t)
		if got := s.during(t, func() { pass(10 * time.Minute) }); got != "" {
			t.Errorf("got\n%s", got)
		}
		for _, d := range s.disks {
			if names, err := s.fs.List(d.Dir); err != nil || len(names) > 0 {
				t.Errorf("%s: got %v, %v; want nothing left of the probes", d.Dir, names, err)
			}
		}
	})
}

func TestDiskThatReturnsBetweenTwoStepsIsJudgedAnew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShelf(t)
		got := s.during(t, func() {
			s.on(2, func(disk.Op) error {
				pass(time.Millisecond) // the other probes end first
				return syscall.EIO
			})
			for s.List()[1].State == Serving {
				pass(10 * time.Millisecond)
			}
			s.fs.SetHook(nil)
			s.mu.Lock()
			s.disks[1].State = Serving
			s.disks[1].Traffic = &disk.Traffic{}
			s.mu.Unlock()
			pass(time.Minute)
		})
		if strings.Count(got, "-2") != 1 {
			t.Errorf("got\n%s\nwant the disk disabled once", got)
		}
	})
}

// A disk that hangs holds one goroutine, until it lets go of it.
func TestHangingDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, release, waiting, held := newShelf(t), make(chan struct{}), 0, 0
		got := s.during(t, func() {
			pass(12 * time.Second)
			s.on(2, func(disk.Op) error { waiting++; <-release; return nil })
			pass(10 * time.Minute)
			held = waiting
			close(release)
			pass(10 * time.Minute)
		})
		if want := "25.25s: -2 the disk hangs: it has not responded for 10s, while other disks do"; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		if held != 1 {
			t.Errorf("%d operations hang after ten minutes, want 1", held)
		}
	})
}

func TestPausedDiskReturnsByItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShelf(t)
		s.out = 10 * time.Minute
		got := s.during(t, func() {
			pass(12 * time.Second)
			responds := time.Now().Add(20100 * time.Millisecond)
			s.on(2, func(disk.Op) error { pass(time.Until(responds)); return nil })
			pass(time.Minute)
		})
		if want := "25.25s: 2 pauses\n35.25s: +2"; got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	})
}

func TestDiskThatCompletesOperationsStaysInService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShelf(t)
		got := s.during(t, func() {
			s.on(2, func(disk.Op) error { pass(4 * time.Second); return nil })
			pass(10 * time.Minute)
			s.fs.SetHook(nil)
			pass(time.Minute)
		})
		if got != "" {
			t.Errorf("got\n%s", got)
		}
	})
}

func TestStopWithAHangingDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, release := newShelf(t), make(chan struct{})
		s.during(t, func() {
			s.on(1, func(disk.Op) error { <-release; return nil })
			pass(6 * time.Second)
		})
		if took := time.Since(s.began); took != 6*time.Second+lastPatience {
			t.Errorf("stopped after %v", took)
		}
		close(release) // else synctest finds the goroutine
	})
}

func TestFaultsOfADisk(t *testing.T) {
	for _, c := range []struct {
		name  string
		spoil func(*shelf)
		want  string
	}{
		{"read-only", func(s *shelf) {
			s.on(3, func(op disk.Op) error {
				if op.Kind.Changes() {
					return syscall.EROFS
				}
				return nil
			})
		}, "read-only file system"},
		{"traffic", func(s *shelf) { s.disks[2].Traffic.Note(syscall.EIO) }, "input/output error"},
		{"gone", func(s *shelf) { _ = s.fs.Remove("/3") }, "no such file or directory"},
		{"another", func(s *shelf) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.disks[2].Verify = func() error { return errors.New("it is mountpath 77") }
		}, "it is mountpath 77"},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newShelf(t)
				got := s.during(t, func() {
					pass(7 * time.Second)
					c.spoil(s)
					pass(10 * time.Second)
				})
				if !strings.Contains(got, "-3 ") || !strings.Contains(got, c.want) || strings.Contains(got, "\n") {
					t.Errorf("got %q, want that disk 3 alone is disabled: %s", got, c.want)
				}
			})
		})
	}
}

func TestFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShelf(t)
		s.on(1, func(op disk.Op) error {
			if op.Kind == disk.OpWrite {
				return syscall.ENOSPC
			}
			return nil
		})
		if got := s.during(t, func() { pass(time.Hour) }); got != "" {
			t.Errorf("got %s", got)
		}
	})
}

func TestReturnOfADisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShelf(t)
		s.auto = true
		got := s.during(t, func() {
			s.disks[0].Traffic.Note(syscall.EIO)
			pass(10 * time.Minute)
		})
		if want := "250ms: -1 input/output error\n1m10.25s: +1"; got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	})
}

// liar gives back other bytes than were written.
type liar struct{ disk.FS }

func (l liar) OpenFile(name string, flags disk.Flag) (disk.File, error) {
	f, err := l.FS.OpenFile(name, flags)
	return lyingFile{f}, err
}

type lyingFile struct{ disk.File }

func (f lyingFile) ReadAt(p []byte, off int64) (int, error) {
	n, err := f.File.ReadAt(p, off)
	p[n/2] ^= 4
	return n, err
}

func TestProbeReadsWhatItWrote(t *testing.T) {
	m := disk.NewMem(disk.Options{})
	d := Disk{Dir: "/", Verify: func() error { return nil }}
	if r := probe(m, d); r.Err != nil || r.Fault != disk.NoFault {
		t.Errorf("a good disk: got %+v", r)
	}
	if r := probe(liar{m}, d); !errors.Is(r.Err, errOther) || r.Fault != disk.MajorFault {
		t.Errorf("a disk that flips a bit: got %+v", r)
	}
}
