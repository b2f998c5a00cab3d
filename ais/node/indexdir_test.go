package node

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
)

func TestIndexDirInsideAMountpathsFolderIsRefused(t *testing.T) {
	root := t.TempDir()
	at := func(name string) string { return filepath.Join(root, name) }
	if err := os.Mkdir(at("disk"), 0o700); err != nil {
		t.Fatal(err)
	}
	disks, err := mountpath.Open(t.Context(), mountpath.Options{FS: disk.OS(), Paths: []string{at("disk")}, Record: at("target.json"),
		Cluster: 1, Target: 2, Lock: mountpath.LockFile})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = disks.Close() }()
	if err := os.Symlink(at("disk/.ais"), at("link")); err != nil {
		t.Fatal(err)
	}
	for dir, refused := range map[string]bool{"disk/.ais": true, "disk/.ais/index": true, "link/index": true, "disk/index": false, "home/.ais/index": false} {
		if err := os.MkdirAll(at(dir), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := (&Config{IndexDir: at(dir)}).checkIndexDir(realMachine().FS); (err != nil) != refused || refused && !ais.IsKind(err, ais.Invalid) {
			t.Errorf("%s: got %v, want a refusal: %v", dir, err, refused)
		}
	}
}
