package faultfs

import (
	"context"
	"strings"
	"syscall"
	"time"
)

// Ops are kinds of operations.
type Ops uint8

const (
	Read  Ops = 1 << iota // of bytes
	Write                 // of bytes
	Space                 // that is reserved or given back; truncating
	Sync                  // of files and directories
	Names                 // that are made, changed or removed
	Look                  // at names, sizes, free space; opening

	All = Read | Write | Space | Sync | Names | Look
)

// Fault is something that goes wrong.
type Fault struct {
	Ops  Ops    // with which operations
	Path string // of files whose path below the mount contains this

	Delay time.Duration // it takes so much longer,
	Hang  bool          // or does not end before the faults are set anew, or the process that waits is killed,
	Error syscall.Errno // and then fails so, if not 0.

	Flip bool  // reads get one bit of each 4 KiB wrong
	End  int64 // files end here, in bytes, if they are longer; 0: where they do
}

// faults are those in force at one time.
type faults struct {
	list []Fault
	over chan struct{} // closed when others are set
}

// Set has these faults happen from now on, and no others. What hangs by those before goes on.
func (f *FS) Set(list ...Fault) {
	if before := f.faults.Swap(&faults{list: list, over: make(chan struct{})}); before != nil {
		close(before.over)
	}
}

// matching calls back with the faults of an operation; path is asked only where it matters.
func (f *FS) matching(op Ops, path func() string, each func(*Fault, *faults) syscall.Errno) syscall.Errno {
	now := f.faults.Load()
	for i := range now.list {
		fault := &now.list[i]
		if fault.Ops&op == 0 || fault.Path != "" && !strings.Contains(path(), fault.Path) {
			continue
		}
		if errno := each(fault, now); errno != 0 {
			return errno
		}
	}
	return 0
}

// before lets an operation wait, or fail.
func (f *FS) before(ctx context.Context, op Ops, path func() string) syscall.Errno {
	return f.matching(op, path, func(fault *Fault, in *faults) syscall.Errno {
		if fault.Delay > 0 {
			// Not even a signal hastens a disk. Go's runtime sends them all the time.
			delay := time.NewTimer(fault.Delay)
			select {
			case <-delay.C:
			case <-in.over:
				delay.Stop()
			}
		}
		if fault.Hang {
			select {
			case <-in.over:
			case <-ctx.Done(): // who has not been killed asks again
				return syscall.EINTR
			}
		}
		return fault.Error
	})
}

// end is where a file of this size ends for who reads it.
func (f *FS) end(size int64, path func() string) int64 {
	f.matching(Read, path, func(fault *Fault, _ *faults) syscall.Errno {
		if fault.End > 0 {
			size = min(size, fault.End)
		}
		return 0
	})
	return size
}

// flips reports whether reads of a file get wrong bits.
func (f *FS) flips(path func() string) (flips bool) {
	f.matching(Read, path, func(fault *Fault, _ *faults) syscall.Errno {
		flips = flips || fault.Flip
		return 0
	})
	return flips
}
