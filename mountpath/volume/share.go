package volume

import (
	"github.com/cockroachdb/pebble/v2"

	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/internal/resources"
	"github.com/ais/ais/mountpath/volume/internal/compression"
)

// The stores of a process get equal shares of its descriptors and memory.

func (o *Options) stores() int {
	if o.Stores == nil {
		return 1
	}
	return max(1, o.Stores())
}

// volumeFiles returns how many volumes the store keeps open for reading. These get half of the budget; sendfile and
// shards get a quarter each.
func (o *Options) volumeFiles() int { return max(2, resources.VolumeFiles()/2/o.stores()) }

// indexFiles returns how many tables the index keeps open. Opening one costs a seek or two; the upper bound covers 100 GB.
func (o *Options) indexFiles() int { return min(max(4, resources.IndexFiles()/o.stores()), 8192) }

// stageBuffers returns Config.StageBuffers, limited to the store's share of the memory.
func (o *Options) stageBuffers() int {
	if o.Memory == nil {
		return min(o.Config.StageBuffers, NewMemory(0, resources.Memory()/4).stageBuffers(o.stores()))
	}
	return min(o.Config.StageBuffers, o.Memory.stageBuffers(o.stores()))
}

// indexMemory returns a reference to the index cache, and the size of a memtable.
func (o *Options) indexMemory() (kv.Cache, int64) {
	if o.Memory == nil { // Pebble takes the memory of its memtables out of the cache
		return pebble.NewCache(o.Config.IndexCache + 2*o.Config.IndexMemtable), o.Config.IndexMemtable
	}
	return o.Memory.indexCache(), min(o.Config.IndexMemtable, o.Memory.memtableBytes(o.stores()))
}

// blockCacheBytes returns the store's share of the index cache.
func (o *Options) blockCacheBytes() int64 {
	if o.Memory == nil {
		return o.Config.IndexCache
	}
	return o.Memory.cacheBytes() / int64(o.stores())
}

func (o *Options) codec() *compression.Codec {
	if o.Memory == nil {
		return compression.NewCodec(0)
	}
	return o.Memory.codec
}

func (o *Options) rowCache() *rowCache {
	if o.Memory == nil {
		return newRowCache(o.Config.IndexCache / 2)
	}
	return o.Memory.rows
}

func (o *Options) rowFilterBytes() int64 {
	if o.Memory == nil {
		return o.Config.IndexCache / 32
	}
	return o.Memory.indexBytes / 32 / int64(o.stores())
}

func (o *Options) partListCache() *partListCache {
	if o.Memory == nil {
		return newPartListCache(o.Config.IndexCache / 32)
	}
	return o.Memory.partLists
}
