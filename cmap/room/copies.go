package room

import (
	"math"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// fitCopies is Fit for whole copies.
//
// The map gives each node a fixed share of the slots, by its size and not by its free space. So the first node that is
// full ends the uploads. A node spreads its slots over its disks, but never puts two copies of one on the same disk.
//
// With three copies on nodes of 100, 400 and 400 GB, each node has every object, and 100 GB fit. The same holds for one
// node with these three disks.
func fitCopies(nodes []node, copies int) Estimate {
	e := Estimate{Bytes: math.MaxInt64}
	var free int64
	var disks int
	var total uint64
	for i, share := range copyShares(nodes, copies) {
		p := nodes[i].forCopies
		free += p.free()
		disks += len(p)
		total += share
		if share == 0 {
			continue
		}
		most := scale(p.free(), cmap.WholeShare, share)
		bytes := largest(most, func(bytes int64) bool { return p.takes(bytes) >= scale(bytes, share, cmap.WholeShare) })
		if bytes < e.Bytes {
			e.Bytes = bytes
			e.Limit = p.limit(bytes)
		}
	}
	e.Policy = ais.Policy{Copies: min(copies, disks)}
	e.Unused = max(free-scale(e.Bytes, total, cmap.WholeShare), 0)
	e.Bytes -= lostToChance(e.Bytes, e.Policy.Copies, disks)
	return e
}

// copyShares returns how many copies of an average object each node holds, in units of cmap.WholeShare. If the nodes are
// fewer than the copies, the ranks go round again, as far as a node has disks.
func copyShares(nodes []node, copies int) []uint64 {
	rounds := uint64(copies / len(nodes))
	shares := make([]uint64, len(nodes))
	if rest := copies % len(nodes); rest > 0 {
		shares = cmap.CopyShares(members(nodes), rest)
	}
	for i := range shares {
		disks := uint64(len(nodes[i].forCopies))
		shares[i] = min(shares[i]+rounds*cmap.WholeShare, disks*cmap.WholeShare)
	}
	return shares
}

// lostToChance returns by how many bytes the fullest disk ends the uploads early, because slots are counted and not
// measured. It is one standard deviation for objects of 8 MiB: 7 % on eight disks of 1 GiB, and 0.2 % on those of 1 TiB.
func lostToChance(bytes int64, copies, disks int) int64 {
	const objectBytes = 8 << 20
	variance := float64(bytes) * objectBytes * float64(disks-copies) / float64(copies)
	return min(int64(math.Sqrt(variance)), bytes/4)
}
