package tolerance

import (
	"maps"
	"math"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Failures is how many nodes, or else how many disks, may fail at once. -1 means that data is unreachable already.
type Failures struct{ Nodes, Disks int }

// Min returns what two parts of the data tolerate together.
func (f Failures) Min(o Failures) Failures {
	return Failures{min(f.Nodes, o.Nodes), min(f.Disks, o.Disks)}
}

// Result is the tolerance of a number of slots or coded sets.
type Result struct {
	Failures
	Unreadable int // slots or sets
}

func unlimited() Result { return Result{Failures: Failures{math.MaxInt, math.MaxInt}} }

func (r *Result) add(f Failures) {
	if r.Failures = r.Min(f); f.Disks < 0 {
		r.Unreadable++
	}
}

// Promise returns the failures that a policy is meant to survive.
func Promise(p ais.Policy) int {
	if p.Data > 0 {
		return p.Parity
	}
	return p.Copies - 1
}

// Achievable returns the node failures that a policy survives at best on a number of targets. For erasure coding it
// assumes that the data is in coded sets.
func Achievable(p ais.Policy, targets int) int {
	nodes := max(min(p.Copies, targets)-1, 0)
	if p.Data == 0 || targets == 0 {
		return nodes
	}
	perNode := make([]int, min(targets, p.Data+p.Parity))
	for shard := range p.Data + p.Parity {
		perNode[shard%len(perNode)]++
	}
	return min(nodes, survives(perNode, p.Parity))
}

// survives returns how many holders may fail, the fullest first, when so many shards are spare.
func survives(held []int, spare int) (failures int) {
	if spare < 0 {
		return -1
	}
	slices.Sort(held)
	for _, n := range slices.Backward(held) {
		if spare -= n; spare < 0 {
			break
		}
		failures++
	}
	return failures
}

// OfSlots returns the tolerance of the entries and replicated data in some slots. A slot is readable while each
// replica set in its history has a reachable node that holds all that the set acknowledged.
func OfSlots(m *cmap.Map, reports []*Report, copies int, slots *ais.SlotSet) Result {
	held := holdings{of: make([]int32, ais.Slots), lists: [][][]byte{nil}}
	for _, r := range reports {
		for _, x := range r.Replicas {
			if x.Copies != copies || r.Map != m.Version() || r.Cut != m.Cut() {
				continue
			}
			if set, err := ais.ReadSlotSet(x.Slots); err == nil {
				held.add(set, x.Disks)
			}
		}
	}
	result, forgotten, placement := unlimited(), m.HasForgotten(), cmap.NewMemo(m, 0)
	for slot := range slots.All() {
		result.add(ofSlot(placement.Groups(slot, copies), held.lists[held.of[slot]], forgotten))
	}
	return result
}

// holdings has, for each slot, the Replicas.Disks of all its holders. Slots with the same holders share one list.
type holdings struct {
	of    []int32 // by slot, an index into lists
	lists [][][]byte
}

func (h *holdings) add(slots *ais.SlotSet, disks []byte) {
	longer := map[int32]int32{}
	for slot := range slots.All() {
		old := h.of[slot]
		if longer[old] == 0 {
			longer[old] = int32(len(h.lists))
			h.lists = append(h.lists, append(slices.Clip(h.lists[old]), disks))
		}
		h.of[slot] = longer[old]
	}
}

func ofSlot(history []cmap.Group, held [][]byte, forgotten bool) Failures {
	least := unlimited().Failures
	for i, set := range history {
		if len(set.Nodes) == 0 && i+1 < len(history) && !forgotten {
			continue // no node was alive, so nothing was acknowledged
		}
		f := Failures{-1, -1}
		for _, disks := range held {
			if len(disks) != 1 && len(disks) != len(history) {
				continue
			}
			if n := int(disks[i%len(disks)]); n > 0 {
				f.Nodes, f.Disks = f.Nodes+1, f.Disks+n
			}
		}
		if set.Version == 0 { // after force-new every target is needed
			f.Nodes = max(min(f.Nodes+1-len(set.Nodes), 0), -1)
			f.Disks = f.Nodes
		}
		least = least.Min(f)
	}
	return least
}

// Shards is where the shards of coded sets are. A shard that is being moved counts once.
type Shards map[ais.VolumeID]location

type location struct {
	node ais.NodeID
	disk int
}

// Locate indexes the shards in reports.
func Locate(reports []*Report) Shards {
	all := Shards{}
	for _, r := range reports {
		for disk, shards := range r.Shards {
			for _, v := range shards {
				all[v] = location{r.Node, disk}
			}
		}
	}
	return all
}

// SetsOf returns the coded sets that a bucket's entries point into.
func SetsOf(reports []*Report, bucket ais.BucketID) (sets []ais.SetID) {
	for _, r := range reports {
		sets = append(sets, r.Sets[bucket]...)
	}
	slices.Sort(sets)
	return slices.Compact(sets)
}

// OfSets returns the tolerance of coded sets.
func (s Shards) OfSets(sets []ais.SetID) Result {
	result := unlimited()
	for _, set := range sets {
		data, parity, _ := set.Shape()
		nodes, disks, spare := map[ais.NodeID]int{}, map[location]int{}, -data
		for i := range data + parity {
			if at, ok := s[set.Volume(i)]; ok {
				nodes[at.node]++
				disks[at]++
				spare++
			}
		}
		result.add(Failures{survives(slices.Collect(maps.Values(nodes)), spare), survives(slices.Collect(maps.Values(disks)), spare)})
	}
	return result
}
