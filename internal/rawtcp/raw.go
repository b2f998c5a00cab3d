//go:build !race

package rawtcp

import (
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// callBytesMax bounds one call, because the garbage collector cannot stop the process until it returns.
const callBytesMax = 1 << 20

func read(fd uintptr, p []byte) (int, error) {
	n, _, errno := syscall.RawSyscall6(unix.SYS_RECVFROM, fd, uintptr(unsafe.Pointer(unsafe.SliceData(p))), uintptr(min(len(p), callBytesMax)), 0, 0, 0)
	return result(n, errno)
}

// write sends a prefix of first and then. first is not empty.
func write(fd uintptr, first, then []byte) (int, error) {
	if len(first) > callBytesMax {
		first, then = first[:callBytesMax], nil
	}
	vector := [2]syscall.Iovec{{Base: &first[0]}, {Base: unsafe.SliceData(then)}}
	vector[0].SetLen(len(first))
	vector[1].SetLen(min(len(then), callBytesMax))
	message := syscall.Msghdr{Iov: &vector[0], Iovlen: 2}
	n, _, errno := syscall.RawSyscall(unix.SYS_SENDMSG, fd, uintptr(unsafe.Pointer(&message)), syscall.MSG_NOSIGNAL)
	return result(n, errno)
}

func result(n uintptr, errno syscall.Errno) (int, error) {
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}
