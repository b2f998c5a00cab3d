package tolerance

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Forecast has the sizes of what a map would move, measured as a Repair under that map would. The zero value knows none.
type Forecast struct {
	// ShardBytes is the size of the shards that would be moved or rebuilt.
	//
	// That is more than a leaving node holds. Its shard may displace another from its new holder, which then moves too:
	// if a set of 2+1 is on A, B and C, and A leaves, the map may well assign it to B, D and C.
	ShardBytes int64
	Unmeasured []ais.NodeID // targets that have answered the survey, but not told their sizes

	slots slotBytes
}

// Forecast returns what a later map would move.
func (s Survey) Forecast(next *cmap.Map) Forecast {
	s.Map = next
	sizes := indexSizes(s.Sizes)
	shards := Repair{Due: map[ais.NodeID][]ais.SetID{}}
	shards.addSets(s, sizes)
	f := Forecast{ShardBytes: shards.Bytes, slots: sizes.largest}
	for _, r := range s.Reports {
		if s.Sizes[r.Node] == nil {
			f.Unmeasured = append(f.Unmeasured, r.Node)
		}
	}
	return f
}

// SlotBytes returns the size of one replica of a slot, in the buckets with a copy count.
func (f Forecast) SlotBytes(copies int, slot ais.Slot) int64 {
	if f.slots[copies] == nil {
		return 0
	}
	return f.slots[copies][slot]
}
