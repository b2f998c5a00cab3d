package diskset

import (
	"maps"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// namedMax bounds the keys that are named.
const namedMax = 8

// BlockedSlots are the slots of a pass that lack only unreadable items. The zero value is ready for concurrent use.
type BlockedSlots struct {
	mu    sync.Mutex
	items map[ais.Slot][]volume.Item
}

// Note takes the error of an attempt.
func (b *BlockedSlots) Note(slot ais.Slot, err error) {
	unreadable := Unreadable(err)
	if len(unreadable) == 0 {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.items == nil {
		b.items = map[ais.Slot][]volume.Item{}
	}
	b.items[slot] = slices.Clone(unreadable[:min(len(unreadable), namedMax)])
}

// Summary returns the number of slots, and the first keys by their buckets.
func (b *BlockedSlots) Summary() (slots int, keys map[ais.BucketID][]string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	keys = map[ais.BucketID][]string{}
	named := 0
	for _, slot := range slices.Sorted(maps.Keys(b.items)) {
		for _, it := range b.items[slot] {
			if named < namedMax && !slices.Contains(keys[it.Bucket], it.Name) {
				keys[it.Bucket] = append(keys[it.Bucket], it.Name)
				named++
			}
		}
	}
	return len(b.items), keys
}
