package room

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// payloadPercent is the part of the space that holds the bytes of objects and their parity. The rest goes to headers,
// indexes, padding and the margin of placement. It is measured with objects of 16 KiB to 16 MiB.
const payloadPercent = 97

// Disk is one mountpath in service. Mountpaths that share a filesystem each have their part of its bytes.
type Disk struct {
	Node     ais.NodeID
	Zone     string // of the node
	Name     string // for Limit
	Capacity bool   // it is in the capacity pool
	Size     int64  // bytes that clients could fill if it were empty
	Free     int64  // bytes that they can still fill

	SlotsStay bool // the node's other disks take none of its slots when it fills
}

// Empty returns the disks as they would be without any data.
func Empty(disks []Disk) []Disk {
	disks = slices.Clone(disks)
	for i := range disks {
		disks[i].Free = disks[i].Size
	}
	return disks
}

// Estimate is how much fits.
type Estimate struct {
	Bytes int64 // of objects, until the first upload is refused
	// Policy is how the objects are really stored. It has fewer copies than asked for if the disks are too few. If they
	// are too few for a code, it has copies, or with a capacity pool or the policy auto a narrower code.
	Policy ais.Policy
	Limit  Limit
	Unused int64 // bytes that are then still free on the disks that take such objects
}

// Limit is what fills first.
type Limit struct {
	Node ais.NodeID
	Disk string // empty unless other disks of the node keep room
}

// Takes returns how much disk space so many bytes of objects take.
func (e Estimate) Takes(bytes int64) int64 {
	if e.Policy.Data > 0 {
		return scale(bytes, 100*uint64(e.Policy.Data+e.Policy.Parity), payloadPercent*uint64(e.Policy.Data))
	}
	return scale(bytes, 100*uint64(e.Policy.Copies), payloadPercent)
}

// Fit returns how many more bytes of objects fit on the disks. Without disks or a policy, nothing does.
func Fit(disks []Disk, policy ais.Policy) Estimate { return fitOn(nodesOf(disks), policy).Estimate }

// Load is objects that have yet to be put on the disks.
type Load struct {
	Policy ais.Policy
	Bytes  int64
}

// FitBeside is Fit for disks that must also take some loads. fill is the part of the room that those take in the fuller
// pool, and is above 1 if they do not fit.
//
// A load that is a third of what fits under its own policy leaves two thirds of the room under any other in its pool.
// That is exact if the same disk limits both, and otherwise too little.
func FitBeside(disks []Disk, policy ais.Policy, loads []Load) (_ Estimate, fill float64) {
	nodes := nodesOf(disks)
	inCapacityPool := func(f fit) bool { return f.Policy.Data > 0 && pooled(nodes) }
	wanted := fitOn(nodes, policy)
	var own, other float64
	for _, l := range loads {
		f := fitOn(nodes, l.Policy)
		part := float64(l.Bytes) / float64(max(f.even, 1))
		if inCapacityPool(f) == inCapacityPool(wanted) {
			own += part
		} else {
			other += part
		}
	}
	fill = max(own, other)
	if fill >= 1 {
		wanted.Bytes = 0
		return wanted.Estimate, fill
	}
	wanted.Bytes -= int64(own * float64(wanted.Bytes))
	return wanted.Estimate, fill
}

// fit is an Estimate, and the bytes that would fit if chance filled no disk ahead of the others.
type fit struct {
	Estimate
	even int64
}

func fitOn(nodes []node, policy ais.Policy) fit {
	if len(nodes) == 0 || policy.Copies < 1 {
		return fit{}
	}
	f := fitCopies(nodes, policy.Copies)
	if code, ok := codeFor(nodes, policy); ok {
		if f.even > 0 { // no object is stored without its index entries
			f = fitShards(nodes, code)
		}
		f.Policy = code
	}
	f.Bytes = scale(f.Bytes, payloadPercent, 100)
	f.even = scale(f.even, payloadPercent, 100)
	return f
}

// node is a target with its disks, by what they take. Both lists have a disk, and begin with the fullest.
type node struct {
	cmap.Node
	forCopies pool
	forShards pool
}

func nodesOf(disks []Disk) (nodes []node) {
	disks = slices.Clone(disks)
	for i := range disks {
		disks[i].Free = max(disks[i].Free, 0)
	}
	slices.SortFunc(disks, func(a, b Disk) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Free, b.Free), cmp.Compare(a.Name, b.Name))
	})
	for len(disks) > 0 {
		n := node{ID: disks[0].Node, Zone: disks[0].Zone}
		var size int64
		for ; len(disks) > 0 && disks[0].Node == n.ID; disks = disks[1:] {
			size += disks[0].Size
			if disks[0].Capacity {
				n.forShards = append(n.forShards, disks[0])
			} else {
				n.forCopies = append(n.forCopies, disks[0])
			}
		}
		n.Weight = uint32(min(max(size>>20, 1), math.MaxUint32))
		if n.forShards == nil {
			n.forShards = n.forCopies
		}
		if n.forCopies == nil {
			n.forCopies = n.forShards
		}
		nodes = append(nodes, n)
	}
	return nodes
}

func members(nodes []node) []cmap.Node {
	all := make([]cmap.Node, len(nodes))
	for i := range nodes {
		all[i] = nodes[i].Node
	}
	return all
}

// pool is disks of one node. Each takes at most one piece of an object: a copy, or a shard.
type pool []Disk

// takes returns how many bytes the disks take of pieces that have so many bytes each.
func (p pool) takes(piece int64) (bytes int64) {
	for i := range p {
		bytes += min(p[i].Free, piece)
	}
	return bytes
}

func (p pool) free() int64 { return p.takes(math.MaxInt64) }

// limit names the pool's node as the limit for pieces of some size, and its fullest disk if another has room to spare.
func (p pool) limit(piece int64) Limit {
	if p[len(p)-1].Free > piece+piece/10 && len(p) > 1 {
		return Limit{Node: p[0].Node, Disk: p[0].Name}
	}
	return Limit{Node: p[0].Node}
}

// largest returns the largest number up to most that fits, or 0. All below one that fits must fit too.
func largest(most int64, fits func(int64) bool) int64 {
	var found int64
	for bit := bits.Len64(uint64(most)) - 1; bit >= 0; bit-- {
		if next := found | 1<<bit; next <= most && fits(next) {
			found = next
		}
	}
	return found
}

// scale returns bytes × times ÷ per, or the largest number if that is too large.
func scale(bytes int64, times, per uint64) int64 {
	high, low := bits.Mul64(uint64(bytes), times)
	if high >= per {
		return math.MaxInt64
	}
	quotient, _ := bits.Div64(high, low, per)
	return int64(min(quotient, math.MaxInt64))
}
