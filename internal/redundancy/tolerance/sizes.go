package tolerance

import "github.com/ais/ais"

//go:generate ../../../.ci/tool msgp -io=false -tests=false
//msgp:replace ais.SetID with:uint64

// Sizes is how many bytes the slots and shards of one target take. Unlike a Report, it needs the disks.
type Sizes struct {
	Slots  []SlotSize  `msg:"slots"`
	Shards []ShardSize `msg:"shards"`
}

//msgp:tuple SlotSize ShardSize

// SlotSize is the replicated data of one slot, in the buckets with one copy count.
type SlotSize struct {
	Copies int
	Slot   uint16
	Bytes  int64
}

// ShardSize is the size of each shard of a set.
type ShardSize struct {
	Set   ais.SetID
	Bytes int64
}

// Reminder names sets that need maintenance to a target that holds shards of them.
type Reminder struct {
	Sets []ais.SetID `msg:"sets"`
}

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
