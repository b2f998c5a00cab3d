package scsitest

import (
	"context"
	"fmt"
	"sync"

	"github.com/ais/ais/proxy/block/scsi"
)

// Memory is a thin scsi.Device in memory. It panics on a call that the interface does not allow.
type Memory struct {
	mu     sync.RWMutex
	info   scsi.Info
	chunks map[int64][]byte
}

// NewMemory returns an empty device. Both sizes are in bytes.
func NewMemory(size int64, chunkSize int) *Memory {
	return &Memory{info: scsi.Info{Size: size, ChunkSize: chunkSize, Serial: "memory"}, chunks: map[int64][]byte{}}
}

// Change modifies what Info returns.
func (m *Memory) Change(change func(*scsi.Info)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change(&m.info)
}

// Info implements scsi.Device.
func (m *Memory) Info() scsi.Info {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.info
}

// Read implements scsi.Device.
func (m *Memory) Read(_ context.Context, offset int64, p []byte) error {
	m.mu.RLock()
	defer m.mu.RUnlock()
	m.check(offset, int64(len(p)), scsi.MaxTransfer, false)
	m.each(offset, int64(len(p)), func(index, from, to int64) {
		if chunk := m.chunks[index]; chunk != nil {
			copy(p, chunk[from:to])
		} else {
			clear(p[:to-from])
		}
		p = p[to-from:]
	})
	return nil
}

// Write implements scsi.Device.
func (m *Memory) Write(_ context.Context, offset int64, p []byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.check(offset, int64(len(p)), scsi.MaxTransfer, true)
	m.each(offset, int64(len(p)), func(index, from, to int64) {
		if m.chunks[index] == nil {
			m.chunks[index] = make([]byte, m.info.ChunkSize)
		}
		p = p[copy(m.chunks[index][from:to], p):]
	})
	return nil
}

// Discard implements scsi.Device.
func (m *Memory) Discard(_ context.Context, offset, length int64) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.check(offset, length, scsi.MaxDiscard, true)
	m.each(offset, length, func(index, from, to int64) {
		if to-from == int64(m.info.ChunkSize) {
			delete(m.chunks, index)
		} else if chunk := m.chunks[index]; chunk != nil {
			clear(chunk[from:to])
		}
	})
	return nil
}

// Extent implements scsi.Device.
func (m *Memory) Extent(_ context.Context, offset, length int64) (n int64, allocated bool, err error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	m.check(offset, length, scsi.MaxExtent, false)
	size := int64(m.info.ChunkSize)
	allocated = m.chunks[offset/size] != nil
	for n < length && allocated == (m.chunks[(offset+n)/size] != nil) {
		n += size - (offset+n)%size
	}
	return min(n, length), allocated, nil
}

func (m *Memory) check(offset, length, limit int64, writes bool) {
	if offset < 0 || length <= 0 || length > limit || offset > m.info.Size-length ||
		(offset|length)%scsi.BlockSize != 0 || writes && m.info.ReadOnly {
		panic(fmt.Sprintf("call for %d bytes at %d (writes: %t) on %+v", length, offset, writes, m.info))
	}
}

// each visits the part of every chunk that a range covers.
func (m *Memory) each(offset, length int64, visit func(index, from, to int64)) {
	size := int64(m.info.ChunkSize)
	for length > 0 {
		from := offset % size
		n := min(length, size-from)
		visit(offset/size, from, from+n)
		offset, length = offset+n, length-n
	}
}
