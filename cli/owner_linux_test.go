package cli

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/rogpeppe/go-internal/testscript"
)

// give-away DIR: as root, gives a tree to another user, and lets that user reach it.
// same-owner DIR…: all files in the trees have one owner.
func giveAway(ts *testscript.TestScript, _ bool, args []string) {
	if os.Geteuid() != 0 {
		return
	}
	for dir := ts.MkAbs("."); len(dir) > len(os.TempDir()); dir = filepath.Dir(dir) {
		ts.Check(os.Chmod(dir, 0o755))
	}
	ts.Check(filepath.WalkDir(ts.MkAbs(args[0]), func(name string, _ fs.DirEntry, _ error) error { return os.Lchown(name, 65534, 65534) }))
}

func sameOwner(ts *testscript.TestScript, _ bool, args []string) {
	owners := map[uint32]string{}
	for _, dir := range args {
		ts.Check(filepath.WalkDir(ts.MkAbs(dir), func(name string, _ fs.DirEntry, _ error) error {
			var st syscall.Stat_t
			err := syscall.Lstat(name, &st)
			owners[st.Uid] = name
			return err
		}))
	}
	if len(owners) != 1 {
		ts.Fatalf("files of several owners: %v", owners)
	}
}
