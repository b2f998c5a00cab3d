package disk

import "golang.org/x/sys/unix"

// Prefetch asks the kernel to start reading a range of an open file into the page cache. It is only advice, and does
// nothing for a file without a descriptor. Many ranges that are announced together keep the device's queue full.
func Prefetch(f File, off, size int64) {
	if size > 0 {
		_ = useDescriptor(f, func(fd int) error { return unix.Fadvise(fd, off, size, unix.FADV_WILLNEED) })
	}
}

// Cached reports whether the byte at an offset is in the page cache. It is false if that cannot be told.
func Cached(f File, off int64) bool {
	fd, ok := f.Fd()
	if !ok || uncached(fd, off, 1) {
		return false
	}
	var b [1]byte
	n, _ := unix.Preadv2(fd, [][]byte{b[:]}, off, unix.RWF_NOWAIT) // any error is a miss
	return n == 1
}
