//go:build race

package rawtcp

import "syscall"

// The race detector learns from package syscall which memory a call touches, and that a read follows the peer's write.

func read(fd uintptr, p []byte) (int, error) { return syscall.Read(int(fd), p) }

func write(fd uintptr, first, _ []byte) (int, error) { return syscall.Write(int(fd), first) }
