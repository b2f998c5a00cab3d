package volume

import (
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/volume/internal/compression"
)

// Memory is what the stores of a node share: one index cache, in which a busy disk can use what an idle one does not,
// an allowance for upload buffers, and the codec. It is safe for concurrent use.
type Memory struct {
	indexBytes, uploadBytes int64
	rows                    *rowCache
	partLists               *partListCache
	codec                   *compression.Codec
	rebuilds                chan struct{} // has an item for each index rebuild that runs

	mu    sync.Mutex
	cache kv.Cache // nil before the first store opens, and after Close
}

// NewMemory returns the memory for any number of stores. indexBytes is for index blocks, rows and memtables.
// Compression gets a quarter of uploadBytes on top.
func NewMemory(indexBytes, uploadBytes int64) *Memory {
	return &Memory{indexBytes: indexBytes, uploadBytes: uploadBytes, rebuilds: make(chan struct{}, max(1, indexBytes/rebuildIndexBytes)),
		codec: compression.NewCodec(uploadBytes / 4),
		rows:  newRowCache(indexBytes / 32 * 10), partLists: newPartListCache(indexBytes / 32)} // the row filters get 1/32
}

// indexCache returns a reference, which the caller releases. Pebble subtracts each memtable from the cache.
func (m *Memory) indexCache() kv.Cache {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.cache == nil {
		m.cache = pebble.NewCache(m.cacheBytes())
	}
	m.cache.Ref()
	return m.cache
}

// cacheBytes is 9/16 instead of 10/16, because Pebble does not count its entries, or the allocator's rounding.
func (m *Memory) cacheBytes() int64 { return m.indexBytes / 16 * 9 }

// memtableBytes leaves most of the cache for blocks while each store has its usual two memtables, and some when all have
// the five of a write stall.
func (m *Memory) memtableBytes(stores int) int64 { return max(1<<20, m.indexBytes/12/int64(stores)) }

func (m *Memory) stageBuffers(stores int) int {
	return max(4, int(m.uploadBytes/ais.ExtentMax)/stores)
}

// CacheStats describes the index cache.
type CacheStats struct {
	Bytes        int64 // of blocks
	Hits, Misses int64
}

// CacheStats returns the current figures.
func (m *Memory) CacheStats() CacheStats {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.cache == nil {
		return CacheStats{}
	}
	x := m.cache.Metrics()
	return CacheStats{Bytes: x.Size, Hits: x.Hits, Misses: x.Misses}
}

// Close lets the cache be freed once the stores that use it have ended.
func (m *Memory) Close() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.cache != nil {
		m.cache.Unref()
		m.cache = nil
	}
	return nil
}
