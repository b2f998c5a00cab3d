package disk

import (
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// cachedReadMax bounds readCached, because the garbage collector cannot stop the process until it returns.
const cachedReadMax = 128 << 10

// readCached reads as much of a small range as is in the page cache, and returns its length. Such a read does not wait
// for the disk, so it is not announced to the Go scheduler, which would wake its monitor thread for it.
// Errors and the end of the file are left to the ordinary read that follows.
func (f *osFile) readCached(p []byte, off int64) int {
	if f.direct || len(p) == 0 || len(p) > cachedReadMax || off < 0 || f.alwaysWaits.Load() {
		return 0
	}
	vector := unix.Iovec{Base: &p[0]}
	vector.SetLen(len(p))
	// The offset is passed in two halves. A 64-bit kernel takes all of it from the first.
	n, _, errno := syscall.RawSyscall6(unix.SYS_PREADV2, uintptr(f.fd), uintptr(unsafe.Pointer(&vector)), 1,
		uintptr(off), uintptr(off>>32), unix.RWF_NOWAIT)
	switch errno {
	case 0:
		return int(n)
	case unix.EOPNOTSUPP, unix.ENOSYS:
		f.alwaysWaits.Store(true)
	}
	return 0
}
