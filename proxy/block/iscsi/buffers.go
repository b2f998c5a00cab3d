package iscsi

import (
	"math/bits"
	"sync"

	"github.com/ais/ais/proxy/block/scsi"
)

const (
	smallestBuffer = 4 << 10
	bufferClasses  = 10
	_              = uint(smallestBuffer<<(bufferClasses-1) - scsi.MaxBuffer) // the largest class is large enough
)

// buffers recycles the memory of commands, in sizes that are powers of two.
type buffers [bufferClasses]sync.Pool

// buffer holds whatever its last user left in it.
type buffer struct{ bytes []byte }

func bufferClass(size int) int { return bits.Len(uint(max(size, 1)-1) / smallestBuffer) }

// bufferSize is the size of the buffer that get returns.
func bufferSize(size int) int { return smallestBuffer << bufferClass(size) }

func (b *buffers) get(size int) *buffer {
	if found, ok := b[bufferClass(size)].Get().(*buffer); ok {
		return found
	}
	return &buffer{make([]byte, bufferSize(size))}
}

func (b *buffers) put(used *buffer) { b[bufferClass(len(used.bytes))].Put(used) }
