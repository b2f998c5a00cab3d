package bufpool

import (
	"math/bits"
	"sync"
)

// Class k holds buffers of 2^k bytes and an eighth, so that a payload of 2^k bytes fits with its headers.
const (
	smallestClass = 9
	largestClass  = 23
)

var pools [largestClass + 1]sync.Pool

func capacityOf(class int) int { return 1<<class + 1<<class/8 }

// classOf returns the smallest class that holds n bytes.
func classOf(n int) int {
	class := max(bits.Len(uint(n))-1, smallestClass)
	if n > capacityOf(class) {
		class++
	}
	return class
}

// Get returns a buffer of length n. It may hold the bytes of an earlier user.
func Get(n int) []byte {
	class := classOf(n)
	if class > largestClass {
		return make([]byte, n)
	}
	if b, ok := pools[class].Get().(*[]byte); ok {
		return (*b)[:n]
	}
	return make([]byte, n, capacityOf(class))
}

// Put returns a buffer to the pool. Nothing may refer to its bytes afterwards. A buffer with a capacity that Get never
// returns is left to the garbage collector.
func Put(b []byte) {
	if class := classOf(cap(b)); class <= largestClass && cap(b) == capacityOf(class) {
		pools[class].Put(&b)
	}
}
