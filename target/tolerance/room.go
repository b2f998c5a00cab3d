package tolerance

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
)

// Space is how full one member is.
type Space struct {
	Node      ais.NodeID
	Weight    int64 // its share of the data, against the others'
	SlotDisks int   // the disks that take replicas

	// If Pooled, replicas are in Main and shards in Capacity. Otherwise Main has both.
	Pooled         bool
	Main, Capacity PoolSpace
}

// PoolSpace is the bytes that some disks hold, and those that a repair may add.
type PoolSpace struct{ Used, Room int64 }

// Shortfall is the bytes that one pool of the other members lacks to restore the data of a node.
type Shortfall struct {
	Node  ais.NodeID
	Bytes int64
}

// Shortfalls estimates, for each pool, the loss of a member that it is least prepared for. The zero value says that every
// repair fits. policies are those of all buckets. Disks do not report their use by bucket, so all replicas count if those
// of any bucket would be restored, and likewise all shards.
func Shortfalls(members []Space, policies []ais.Policy) (main, capacity Shortfall) {
	for i, lost := range members {
		others := slices.Concat(members[:i], members[i+1:])
		replicas, shards := lost.toRestore(others, policies)
		inMain, inCapacity := lacking(others, replicas, shards)
		if inMain > main.Bytes {
			main = Shortfall{Node: lost.Node, Bytes: inMain}
		}
		if inCapacity > capacity.Bytes {
			capacity = Shortfall{Node: lost.Node, Bytes: inCapacity}
		}
	}
	return main, capacity
}

// toRestore returns the bytes that the others would write after the loss of a member.
func (s Space) toRestore(others []Space, policies []ais.Policy) (replicas, shards int64) {
	disks := 0
	for _, other := range others {
		disks += other.SlotDisks
	}
	// A replica is restored from another one, onto a disk that has none. Shards exist only if they survive a node.
	copied := slices.ContainsFunc(policies, func(p ais.Policy) bool { return p.Copies > 1 && p.Copies <= disks })
	rebuilt := slices.ContainsFunc(policies, func(p ais.Policy) bool { return p.Data > 0 && Achievable(p, len(others)+1) > 0 })
	if rebuilt && !s.Pooled {
		return 0, s.Main.Used
	}
	if copied {
		replicas = s.Main.Used
	}
	if rebuilt {
		shards = s.Capacity.Used
	}
	return replicas, shards
}

// lacking divides bytes among members by weight, as placement does, and returns those that do not fit in each pool.
func lacking(members []Space, replicas, shards int64) (main, capacity int64) {
	var weights int64
	for _, m := range members {
		weights += m.Weight
	}
	for _, m := range members {
		share := float64(m.Weight) / float64(cmp.Or(weights, 1))
		if m.Pooled {
			main += m.Main.lacks(share, replicas)
			capacity += m.Capacity.lacks(share, shards)
		} else {
			main += m.Main.lacks(share, replicas+shards)
		}
	}
	return main, capacity
}

func (p PoolSpace) lacks(share float64, ofBytes int64) int64 {
	return max(0, int64(share*float64(ofBytes))-p.Room)
}
