package disk

import "golang.org/x/sys/unix"

// Prefetch asks the kernel to start reading a range of an open file into the page cache. It is only advice, and does
// nothing for a file without a descriptor. Many ranges that are announced together keep the device's queue full.
func Prefetch(f File, off, size int64) {
	if fd, ok := f.Fd(); ok && size > 0 {
		_ = unix.Fadvise(fd, off, size, unix.FADV_WILLNEED)
	}
}
