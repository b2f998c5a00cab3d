//go:build unix

package cli

import (
	"os"
	"syscall"
)

// copyPermissions gives f the owner, group and mode of old, as far as the user and the file system allow. If the group
// cannot be kept, the new group gets no more access than other users had.
func copyPermissions(f *os.File, old os.FileInfo) {
	mode := old.Mode().Perm()
	if owner, ok := old.Sys().(*syscall.Stat_t); ok && f.Chown(int(owner.Uid), int(owner.Gid)) != nil && f.Chown(-1, int(owner.Gid)) != nil {
		mode &= 0o707 | mode&0o007<<3
	}
	_ = f.Chmod(mode) // some file systems have no modes; on others the file stays private
}
