//go:build simulation

package thrash

import (
	"runtime"

	"golang.org/x/sys/unix"
)

// useHugePages gives the first GiB of the heap huge pages, where the kernel has them. That saves CPU time.
func useHugePages() {
	_ = unix.Madvise(make([]byte, 1<<30), unix.MADV_HUGEPAGE) // only the speed depends on it
	runtime.GC()
}
