package tally

import (
	"maps"
	"math/bits"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Of each group, a ledger remembers examplesKept sets, so that a small one stays known while it changes.
const (
	examplesKept = 64
	examplesSent = 4
)

// Disk is a mountpath in service.
type Disk struct {
	Filesystem int  // equal for the mountpaths that fail together
	Vacating   bool // it is being emptied, or closed to shards
}

// Holding is what a node has of one set, a bit for each shard.
type Holding struct {
	Intact  []uint32 // for each Disk
	Damaged uint32
}

func (h Holding) intact() (all uint32) {
	for _, shards := range h.Intact {
		all |= shards
	}
	return all
}

// Ledger is the running totals of one node, for one placement and one list of disks. It is not safe for concurrent use.
type Ledger struct {
	m         *cmap.Map
	placement uint64
	self      ais.NodeID
	zones     map[ais.NodeID]int
	disks     []Disk

	groups map[Class]*Group // none is empty
	// sketches has the node's links under 0. Under a node it has what leaving out that node's shards adds to them.
	sketches map[ais.NodeID]sketch
}

// NewLedger returns the ledger of a node without shards.
func NewLedger(m *cmap.Map, self ais.NodeID, disks []Disk) *Ledger {
	l := &Ledger{m: m, placement: Placement(m), self: self, zones: map[ais.NodeID]int{}, disks: disks,
		groups: map[Class]*Group{}, sketches: map[ais.NodeID]sketch{}}
	numbers := map[string]int{}
	for _, n := range m.Targets() {
		if numbers[n.Zone] == 0 {
			numbers[n.Zone] = len(numbers) + 1
		}
		l.zones[n.ID] = numbers[n.Zone]
	}
	return l
}

// Placement returns the fingerprint of the ledger's map.
func (l *Ledger) Placement() uint64 { return l.placement }

// Add counts a set that is not counted.
func (l *Ledger) Add(set ais.SetID, h Holding) { l.account(set, h, 1) }

// Remove takes back an Add with the same arguments.
func (l *Ledger) Remove(set ais.SetID, h Holding) { l.account(set, h, -1) }

func (l *Ledger) account(set ais.SetID, h Holding, times int64) {
	_, _, valid := set.Shape()
	if !valid || h.intact()|h.Damaged == 0 {
		return
	}
	holders := l.holders(set)
	l.group(set, l.classify(set, h, holders), times)
	for shards := h.intact(); shards != 0; shards &= shards - 1 {
		l.link(set, bits.TrailingZeros32(shards), holders, times)
	}
}

// holders is cmap.Map.Holders, but has an element for each shard even if the map has no members.
func (l *Ledger) holders(set ais.SetID) []ais.NodeID {
	holders := l.m.Holders(set)
	if holders == nil {
		code := CodeOf(set)
		return slices.Repeat([]ais.NodeID{^ais.NodeID(0)}, code.Data+code.Parity)
	}
	return holders
}

func (l *Ledger) group(set ais.SetID, class Class, times int64) {
	g := l.groups[class]
	if g == nil {
		g = &Group{Class: class}
		l.groups[class] = g
	}
	g.Sets += times
	switch {
	case g.Sets == 0:
		delete(l.groups, class)
	case times < 0:
		g.Examples = slices.DeleteFunc(g.Examples, func(example ais.SetID) bool { return example == set })
	case len(g.Examples) < examplesKept:
		g.Examples = append(g.Examples, set)
	}
}

// link enters a shard into the ring of its set. Leaving out a node changes that link in two cases.
func (l *Ledger) link(set ais.SetID, shard int, holders []ais.NodeID, times int64) {
	next := (shard + 1) % len(holders)
	l.sketch(0).link(set.Volume(shard), set.Volume(next), times)

	// The shard is that node's own, and has no link.
	l.sketch(holders[shard]).link(set.Volume(shard), set.Volume(next), -times)
	if holders[next] == holders[shard] {
		return
	}

	// The next shard is that node's, and the link goes on to the first that is not.
	beyond := next
	for holders[beyond] == holders[next] {
		beyond = (beyond + 1) % len(holders)
	}
	l.sketch(holders[next]).link(set.Volume(next), set.Volume(beyond), times)
}

func (l *Ledger) sketch(without ais.NodeID) sketch {
	s := l.sketches[without]
	if s == nil {
		s = newSketch(wide)
		l.sketches[without] = s
	}
	return s
}

// Classify returns the class of a valid set. It may be called at the same time as the other methods.
func (l *Ledger) Classify(set ais.SetID, h Holding) Class { return l.classify(set, h, l.holders(set)) }

func (l *Ledger) classify(set ais.SetID, h Holding, holders []ais.NodeID) Class {
	c := Class{Code: CodeOf(set), Damaged: h.Damaged != 0}
	var held uint32
	for i, shards := range h.Intact {
		if shards == 0 {
			continue
		}
		c.Vacating = c.Vacating || l.disks[i].Vacating || held&shards != 0
		c.OnDisk = max(c.OnDisk, bits.OnesCount32(shards))
		c.OnFilesystem = max(c.OnFilesystem, l.onFilesystem(h, l.disks[i].Filesystem))
		held |= shards
	}
	c.Held = bits.OnesCount32(held)
	zones := make([]int, 0, ais.ShardsMax)
	for _, id := range holders {
		zones = append(zones, l.zones[id])
	}
	for shard, id := range holders {
		c.NodeShare = max(c.NodeShare, occurrences(holders, id))
		c.ZoneShare = max(c.ZoneShare, occurrences(zones, zones[shard]))
		if held>>shard&1 == 0 || id == l.self {
			continue
		}
		c.Strays++
		if zones[shard] != l.zones[l.self] {
			c.Foreign++
		}
	}
	return c
}

func (l *Ledger) onFilesystem(h Holding, filesystem int) int {
	var together uint32
	for i, shards := range h.Intact {
		if l.disks[i].Filesystem == filesystem {
			together |= shards
		}
	}
	return bits.OnesCount32(together)
}

func occurrences[T comparable](all []T, wanted T) (count int) {
	for _, x := range all {
		if x == wanted {
			count++
		}
	}
	return count
}

// Answer sets the Placement, the Groups and the Sketch of some totals.
func (l *Ledger) Answer(q Question, t *Totals) {
	t.Placement = l.placement
	for _, g := range l.groups {
		examples := slices.Clone(g.Examples[:min(len(g.Examples), examplesSent)])
		t.Groups = append(t.Groups, Group{g.Class, g.Sets, examples})
	}
	sum := newSketch(narrow)
	if q.Wide {
		sum = newSketch(wide)
	}
	sum.merge(l.sketches[0])
	if q.Without != 0 {
		sum.merge(l.sketches[q.Without])
	}
	t.Sketch = sum.encode()
}

// Equal reports whether two ledgers have counted the same shards.
func (l *Ledger) Equal(other *Ledger) bool {
	sameCount := func(a, b *Group) bool { return a.Sets == b.Sets }
	return maps.EqualFunc(l.groups, other.groups, sameCount) && l.agreesWith(other) && other.agreesWith(l)
}

func (l *Ledger) agreesWith(other *Ledger) bool {
	for without, s := range l.sketches {
		if !s.empty() && !slices.Equal(s, other.sketches[without]) {
			return false
		}
	}
	return true
}
