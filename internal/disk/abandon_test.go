package disk

import (
	"bytes"
	"path/filepath"
	"syscall"
	"testing"
	"testing/synctest"
)

func TestAbandonEndsEveryKindOfCall(t *testing.T) {
	calls := map[string]func(FS, File) error{
		"open":        func(d FS, _ File) error { _, err := d.OpenFile("/a", ReadOnly); return err },
		"list":        func(d FS, _ File) error { _, err := d.List("/"); return err },
		"stat":        func(d FS, _ File) error { _, err := d.Stat("/a"); return err },
		"read a file": func(d FS, _ File) error { _, err := d.ReadFile("/a"); return err },
		"replace":     func(d FS, _ File) error { return d.WriteFileSync("/b", []byte("b")) },
		"rename":      func(d FS, _ File) error { return d.Rename("/a", "/b") },
		"remove":      func(d FS, _ File) error { return d.Remove("/a") },
		"sync a dir":  func(d FS, _ File) error { return d.SyncDir("/") },
		"read":        func(_ FS, f File) error { _, err := f.ReadAt(make([]byte, 1), 0); return err },
		"write":       func(_ FS, f File) error { _, err := f.WriteAt([]byte("b"), 0); return err },
		"write many":  func(_ FS, f File) error { _, err := f.WriteVec([][]byte{{1}, {2}}, 0); return err },
		"sync":        func(_ FS, f File) error { return f.Sync() },
		"truncate":    func(_ FS, f File) error { return f.Truncate(0) },
		"preallocate": func(_ FS, f File) error { return f.Preallocate(0, 8192) },
	}
	for name, call := range calls {
		synctest.Test(t, func(t *testing.T) {
			var traffic Traffic
			m := NewMem(Options{})
			a := NewAbandonable(m, traffic.Note)
			f := create(t, a, "/a", []byte("a"))
			responds := make(chan struct{})
			m.SetHook(func(Op) error { <-responds; return syscall.EIO })
			ended := make(chan error)
			go func() { ended <- call(a, f) }()
			synctest.Wait()

			a.Abandon()
			wantError(t, name, <-ended, ErrAbandoned)
			wantError(t, name+" afterwards", call(a, f), ErrAbandoned)
			check(t, f.Close())
			if a.Oldest() == 0 {
				t.Errorf("%s: no call is pending, although the disk has not finished it", name)
			}
			close(responds)
			synctest.Wait()
			w := traffic.Work()
			if a.Oldest() != 0 || w.Major+w.Unreadable != 1 {
				t.Errorf("%s: got the oldest call %d and %d faults, want none and the late error", name, a.Oldest(), w.Major+w.Unreadable)
			}
		})
	}
}

func TestAbandonedReadLeavesItsBufferAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := NewMem(Options{})
		a := NewAbandonable(m, func(error) {})
		f := create(t, a, "/a", []byte("late"))
		responds := make(chan struct{})
		m.SetHook(func(Op) error {
			a.Abandon()
			<-responds
			return nil
		})
		buffer := []byte("mine")
		_, err := f.ReadAt(buffer, 0)
		wantError(t, "read", err, ErrAbandoned)
		close(responds)
		synctest.Wait()
		if string(buffer) != "mine" {
			t.Errorf("the read has stored %q after it returned", buffer)
		}
	})
}

func TestAbandonableReadsARealDisk(t *testing.T) {
	a := NewAbandonable(OS(), func(error) {})
	name := filepath.Join(t.TempDir(), "a")
	want := pattern(3*Alignment, 1)
	check(t, a.WriteFileSync(name, want))
	for _, flags := range []Flag{ReadOnly, ReadOnly | Direct} {
		f, err := a.OpenFile(name, flags)
		check(t, err)
		got := AlignedBuffer(2 * Alignment)
		_, err = f.ReadAt(got, Alignment)
		check(t, err)
		if !bytes.Equal(got, want[Alignment:]) {
			t.Errorf("flags %d: the bytes differ", flags)
		}
		check(t, f.Close())
	}
}
