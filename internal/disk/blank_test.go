package disk

import (
	"os"
	"path/filepath"
	"testing"
)

func TestHoldsNoFile(t *testing.T) {
	top := t.TempDir()
	inner := filepath.Join(top, "lost+found", "inner")
	if err := os.MkdirAll(inner, 0o700); err != nil || !holdsNoFile(top) {
		t.Fatalf("directories count as files, or %v", err)
	}
	if err := os.Symlink("elsewhere", filepath.Join(inner, "link")); err != nil || holdsNoFile(top) {
		t.Fatalf("a link does not count as a file, or %v", err)
	}
}
