package cache

import (
	"sync"
	"sync/atomic"
)

// windowMemory is what all windows share.
type windowMemory struct {
	spare  atomic.Int64 // the bytes that they may still borrow
	chunks sync.Pool    // of *chunk with chunkBytes
}

// chunk is a buffer of a window. It is recycled when neither the window nor a view refers to it.
type chunk struct {
	memory *windowMemory
	bytes  []byte
	users  atomic.Int32
}

// newChunk returns a chunk with one user, for an object of the given size.
func (m *windowMemory) newChunk(objectBytes int64) *chunk {
	var c *chunk
	if objectBytes >= chunkBytes {
		c, _ = m.chunks.Get().(*chunk)
	}
	if c == nil {
		c = &chunk{memory: m, bytes: make([]byte, min(objectBytes, chunkBytes))}
	}
	c.users.Store(1)
	return c
}

func (c *chunk) release() {
	if c.users.Add(-1) == 0 && len(c.bytes) == chunkBytes {
		c.memory.chunks.Put(c)
	}
}

// view is bytes of a download, which do not change until release is called.
type view struct {
	bytes []byte
	chunk *chunk // nil if they are not from a window
}

func (v view) release() {
	if v.chunk != nil {
		v.chunk.release()
	}
}
