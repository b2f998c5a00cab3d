package tolerance

import "github.com/ais/ais"

// sizeIndex is the Sizes of all targets. What none has reported has 0 bytes.
type sizeIndex struct {
	slots  map[slotCopy]int64
	shards map[ais.SetID]int64
}

type slotCopy struct {
	node   ais.NodeID // 0 stands for the node that has most
	copies int
	slot   ais.Slot
}

func indexSizes(all map[ais.NodeID]*Sizes) sizeIndex {
	index := sizeIndex{slots: map[slotCopy]int64{}, shards: map[ais.SetID]int64{}}
	for node, sizes := range all {
		for _, x := range sizes.Slots {
			for _, id := range [...]ais.NodeID{node, 0} {
				key := slotCopy{id, x.Copies, ais.Slot(x.Slot)}
				index.slots[key] = max(index.slots[key], x.Bytes)
			}
		}
		for _, x := range sizes.Shards {
			index.shards[x.Set] = max(index.shards[x.Set], x.Bytes)
		}
	}
	return index
}

func (x sizeIndex) on(node ais.NodeID, copies int, slot ais.Slot) int64 {
	return x.slots[slotCopy{node, copies, slot}]
}

func (x sizeIndex) largest(copies int, slot ais.Slot) int64 { return x.on(0, copies, slot) }
