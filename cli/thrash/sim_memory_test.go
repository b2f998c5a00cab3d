//go:build simulation

package thrash

import (
	"runtime"
	_ "unsafe" // for go:linkname

	"golang.org/x/sys/unix"
)

//go:linkname startingStackSize runtime.startingStackSize
var startingStackSize uint32

// prepareMemory spares new goroutines the growth of their stacks, and gives the first GiB of the heap huge pages where the
// kernel has them. It needs GODEBUG=adaptivestackstart=0.
func prepareMemory() {
	startingStackSize = 16 << 10
	_ = unix.Madvise(make([]byte, 1<<30), unix.MADV_HUGEPAGE) // only the speed depends on it
	runtime.GC()
}
