package tally

import (
	"maps"
	"math/bits"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Of each group, a book remembers examplesKept sets, so that a small one stays known while it changes.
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

// Book is the running totals of one node, for one placement and one list of disks. It is not safe for concurrent use.
type Book struct {
	m         *cmap.Map
	placement uint64
	self      ais.NodeID
	zones     map[ais.NodeID]int
	disks     []Disk

	groups map[Class]*Group // none is empty
	// sketches has the node's links under 0. Under a node it has what leaving out that node's shards adds to them.
	sketches map[ais.NodeID]sketch
}

// NewBook returns the book of a node without shards.
func NewBook(m *cmap.Map, self ais.NodeID, disks []Disk) *Book {
	b := &Book{m: m, placement: Placement(m), self: self, zones: map[ais.NodeID]int{}, disks: disks,
		groups: map[Class]*Group{}, sketches: map[ais.NodeID]sketch{}}
	numbers := map[string]int{}
	for _, n := range m.Targets() {
		if numbers[n.Zone] == 0 {
			numbers[n.Zone] = len(numbers) + 1
		}
		b.zones[n.ID] = numbers[n.Zone]
	}
	return b
}

// Placement returns the fingerprint of the book's map.
func (b *Book) Placement() uint64 { return b.placement }

// Entry is a set as a book counts it.
type Entry struct {
	set     ais.SetID
	intact  uint32
	holders []ais.NodeID // nil: there is nothing to count
	class   Class
}

// Entry does most of the work of counting a set. It may be called at the same time as the other methods.
func (b *Book) Entry(set ais.SetID, h Holding) Entry {
	_, _, valid := set.Shape()
	if !valid || h.intact()|h.Damaged == 0 {
		return Entry{}
	}
	holders := b.holders(set)
	return Entry{set, h.intact(), holders, b.classify(set, h, holders)}
}

// Class returns how the node holds the set.
func (e Entry) Class() Class { return e.class }

// Add counts a set that is not counted.
func (b *Book) Add(e Entry) { b.account(e, 1) }

// Remove takes back the Add of an equal entry.
func (b *Book) Remove(e Entry) { b.account(e, -1) }

func (b *Book) account(e Entry, times int64) {
	if e.holders == nil {
		return
	}
	b.group(e.set, e.class, times)
	for shards := e.intact; shards != 0; shards &= shards - 1 {
		b.link(e.set, bits.TrailingZeros32(shards), e.holders, times)
	}
}

// holders is cmap.Map.Holders, but has an element for each shard even if the map has no members.
func (b *Book) holders(set ais.SetID) []ais.NodeID {
	holders := b.m.Holders(set)
	if holders == nil {
		code := CodeOf(set)
		return slices.Repeat([]ais.NodeID{^ais.NodeID(0)}, code.Data+code.Parity)
	}
	return holders
}

func (b *Book) group(set ais.SetID, class Class, times int64) {
	g := b.groups[class]
	if g == nil {
		g = &Group{Class: class}
		b.groups[class] = g
	}
	g.Sets += times
	switch {
	case g.Sets == 0:
		delete(b.groups, class)
	case times < 0:
		g.Examples = slices.DeleteFunc(g.Examples, func(example ais.SetID) bool { return example == set })
	case len(g.Examples) < examplesKept:
		g.Examples = append(g.Examples, set)
	}
}

// link enters a shard into the ring of its set. Leaving out a node changes that link in two cases.
func (b *Book) link(set ais.SetID, shard int, holders []ais.NodeID, times int64) {
	next := (shard + 1) % len(holders)
	b.sketch(0).link(set.Volume(shard), set.Volume(next), times)

	// The shard is that node's own, and has no link.
	b.sketch(holders[shard]).link(set.Volume(shard), set.Volume(next), -times)
	if holders[next] == holders[shard] {
		return
	}

	// The next shard is that node's, and the link goes on to the first that is not.
	beyond := next
	for holders[beyond] == holders[next] {
		beyond = (beyond + 1) % len(holders)
	}
	b.sketch(holders[next]).link(set.Volume(next), set.Volume(beyond), times)
}

func (b *Book) sketch(without ais.NodeID) sketch {
	s := b.sketches[without]
	if s == nil {
		s = newSketch(wide)
		b.sketches[without] = s
	}
	return s
}

func (b *Book) classify(set ais.SetID, h Holding, holders []ais.NodeID) Class {
	c := Class{Code: CodeOf(set), Damaged: h.Damaged != 0}
	var held uint32
	for i, shards := range h.Intact {
		if shards == 0 {
			continue
		}
		c.Vacating = c.Vacating || b.disks[i].Vacating || held&shards != 0
		c.OnDisk = max(c.OnDisk, bits.OnesCount32(shards))
		c.OnFilesystem = max(c.OnFilesystem, b.onFilesystem(h, b.disks[i].Filesystem))
		held |= shards
	}
	c.Held = bits.OnesCount32(held)
	zones := make([]int, 0, ais.ShardsMax)
	for _, id := range holders {
		zones = append(zones, b.zones[id])
	}
	for shard, id := range holders {
		c.NodeShare = max(c.NodeShare, occurrences(holders, id))
		c.ZoneShare = max(c.ZoneShare, occurrences(zones, zones[shard]))
		if held>>shard&1 == 0 || id == b.self {
			continue
		}
		c.Strays++
		if zones[shard] != b.zones[b.self] {
			c.Foreign++
		}
	}
	return c
}

func (b *Book) onFilesystem(h Holding, filesystem int) int {
	var together uint32
	for i, shards := range h.Intact {
		if b.disks[i].Filesystem == filesystem {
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
func (b *Book) Answer(q Question, t *Totals) {
	t.Placement = b.placement
	for _, g := range b.groups {
		examples := slices.Clone(g.Examples[:min(len(g.Examples), examplesSent)])
		t.Groups = append(t.Groups, Group{g.Class, g.Sets, examples})
	}
	sum := newSketch(narrow)
	if q.Wide {
		sum = newSketch(wide)
	}
	sum.merge(b.sketches[0])
	if q.Without != 0 {
		sum.merge(b.sketches[q.Without])
	}
	t.Sketch = sum.encode()
}

// Equal reports whether two books have counted the same shards.
func (b *Book) Equal(other *Book) bool {
	sameCount := func(a, b *Group) bool { return a.Sets == b.Sets }
	return maps.EqualFunc(b.groups, other.groups, sameCount) && b.agreesWith(other) && other.agreesWith(b)
}

func (b *Book) agreesWith(other *Book) bool {
	for without, s := range b.sketches {
		if !s.empty() && !slices.Equal(s, other.sketches[without]) {
			return false
		}
	}
	return true
}
