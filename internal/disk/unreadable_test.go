package disk

import (
	"bytes"
	"io"
	"syscall"
	"testing"

	"github.com/ais/ais/internal/disk/disktime"
)

func TestReadErrorsAreCountedByFileAndAreNoFaults(t *testing.T) {
	var traffic Traffic
	m := NewMem(Options{})
	fsys := Watch(m, &traffic)
	check(t, fsys.WriteFileSync("/a", []byte("a")))
	check(t, fsys.WriteFileSync("/b", []byte("b")))
	failure := syscall.EIO
	m.SetHook(func(op Op) error {
		if op.Kind == OpRead {
			return failure
		}
		return nil
	})
	for _, name := range []string{"/a", "/a", "/b"} {
		_, err := fsys.ReadFile(name)
		wantError(t, "read", err, failure)
	}
	if w := traffic.Work(); w.Unreadable != 3 || w.UnreadableFiles != 2 || w.Minor+w.Major != 0 {
		t.Errorf("got %+v, want 3 failed reads in 2 files, and no fault", w)
	}
	failure = syscall.ENXIO
	_, err := fsys.ReadFile("/a")
	if IsUnreadable(err) || traffic.Work().Major != 1 {
		t.Errorf("a device that is gone: got %+v, want a major fault", traffic.Work())
	}
}

func TestReadUncached(t *testing.T) {
	m := NewMem(Options{})
	data := bytes.Repeat([]byte("0123456"), Alignment/2)
	check(t, m.WriteFileSync("/a", data))
	for _, r := range []Range{{0, 1}, {Alignment - 1, 2}, {5, 2 * Alignment}, {int64(len(data)) - 3, 10}, {int64(len(data)) + 9, 1}} {
		want := make([]byte, r.Size)
		wantBytes, wantErr := bytes.NewReader(data).ReadAt(want, r.Off)
		got := make([]byte, r.Size)
		n, err := ReadUncached(m, "/a", disktime.Client, got, r.Off)
		if n != wantBytes || (err == io.EOF) != (wantErr == io.EOF) || !bytes.Equal(got, want) {
			t.Errorf("%+v: got %d bytes, %v; want %d of the file, %v", r, n, err, wantBytes, wantErr)
		}
	}
}

func TestWriteErrorIsAFaultUnlessItsFirstSectorIsUnreadable(t *testing.T) {
	for _, c := range []struct {
		off        int64
		unreadable bool
		faults     int64
	}{{5, true, 0}, {5, false, 1}, {Alignment, true, 1}} {
		var traffic Traffic
		m := NewMem(Options{})
		check(t, m.WriteFileSync("/a", make([]byte, c.off)))
		f, err := Watch(m, &traffic).OpenFile("/a", ReadWrite)
		check(t, err)
		m.SetHook(func(op Op) error {
			if op.Kind == OpWrite || op.Kind == OpRead && c.unreadable {
				return syscall.EIO
			}
			return nil
		})
		_, err = f.WriteAt([]byte("b"), c.off)
		wantError(t, "write", err, syscall.EIO)
		if got := traffic.Work().Major; got != c.faults {
			t.Errorf("%+v: got %d faults", c, got)
		}
		check(t, f.Close())
	}
}
