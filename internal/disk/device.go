package disk

import (
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// DeviceName returns the block device with a Usage.DeviceID, such as /dev/sdb1, without waiting for it. The name is ""
// if the kernel has no such device: it has been unplugged, or the filesystem has none of its own.
func DeviceName(fsys FS, device uint64) string {
	if fsys != OS() || unix.Major(device) == 0 {
		return ""
	}
	link, err := os.Readlink(fmt.Sprintf("/sys/dev/block/%d:%d", unix.Major(device), unix.Minor(device)))
	if err != nil {
		return ""
	}
	return "/dev/" + filepath.Base(link)
}
