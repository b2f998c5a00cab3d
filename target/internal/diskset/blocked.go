package backfill

import (
	"maps"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// A slot with an object that no reachable replica can read gets all its other objects, but no claim. A claim would let
// the map settle, and an absent node would then drop what may be the last intact copy.

// namedMax bounds the keys that are named.
const namedMax = 8

// blockedSlots are the slots of a pass that lack only unreadable items. The zero value is ready for concurrent use.
type blockedSlots struct {
	mu    sync.Mutex
	items map[ais.Slot][]volume.Item
}

// note takes the result of an attempt.
func (b *blockedSlots) note(slot ais.Slot, unreadable []volume.Item) {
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

// summary returns the number of slots, and the first keys by their buckets.
func (b *blockedSlots) summary() (slots int, keys map[ais.BucketID][]string) {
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
