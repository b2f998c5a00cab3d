package volume

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/budget"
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
func (o *Options) volumeFiles() int { return max(2, budget.VolumeFiles()/2/o.stores()) }

// indexFiles returns how many tables the index keeps open. The upper bound is Pebble's default.
func (o *Options) indexFiles() int { return min(max(4, budget.IndexFiles()/o.stores()), 1000) }

// stageBuffers returns Config.StageBuffers, limited to the store's share of a quarter of the memory.
func (o *Options) stageBuffers() int {
	return min(o.Config.StageBuffers, max(4, int(budget.Memory()/4/ais.ExtentMax)/o.stores()))
}
