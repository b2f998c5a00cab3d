package tolerance

import "github.com/ais/ais"

//go:generate ../../.ci/tool msgp -io=false -tests=false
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
	// Ranges has the sets whose sizes are wanted. Without any, all are.
	Ranges []Range `msg:"ranges"`
}

// sizeIndex is the Sizes of all targets. What none has reported has 0 bytes.
type sizeIndex struct {
	nodes   map[ais.NodeID]*Sizes
	largest slotBytes
	shards  map[ais.SetID]int64
}

func indexSizes(all map[ais.NodeID]*Sizes) sizeIndex {
	index := sizeIndex{nodes: all, largest: slotBytes{}, shards: map[ais.SetID]int64{}}
	for _, sizes := range all {
		index.largest.raise(sizes.Slots)
		for _, x := range sizes.Shards {
			index.shards[x.Set] = max(index.shards[x.Set], x.Bytes)
		}
	}
	return index
}

// lacking returns how many bytes of some slots a node has less than the nodes that have most.
func (x sizeIndex) lacking(node ais.NodeID, copies int, slots *ais.SlotSet) int64 {
	wanted := x.largest.sum(copies, slots)
	if wanted == 0 || x.nodes[node] == nil {
		return wanted
	}
	held := slotBytes{}
	held.raise(x.nodes[node].Slots)
	return wanted - held.sum(copies, slots)
}

// slotBytes is a size for each copy count and slot.
type slotBytes map[int]*[ais.Slots]int64

// raise keeps the largest size of each slot.
func (b slotBytes) raise(sizes []SlotSize) {
	for _, x := range sizes {
		bySlot := b[x.Copies]
		if bySlot == nil {
			bySlot = new([ais.Slots]int64)
			b[x.Copies] = bySlot
		}
		bySlot[x.Slot] = max(bySlot[x.Slot], x.Bytes)
	}
}

func (b slotBytes) sum(copies int, slots *ais.SlotSet) (bytes int64) {
	bySlot := b[copies]
	if bySlot == nil {
		return 0
	}
	for slot := range slots.All() {
		bytes += bySlot[slot]
	}
	return bytes
}
