package disk

import (
	"os"
	"path/filepath"
	"testing"
)

func TestLeafMountOf(t *testing.T) {
	mounts := parseMounts(`1 0 8:1 / / rw - ext4 /dev/sda1 rw
2 1 0:30 / /mnt rw - tmpfs tmpfs rw
3 2 0:31 / /mnt/disk1 rw shared:1 - autofs systemd-1 rw
4 3 8:17 / /mnt/disk1 rw shared:2 - xfs /dev/sdb1 rw
5 1 8:1 /srv/disk2 /my\040disk rw - ext4 /dev/sda1 rw
`)
	for dir, want := range map[string]mount{
		"/mnt/disk1/data": {root: "/", point: "/mnt/disk1", kind: "xfs"},
		"/my disk":        {root: "/srv/disk2", point: "/my disk", kind: "ext4"},
		"/mnt/disk10":     {},
		"/srv":            {},
	} {
		if got, isLeaf := leafMountOf(mounts, dir); isLeaf != (want != mount{}) || isLeaf && got != want {
			t.Errorf("%s: got %+v, a leaf: %t, want %+v", dir, got, isLeaf, want)
		}
	}
}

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
