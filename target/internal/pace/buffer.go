package pace

import "sync"

// Buffer holds the records of one step, which may end a little past its size.
type Buffer [BytesIdle + BytesIdle/4]byte

// Buffers recycles buffers.
type Buffers struct{ pool sync.Pool }

// Get returns a buffer with any content.
func (p *Buffers) Get() *Buffer {
	if b, ok := p.pool.Get().(*Buffer); ok {
		return b
	}
	return new(Buffer)
}

// Put returns a buffer that is no longer used.
func (p *Buffers) Put(b *Buffer) { p.pool.Put(b) }
