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
// It goes by their sizes too, so the first disk that is full ends the uploads unless its slots move.
//
// With three copies on nodes of 100, 400 and 400 GB, each node has every object, and 100 GB fit. The same holds for one
// node with these three disks.
func fitCopies(nodes []node, copies int) fit {
	f := fit{Bytes: math.MaxInt64, even: math.MaxInt64}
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
		bytes, limit := p.untilFull(share)
		f.Bytes = min(f.Bytes, bytes-lostToChance(bytes, share, len(p)))
		if bytes < f.even {
			f.even = bytes
			f.Limit = limit
		}
	}
	f.Policy = ais.Policy{Copies: min(copies, disks)}
	f.Unused = max(free-scale(f.even, total, cmap.WholeShare), 0)
	return f
}

// spread returns how many bytes of objects fit if the disks divide a share of their copies in the best way.
func (p pool) spread(share uint64) int64 {
	most := scale(p.free(), cmap.WholeShare, share)
	return largest(most, func(bytes int64) bool { return p.takes(bytes) >= scale(bytes, share, cmap.WholeShare) })
}

// untilFull is spread, but ends at the first disk whose slots stay. Each such disk goes on getting the part that fills
// the empty disks best. So if two of 100 GB have 10 and 40 GB free, 20 GB fit.
func (p pool) untilFull(share uint64) (bytes int64, _ Limit) {
	best := p.spread(share)
	capacity := pool(Empty(p)).spread(share)
	bytes = best
	limit := p.limit(best)
	for _, d := range p {
		takes := min(d.Size, capacity) // of the capacity
		if !d.SlotsStay || takes <= 0 {
			continue
		}
		fits := scale(d.Free, uint64(capacity), uint64(takes))
		if fits >= bytes {
			continue
		}
		bytes = fits
		if best-fits > capacity/10 { // otherwise the whole node is about as full
			limit.Disk = d.Name
		}
	}
	return bytes, limit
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

// lostToChance returns by how many bytes the fullest disk of a node ends the uploads early, because slots are counted and
// not measured. It is one standard deviation for objects of 8 MiB. With three copies on eight disks, that is 2 % if each
// has 10 GiB, and 0.2 % if each has 1 TiB. A disk with a copy of everything loses nothing.
//
// It is at most a sixteenth, so that the figure is also within a tenth of a fill that loses nothing.
func lostToChance(bytes int64, share uint64, disks int) int64 {
	const objectBytes = 8 << 20
	missed := uint64(disks)*cmap.WholeShare - share
	variance := float64(bytes) * objectBytes * float64(missed) / float64(share)
	return min(int64(math.Sqrt(variance)), bytes/16)
}
