package resources

import (
	"math"
	"syscall"
)

// Limits are the resources that a process may use.
type Limits struct {
	Files       int // open descriptors
	MemoryBytes int64
}

// Process returns the limits of this process.
func Process() Limits { return Limits{Files: files(), MemoryBytes: Memory()} }

// VolumeFiles returns how many volume files the process may keep open, over all mountpaths.
func VolumeFiles() int { return Limits{Files: files()}.storageFiles() }

// IndexFiles returns how many index files the process may keep open, over all mountpaths.
func IndexFiles() int { return Limits{Files: files()}.storageFiles() }

func (l Limits) storageFiles() int { return l.fileShare(4, 2) }

// scarceFiles is the number of descriptors that go mostly to the node's own work. Those above go mostly to clients.
const scarceFiles = 4096

// fileShare returns so many 32nds of the first scarceFiles descriptors, and so many of the rest.
func (l Limits) fileShare(first, rest int) int {
	scarce := min(l.Files, scarceFiles)
	return max(1, scarce/32*first+(l.Files-scarce)/32*rest)
}

// files returns the soft RLIMIT_NOFILE, which the Go runtime raises to the hard limit at startup.
func files() int {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return 1024 // the kernel's default
	}
	return int(min(limit.Cur, math.MaxInt32))
}
