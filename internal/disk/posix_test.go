package disk

import (
	"errors"
	"path/filepath"
	"syscall"
	"testing"
)

func TestLogMayBeAPipe(t *testing.T) {
	name := filepath.Join(t.TempDir(), "log")
	if err := syscall.Mkfifo(name, 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := OpenLog(OS(), name)
	if err != nil {
		t.Fatal(err)
	}
	n, err := f.WriteAt([]byte("line\n"), 0)
	if err = errors.Join(err, f.Close()); n != 5 || err != nil {
		t.Errorf("wrote %d bytes, error %v; want 5", n, err)
	}
}
