package disk

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"syscall"
)

// Fault is what an error says of the disk on which it happened.
type Fault uint8

const (
	NoFault    Fault = iota // nothing: a name that is not there, a full disk, a wrong call
	MinorFault              // it may be the disk; one alone means little
	MajorFault              // the disk, or the filesystem on it, is broken or gone
)

// majorErrors are errors after which nothing of the disk can be relied on, except for a read of stored data: see IsUnreadable.
var majorErrors = [...]syscall.Errno{
	syscall.EIO,
	syscall.EROFS, // the kernel makes a filesystem read-only when it finds it damaged
	syscall.ENODEV,
	syscall.ENXIO,
	syscall.ESTALE,
	syscall.EUCLEAN,  // a damaged filesystem
	syscall.EBADMSG,  // a bad checksum in the filesystem's own structures
	syscall.ENOTCONN, // a filesystem of a process that has ended
	syscall.ENOMEDIUM,
	syscall.EREMOTEIO,
}

// harmlessErrors say something of the caller, of the process or of space.
var harmlessErrors = [...]syscall.Errno{
	syscall.ENOSPC, syscall.EDQUOT, syscall.ENOENT, syscall.EEXIST, syscall.ENOTEMPTY, syscall.EINVAL, syscall.EBADF, syscall.EINTR,
	syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM, syscall.ENOTDIR, syscall.EISDIR, syscall.EOPNOTSUPP, syscall.ENOSYS, syscall.EXDEV,
	syscall.ENAMETOOLONG,
}

// FaultOf classes an error. One without a number of the system's in it is no fault: it was made above the disk.
func FaultOf(err error) Fault {
	var number syscall.Errno
	switch {
	case err == nil || !errors.As(err, &number) || slices.Contains(harmlessErrors[:], number):
		return NoFault
	case slices.Contains(majorErrors[:], number):
		return MajorFault
	}
	return MinorFault
}

// FailedFile returns the name in an error of the filesystem, or "".
func FailedFile(err error) string {
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		return failed.Path
	}
	if failed, ok := errors.AsType[*os.LinkError](err); ok {
		return failed.New
	}
	return ""
}
