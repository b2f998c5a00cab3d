package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"syscall"
	"testing"
)

func TestFaultOf(t *testing.T) {
	for _, c := range []struct {
		err  error
		want Fault
	}{
		{nil, NoFault},
		{errors.New("not of the disk"), NoFault},
		{fs.ErrNotExist, NoFault},
		{syscall.ENOSPC, NoFault},
		{syscall.EDQUOT, NoFault},
		{fs.ErrClosed, NoFault},
		{syscall.ETIMEDOUT, MinorFault},
		{syscall.EACCES, MinorFault},
		{syscall.EIO, MajorFault},
		{syscall.EROFS, MajorFault},
		{syscall.EUCLEAN, MajorFault},
		{fmt.Errorf("volume: %w", &fs.PathError{Op: "read", Err: syscall.ENXIO}), MajorFault},
	} {
		if got := FaultOf(c.err); got != c.want {
			t.Errorf("FaultOf(%v): got %d, want %d", c.err, got, c.want)
		}
	}
}

// A watched disk counts what is done, also what is under way, and the faults.
func TestTraffic(t *testing.T) {
	var traffic Traffic
	var during Work
	fail := error(nil)
	m := NewMem(Options{})
	m.SetHook(func(op Op) error {
		if op.Kind == OpSync {
			during = traffic.Work()
		}
		return fail
	})
	fsys := Watch(m, &traffic)
	f, err := fsys.OpenFile("/a", Create)
	check(t, err)
	for range 2 * timedEvery {
		_, err = f.WriteAt(make([]byte, 100), 0)
		check(t, err)
	}
	check(t, f.Sync())
	if during.Begun != during.Ended+1 {
		t.Errorf("while it syncs: got %d begun and %d ended, want one under way", during.Begun, during.Ended)
	}
	_, err = f.ReadAt(make([]byte, 50), 0)
	check(t, err)
	w := traffic.Work()
	if w.Written != 200*timedEvery || w.Read != 50 || w.Begun != w.Ended || w.Timed != 2 || w.Minor+w.Major != 0 {
		t.Errorf("got %+v", w)
	}
	for _, fail = range []error{syscall.ENOSPC, syscall.ETIMEDOUT, syscall.EIO, syscall.EROFS} {
		_, err := f.WriteAt([]byte("x"), 0)
		wantError(t, "write", err, fail)
	}
	if w := traffic.Work(); w.Minor != 1 || w.Major != 2 || !errors.Is(w.Err, syscall.EROFS) {
		t.Errorf("got %d minor and %d major faults, the newest %v; want 1, 2, EROFS", w.Minor, w.Major, w.Err)
	}
}

func TestWatchAllocatesNothing(t *testing.T) {
	var traffic Traffic
	f, err := Watch(NewMem(Options{}), &traffic).OpenFile("/a", Create)
	check(t, err)
	p := make([]byte, 10)
	_, err = f.WriteAt(p, 0)
	check(t, err)
	if n := testing.AllocsPerRun(100, func() { _, _ = f.ReadAt(p, 0) }); n != 0 {
		t.Errorf("a read: got %v allocations, want 0", n)
	}
}

func BenchmarkWatchedRead(b *testing.B) {
	for _, c := range []struct {
		name string
		fs   FS
	}{{"plain", OS()}, {"watched", Watch(OS(), &Traffic{})}} {
		b.Run(c.name, func(b *testing.B) {
			name := b.TempDir() + "/a"
			check(b, c.fs.WriteFileSync(name, make([]byte, 4096)))
			f, err := c.fs.OpenFile(name, ReadOnly)
			check(b, err)
			p := make([]byte, 4096)
			for b.Loop() {
				_, err = f.ReadAt(p, 0)
			}
			check(b, errors.Join(err, f.Close()))
		})
	}
}
