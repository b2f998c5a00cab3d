package spread

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Node is a target that has answered.
type Node struct {
	ID    ais.NodeID
	Disks []Disk
}

// Empty returns a node that has so many empty disks.
func Empty(id ais.NodeID, disks int) Node {
	n := Node{ID: id, Disks: make([]Disk, disks)}
	for i := range n.Disks {
		n.Disks[i] = Disk{Filesystem: i, Room: Ample}
	}
	return n
}

func (n *Node) shards() (all uint32) {
	for i := range n.Disks {
		all |= n.Disks[i].Shards
	}
	return all
}

func (n *Node) has(shard int) bool { return n.shards()>>shard&1 != 0 }

// keeps reports whether a shard is on a disk that stays.
func (n *Node) keeps(shard int) bool {
	return slices.ContainsFunc(n.Disks, func(d Disk) bool { return !d.Leaving && d.has(shard) })
}

func (n *Node) full() bool {
	return !slices.ContainsFunc(n.Disks, func(d Disk) bool { return !d.Leaving && d.Room != Full })
}

// measure is a way to count how many shards of a set a node can keep apart.
type measure struct {
	room       Room // that a disk needs, unless it has one of them already
	mountpaths bool // count those rather than filesystems
}

// capacity counts the disks of a node for the shards that holders gives it.
func (n *Node) capacity(by measure, holders []ais.NodeID) (count int) {
	var own uint32
	for i, id := range holders {
		if id == n.ID {
			own |= 1 << i
		}
	}
	usable := func(d Disk) bool { return !d.Leaving && (d.Shards&own != 0 || d.Room >= by.room) }
	for i, d := range n.Disks {
		counted := func(e Disk) bool { return usable(e) && e.Filesystem == d.Filesystem }
		if usable(d) && (by.mountpaths || !slices.ContainsFunc(n.Disks[:i], counted)) {
			count++
		}
	}
	return count
}

// Plan is where the shards of a set should be. The masks have a bit for each shard that its holder lacks.
type Plan struct {
	Holders []ais.NodeID
	Ready   uint32 // it can move now, without giving its holder more shards than it ends up with
	Shared  uint32 // its holder has too few disks, so it may be put beside another
	Full    uint32 // its holder has no room
	Cramped bool   // a node lacks disks or room for the shards that the map assigns to it
}

// placer computes a Plan.
type placer struct {
	m     *cmap.Map
	set   ais.SetID
	nodes []Node
	Plan
}

func (p *placer) node(id ais.NodeID) *Node {
	if i := slices.IndexFunc(p.nodes, func(n Node) bool { return n.ID == id }); i >= 0 {
		return &p.nodes[i]
	}
	return nil
}

// Place returns where the shards of a set should be. That is where the map says, unless a node lacks disks or room
// for its shards and another has some to spare. A node that has not answered keeps what the map gives it.
func Place(m *cmap.Map, set ais.SetID, nodes []Node) Plan {
	return placeFrom(m, set, nodes, m.Holders(set))
}

// placeFrom is Place with other holders than those of the map. It changes them.
func placeFrom(m *cmap.Map, set ais.SetID, nodes []Node, holders []ais.NodeID) Plan {
	p := placer{m: m, set: set, nodes: nodes, Plan: Plan{Holders: holders}}
	for _, by := range []measure{{room: Ample}, {room: Tight}, {room: Tight, mountpaths: true}} {
		for _, id := range slices.Clone(p.Holders) {
			p.relieve(id, by)
		}
	}
	for shard := range p.Holders {
		p.evacuate(shard)
	}
	if p.Cramped {
		p.keepIfSafer()
	}
	p.schedule()
	return p.Plan
}

func (p *placer) assigned(id ais.NodeID) (count int) {
	for _, holder := range p.Holders {
		if holder == id {
			count++
		}
	}
	return count
}

// relieve gives one shard of a node to another, if the node has more than it can keep apart. Zones and nodes come
// before disks: their tolerance is lowered only for a shard that the node cannot store at all.
func (p *placer) relieve(id ais.NodeID, by measure) {
	from := p.node(id)
	if from == nil || p.assigned(id) <= from.capacity(by, p.Holders) {
		return
	}
	p.Cramped = true
	shard, before := p.surplus(from), ofHolders(p.m, p.set, p.Holders)
	found := p.bestOffer(shard, by)
	if found != nil && (!found.below(before) || by.room == Tight && !from.keeps(shard) && from.full()) {
		p.Holders[shard] = found.node
	}
}

// bestOffer returns the best of the other nodes that have a disk to spare for a shard, or nil.
func (p *placer) bestOffer(shard int, by measure) (found *offer) {
	for i := range p.nodes {
		if !p.hasSpare(&p.nodes[i], shard, by) {
			continue
		}
		if o := p.offer(&p.nodes[i], shard); o != nil && (found == nil || o.compare(found) < 0) {
			found = o
		}
	}
	return found
}

// evacuate finds another node for a shard that its holder cannot store, even if it has to share a disk there. The shard
// would otherwise stay lost, or keep its disk from being drained.
func (p *placer) evacuate(shard int) {
	from := p.node(p.Holders[shard])
	if from == nil || from.keeps(shard) || !from.full() {
		return
	}
	var found *offer
	for i := range p.nodes {
		to := &p.nodes[i]
		o := p.offer(to, shard)
		if o != nil && to.keeps(shard) {
			found = o
			break
		}
		if o != nil && !to.full() && (found == nil || o.compare(found) < 0) {
			found = o
		}
	}
	if found != nil {
		p.Holders[shard] = found.node
	}
}

// surplus is the shard that a node gives up first: one that it lacks, and one that exists on another node.
func (p *placer) surplus(from *Node) (shard int) {
	most := -1
	for i, id := range p.Holders {
		if id != from.ID {
			continue
		}
		rank := 0
		if !from.keeps(i) {
			rank = 2
		}
		if slices.ContainsFunc(p.nodes, func(n Node) bool { return n.ID != id && n.has(i) }) {
			rank++
		}
		if rank >= most { // of equal ones the last, which is parity and rarely read
			shard, most = i, rank
		}
	}
	return shard
}

// offer is a node that could take a shard, and the tolerance of the set if it did.
type offer struct {
	Tolerance
	node        ais.NodeID
	lacks, held int
	draw        uint64
}

func (o *offer) compare(other *offer) int {
	return cmp.Or(other.Tolerance.compare(o.Tolerance), cmp.Compare(o.lacks, other.lacks), cmp.Compare(o.held, other.held), cmp.Compare(o.draw, other.draw))
}

// hasSpare reports whether a node could keep one more shard apart from its others.
func (p *placer) hasSpare(to *Node, shard int, by measure) bool {
	if by.room == Ample && to.full() { // it gives back what it keeps for others, because weaker sets may need that room
		return false
	}
	holders := slices.Clone(p.Holders)
	holders[shard] = to.ID
	return p.assigned(to.ID) < to.capacity(by, holders)
}

func (p *placer) offer(to *Node, shard int) *offer {
	n, known := p.m.Node(to.ID)
	if !known || !n.Member() || n.State != cmap.Alive && !to.has(shard) {
		return nil
	}
	if to.ID == p.Holders[shard] {
		return nil
	}
	holders := slices.Clone(p.Holders)
	holders[shard] = to.ID
	high, low := bits.Mul64(uint64(p.set.Volume(shard))^0x9e3779b97f4a7c15, uint64(to.ID)*0xbf58476d1ce4e5b9|1)
	o := &offer{Tolerance: ofHolders(p.m, p.set, holders), node: to.ID, held: p.assigned(to.ID), draw: high ^ low}
	if !to.has(shard) {
		o.lacks = 1
	}
	return o
}

// keepIfSafer leaves the shards on their nodes if the set would survive less after the moves that there is room for.
func (p *placer) keepIfSafer() {
	now := p.current()
	if p.tolerance(p.outcome()).compare(p.tolerance(now)) >= 0 {
		return
	}
	for i, at := range now {
		if at.Node != 0 {
			p.Holders[i] = at.Node
		}
	}
}

// current returns where each shard is, on a disk and a node that stay. It is zero for the others.
func (p *placer) current() []Location {
	shards := make([]Location, len(p.Holders))
	for _, n := range p.nodes {
		if known, ok := p.m.Node(n.ID); !ok || !known.Member() {
			continue
		}
		for _, d := range n.Disks {
			for i := range shards {
				if d.has(i) && !d.Leaving && (shards[i].Node == 0 || n.ID == p.Holders[i]) {
					shards[i] = Location{n.ID, d.Filesystem}
				}
			}
		}
	}
	return shards
}

// outcome returns where each shard is once the plan is carried out as far as there is room. Disks are numbered anew.
func (p *placer) outcome() []Location {
	shards, holders := p.current(), slices.Clone(p.Holders)
	for i, id := range holders {
		if n := p.node(id); n != nil && n.full() && !n.keeps(i) {
			holders[i] = shards[i].Node
		}
	}
	dealt := map[ais.NodeID]int{}
	for i, id := range holders {
		shards[i] = Location{id, dealt[id]}
		if n := p.node(id); n != nil {
			shards[i].Filesystem %= max(n.capacity(measure{room: Tight}, holders), 1)
		}
		dealt[id]++
	}
	return shards
}

func (p *placer) tolerance(shards []Location) Tolerance {
	return Of(p.m, p.set, slices.DeleteFunc(slices.Clone(shards), func(at Location) bool { return at.Node == 0 }))
}

// schedule fills in the masks. A shard waits until its holder has passed on the shards that belong elsewhere. If all
// wait for each other, they stay where they are, and only second copies are removed.
func (p *placer) schedule() {
	var present, waiting, misplaced uint32
	for i := range p.nodes {
		present |= p.nodes[i].shards()
	}
	arriving := map[ais.NodeID]int{}
	for i, id := range p.Holders {
		to, bit := p.node(id), uint32(1)<<i
		if to != nil && to.has(i) {
			continue
		}
		if misplaced |= bit; to == nil {
			continue
		}
		if p.assigned(id) > to.capacity(measure{room: Tight}, p.Holders) {
			p.Shared |= bit
		}
		if to.full() {
			p.Full |= bit
		}
		switch {
		case present&bit == 0:
		case bits.OnesCount32(to.shards())+arriving[id] >= p.assigned(id):
			waiting |= bit
		case !AllAlive(p.m, id) && !p.draining(present): // a node in maintenance is about to stop
		case !to.full():
			p.Ready |= bit
			arriving[id]++
		}
	}
	if misplaced == 0 || waiting != misplaced {
		return
	}
	holders := slices.Clone(p.Holders)
	for i := range holders {
		if misplaced>>i&1 != 0 {
			holders[i] = p.keeper(i)
		}
	}
	p.Holders, p.Shared, p.Full = holders, 0, 0
}

// draining reports whether one of the present shards cannot stay where it is. It may have to wait for any other move.
func (p *placer) draining(present uint32) bool {
	for i, at := range p.current() {
		if present>>i&1 != 0 && at.Node == 0 {
			return true
		}
	}
	return false
}

// keeper returns, of the nodes that have a shard, the one with the fewest shards beyond its number.
func (p *placer) keeper(shard int) ais.NodeID {
	excess := func(n Node) int { return bits.OnesCount32(n.shards()) - p.assigned(n.ID) }
	having := slices.DeleteFunc(slices.Clone(p.nodes), func(n Node) bool { return !n.has(shard) })
	return slices.MinFunc(having, func(a, b Node) int { return cmp.Compare(excess(a), excess(b)) }).ID
}

// PlaceNew is Place for a set that is about to be written. It refuses a set whose shards would not each have a mountpath
// of their own, or would survive fewer nodes or zones than where the map puts them. The error is Exhausted if room is
// the cause, and else Precondition. Other nodes stand in for holders that are not alive, as safely as their disks allow;
// if they cannot, the error is Unavailable.
func PlaceNew(m *cmap.Map, set ais.SetID, nodes []Node) (Plan, error) {
	mapped, err := liveHolders(m, set, nodes)
	if err != nil {
		return Plan{}, err
	}
	plan, short := placeNew(m, set, nodes, mapped)
	if short == nil {
		return plan, nil
	}
	data, parity, _ := set.Shape()
	if _, few := placeNew(m, set, emptied(nodes), mapped); few != nil {
		return plan, ais.Errorf(ais.Precondition, "a set of %d+%d needs %d mountpaths on node %s, which has %d for shards: objects stay in copies",
			data, parity, few.needs, few.node, few.has)
	}
	return plan, ais.Errorf(ais.Exhausted, "a set of %d+%d needs room on %d disks of node %s, and %d have it: objects stay in copies",
		data, parity, short.needs, short.node, short.has)
}

// CheckShare refuses the holders of a new set unless parity covers the loss of any of them, or there is only one.
func CheckShare(holders []ais.NodeID, parity int) error {
	shards := map[ais.NodeID]int{}
	for _, id := range holders {
		shards[id]++
	}
	for _, count := range shards {
		if count > parity && len(shards) > 1 {
			return ais.Errorf(ais.Precondition, "with %d targets, one would store %d shards of a set, and only %d may be lost: objects stay in copies", len(shards), count, parity)
		}
	}
	return nil
}

type shortfall struct {
	node       ais.NodeID
	needs, has int
}

func placeNew(m *cmap.Map, set ais.SetID, nodes []Node, mapped []ais.NodeID) (Plan, *shortfall) {
	p := placer{m: m, set: set, nodes: nodes, Plan: placeFrom(m, set, nodes, slices.Clone(mapped))}
	if ofHolders(m, set, p.Holders).below(ofHolders(m, set, mapped)) {
		p.Holders = mapped
	}
	for _, id := range p.Holders {
		if n := p.node(id); n != nil {
			if needs, has := p.assigned(id), n.capacity(measure{room: Tight, mountpaths: true}, nil); has < needs {
				return p.Plan, &shortfall{id, needs, has}
			}
		}
	}
	return p.Plan, nil
}

// emptied returns the nodes as they would be with room on every disk that is not closed.
func emptied(nodes []Node) []Node {
	nodes = slices.Clone(nodes)
	for i := range nodes {
		nodes[i].Disks = slices.Clone(nodes[i].Disks)
		for j := range nodes[i].Disks {
			if !nodes[i].Disks[j].Closed {
				nodes[i].Disks[j].Room = Ample
			}
		}
	}
	return nodes
}
