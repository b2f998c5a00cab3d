package disk

import (
	"errors"

	"golang.org/x/sys/unix"
)

// AwaitWriteback waits until the device has accepted a range of a file. That makes nothing durable, but the syncs of
// several files can then share one commit of the filesystem's journal. An error is as final as one of Sync, which does
// not report it again. It does nothing for a file without a descriptor.
func AwaitWriteback(f File, off, size int64) error {
	err := useDescriptor(f, func(fd int) error {
		return ignoringEINTR(func() error { return unix.SyncFileRange(fd, off, size, unix.SYNC_FILE_RANGE_WRITE_AND_WAIT) })
	})
	if errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return err
}

// Modified returns when a file was last written, in Unix nanoseconds, or 0 if that cannot be told.
func Modified(f File) int64 {
	var st unix.Stat_t
	if fd, ok := f.Fd(); !ok || unix.Fstat(fd, &st) != nil {
		return 0
	}
	return st.Mtim.Nano()
}
