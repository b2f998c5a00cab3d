package tolerance

import (
	"math"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/erasure/spread"
)

// Failures is how many nodes, or else disks, or else zones, may fail at once. -1 means that data is unreachable already.
type Failures struct{ Nodes, Disks, Zones int }

// Min returns what two parts of the data tolerate together.
func (f Failures) Min(o Failures) Failures {
	return Failures{min(f.Nodes, o.Nodes), min(f.Disks, o.Disks), min(f.Zones, o.Zones)}
}

// Result is the tolerance of a number of slots or coded sets.
type Result struct {
	Failures
	Unreadable int // slots or sets

	slots *ais.SlotSet // the unreadable ones, in a result of OfSlots
}

func unlimited() Result { return Result{Failures: Failures{math.MaxInt, math.MaxInt, math.MaxInt}} }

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
	return min(nodes, survivesDealt(p, targets))
}

// survivesDealt returns how many holders may fail if the shards of a set are dealt to them in turn.
func survivesDealt(p ais.Policy, holders int) int {
	held := make([]int, min(holders, p.Data+p.Parity))
	for shard := range p.Data + p.Parity {
		held[shard%len(held)]++
	}
	return spread.Survives(held, p.Parity)
}

// Zones returns the number of members in each zone of a map.
func Zones(m *cmap.Map) []int { return zoneSizes(m.Members()) }

func zoneSizes(nodes []*cmap.Node) (sizes []int) {
	positions := map[string]int{}
	for _, n := range nodes {
		if _, seen := positions[n.Zone]; !seen {
			positions[n.Zone], sizes = len(sizes), append(sizes, 0)
		}
		sizes[positions[n.Zone]]++
	}
	return sizes
}

// AchievableZones returns the zone failures that a policy survives in zones of so many targets, wherever the map puts its
// data. For erasure coding it assumes that the data is in coded sets, which cmap.Map.Holders spreads over nodes first.
func AchievableZones(p ais.Policy, sizes []int) int {
	zones := max(min(p.Copies, len(sizes))-1, 0)
	if p.Data == 0 || zones == 0 {
		return zones
	}
	shards, targets := p.Data+p.Parity, 0
	for _, n := range sizes {
		targets += n
	}
	perNode, most := (shards+targets-1)/targets, make([]int, len(sizes))
	for room := 0; room < shards; {
		for i, n := range sizes {
			if most[i] < n*perNode {
				most[i]++
				room++
			}
		}
	}
	return min(zones, spread.Survives(most, p.Parity))
}

// OfSlots returns the tolerance of the entries and replicated data in some slots. A slot is readable while each
// replica set in its history has a reachable node that holds all that the set acknowledged.
func OfSlots(m *cmap.Map, reports []*Report, copies int, slots *ais.SlotSet) Result {
	held := holdings{of: make([]int32, ais.Slots), lists: [][]holder{nil}}
	for _, r := range reports {
		zone := ""
		if n, ok := m.Node(r.Node); ok {
			zone = n.Zone
		}
		for _, x := range r.Replicas {
			if x.Copies != copies || r.Map != m.Version() || r.Cut != m.Cut() {
				continue
			}
			if set, err := ais.ReadSlotSet(x.Slots); err == nil {
				held.add(set, holder{zone, x.Disks})
			}
		}
	}
	result, forgotten, placement := unlimited(), m.HasForgotten(), cmap.NewMemo(m, 0)
	result.slots = &ais.SlotSet{}
	for slot := range slots.All() {
		f := ofSlot(placement.Groups(slot, copies), held.lists[held.of[slot]], forgotten)
		result.add(f)
		if f.Disks < 0 {
			result.slots.Add(slot)
		}
	}
	return result
}

// holder is a node that has a slot.
type holder struct {
	zone  string
	disks []byte // Replicas.Disks
}

// holdings has, for each slot, all its holders. Slots with the same holders share one list.
type holdings struct {
	of    []int32 // by slot, an index into lists
	lists [][]holder
}

func (h *holdings) add(slots *ais.SlotSet, by holder) {
	longer := map[int32]int32{}
	for slot := range slots.All() {
		old := h.of[slot]
		if longer[old] == 0 {
			longer[old] = int32(len(h.lists))
			h.lists = append(h.lists, append(slices.Clip(h.lists[old]), by))
		}
		h.of[slot] = longer[old]
	}
}

func ofSlot(history []cmap.Group, held []holder, forgotten bool) Failures {
	least := unlimited().Failures
	for i, set := range history {
		if len(set.Nodes) == 0 && i+1 < len(history) && !forgotten {
			continue // no node was alive, so nothing was acknowledged
		}
		f, zones := Failures{-1, -1, -1}, make([]string, 0, ais.CopiesMax)
		for _, h := range held {
			if len(h.disks) != 1 && len(h.disks) != len(history) {
				continue
			}
			if n := int(h.disks[i%len(h.disks)]); n > 0 {
				f.Nodes, f.Disks = f.Nodes+1, f.Disks+n
				if !slices.Contains(zones, h.zone) {
					f.Zones, zones = f.Zones+1, append(zones, h.zone)
				}
			}
		}
		if set.Version == 0 { // after force-new every target is needed
			f.Nodes = max(min(f.Nodes+1-len(set.Nodes), 0), -1)
			f.Disks, f.Zones = f.Nodes, f.Nodes
		}
		least = least.Min(f)
	}
	return least
}

// Shards is where the shards of coded sets are. A shard that is being moved counts once.
type Shards map[ais.VolumeID]spread.Location

// Locate indexes the shards in reports.
func Locate(reports []*Report) Shards {
	all := Shards{}
	for _, r := range reports {
		for _, d := range r.Disks {
			all.add(r.Node, d)
		}
	}
	return all
}

func (s Shards) add(node ais.NodeID, d Disk) {
	for _, v := range d.Shards {
		s[v] = spread.Location{Node: node, Filesystem: d.Filesystem}
	}
}

func (s Shards) readable(set ais.SetID) bool {
	data, _, _ := set.Shape()
	return len(s.locations(set)) >= data
}

// unreadable returns how many unreadable sets some listed ones stand for.
func (s Shards) unreadable(sets []ais.SetID, rest *Rest) (count int) {
	for _, set := range sets {
		if !s.readable(set) {
			count += rest.weight(set)
		}
	}
	return count
}

func (s Shards) incomplete(set ais.SetID) bool {
	data, parity, _ := set.Shape()
	return len(s.locations(set)) < data+parity
}

// SetsOf returns the coded sets that a bucket's entries point into.
func SetsOf(reports []*Report, bucket ais.BucketID) (sets []ais.SetID) {
	for _, r := range reports {
		sets = append(sets, r.Sets[bucket]...)
	}
	slices.Sort(sets)
	return slices.Compact(sets)
}

// OfSets returns the tolerance of coded sets. The map gives the zones.
func (s Shards) OfSets(m *cmap.Map, sets []ais.SetID) Result {
	result := unlimited()
	for _, set := range sets {
		t := spread.Of(m, set, s.locations(set))
		result.add(Failures{t.Nodes, t.Disks, t.Zones})
	}
	return result
}

func (s Shards) locations(set ais.SetID) (all []spread.Location) {
	data, parity, _ := set.Shape()
	for i := range data + parity {
		if at, ok := s[set.Volume(i)]; ok {
			all = append(all, at)
		}
	}
	return all
}

// Improvable counts the sets that would survive more if their shards were complete and spread over the reported disks.
func (s Shards) Improvable(m *cmap.Map, reports []*Report, sets []ais.SetID) (count int) {
	targets, zones := len(m.Members()), Zones(m)
	for _, set := range sets {
		data, parity, _ := set.Shape()
		p, now := ais.Policy{Copies: parity + 1, Data: data, Parity: parity}, s.OfSets(m, []ais.SetID{set}).Failures
		if most := (Failures{Achievable(p, targets), parity, AchievableZones(p, zones)}); now.Min(most) == most {
			continue
		}
		nodes := make([]spread.Node, len(reports))
		for n, r := range reports {
			filesystems := r.filesystems()
			nodes[n] = spread.Empty(r.Node, len(filesystems))
			for i, filesystem := range filesystems {
				if r.closed(filesystem) {
					nodes[n].Disks[i].Close()
				}
			}
			for i := range data + parity {
				if at, ok := s[set.Volume(i)]; ok && at.Node == r.Node {
					nodes[n].Disks[slices.Index(filesystems, at.Filesystem)].Shards |= 1 << i
				}
			}
		}
		if spread.Improvable(m, set, nodes) {
			count++
		}
	}
	return count
}
