//go:build linux

package minioserver

import (
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/ais/ais"
)

// refuseMounts fails if a volume is mounted at the folder of a bucket, as MinIO does. Its owner expects the objects there,
// and would lose them with the container.
func refuseMounts(dir string) error {
	entries, _ := os.ReadDir(dir) // the start creates the directory, or says why it cannot read it
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if e.IsDir() && isBucketName(e.Name()) && isMountPoint(path) {
			return ais.Errorf(ais.Precondition, "%s is a mount point, but all objects are stored in %s: mount the volume at %s instead",
				path, filepath.Join(dir, StateFolder), dir)
		}
	}
	return nil
}

func isMountPoint(path string) bool {
	var own, parent unix.Statx_t
	if unix.Statx(unix.AT_FDCWD, path, 0, 0, &own) != nil || unix.Statx(unix.AT_FDCWD, filepath.Dir(path), 0, 0, &parent) != nil {
		return false
	}
	if own.Attributes_mask&unix.STATX_ATTR_MOUNT_ROOT != 0 {
		return own.Attributes&unix.STATX_ATTR_MOUNT_ROOT != 0
	}
	return own.Dev_major != parent.Dev_major || own.Dev_minor != parent.Dev_minor // before Linux 5.8
}
