package audit

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
)

// Move is what a rebalance would bring to a target, and what the target would give up afterwards. Slots are
// exact, objects and bytes estimates: by the entries that the slots have elsewhere, and by their average size.
type Move struct {
	Node       ais.NodeID
	SlotsIn    int
	ObjectsIn  int64
	BytesIn    int64
	SlotsOut   int
	ObjectsOut int64
	BytesOut   int64
}

// Moves says what would move if the rebalance to the map next ran: next is the newest map, or what it would
// become. Targets that could not be asked are taken to hold nothing.
func Moves(next *cmap.Map, told []Told) []Move {
	p := &planner{next: next, at: map[ais.NodeID]int{}}
	for _, n := range next.Targets() {
		p.at[n.ID] = len(p.moves)
		p.moves = append(p.moves, Move{Node: n.ID})
	}
	p.in, p.out = make([]ais.SlotSet, len(p.moves)), make([]ais.SlotSet, len(p.moves))
	classes := map[uint8]bool{}
	var all []held
	holding := 0
	for i := range told {
		if t := &told[i]; t.Err == nil && t.Stated != nil && slices.ContainsFunc(t.Stated.States, func(s replica.SlotState) bool { return s.Count > 0 }) {
			holding++
		}
	}
	for i := range told {
		t := &told[i]
		if t.Err != nil || t.Stated == nil {
			continue
		}
		size := averageSize(t, holding)
		for k := range t.Stated.States {
			if s := &t.Stated.States[k]; s.Count > 0 {
				all = append(all, held{t.Node, s})
				classes[s.Copies] = true
			}
		}
		p.sizes = append(p.sizes, nodeSize{t.Node, size})
		p.lacking = append(p.lacking, t.Stated.Lacking)
	}
	slices.SortFunc(all, held.compare)
	for len(all) > 0 {
		first, n := all[0].state, 1
		for n < len(all) && all[n].state.Slot == first.Slot && all[n].state.Copies == first.Copies {
			n++
		}
		p.class(first.Slot, first.Copies, all[:n])
		all = all[n:]
	}
	for i := range p.moves {
		p.moves[i].SlotsIn, p.moves[i].SlotsOut = p.in[i].Count(), p.out[i].Count()
	}
	return p.moves
}

type nodeSize struct {
	node ais.NodeID
	size float64 // of an entry, bytes
}

type planner struct {
	next    *cmap.Map
	at      map[ais.NodeID]int // in moves
	moves   []Move
	in, out []ais.SlotSet // by index of moves
	sizes   []nodeSize
	lacking []*ais.SlotSet // beside sizes
	group   []ais.NodeID
}

// class counts one slot for one count of copies.
func (p *planner) class(slot ais.Slot, copies uint8, holders []held) {
	p.group = p.next.AppendGroup(p.group[:0], slot, int(copies))
	// A target that only stands in for one that is away receives no old objects, and the one that is away keeps its own.
	owners := p.next.Ranks(slot)
	owners = owners[:min(int(copies), len(owners))]
	leaves := func(h held) bool { return !slices.Contains(p.group, h.node) && !slices.Contains(owners, h.node) }
	most := slices.MaxFunc(holders, func(a, b held) int { return int(int64(a.state.Count) - int64(b.state.Count)) })
	// One size serves both directions, so that what leaves one target equals what arrives at another.
	size := int64(p.size(most.node))
	if i := slices.IndexFunc(holders, leaves); i >= 0 {
		size = int64(p.size(holders[i].node))
	}
	for _, node := range p.group {
		at, ok := p.at[node]
		if !ok || !slices.Contains(owners, node) && p.next.Everyone() == nil {
			continue
		}
		has := uint64(0)
		if i := slices.IndexFunc(holders, func(h held) bool { return h.node == node }); i >= 0 {
			has = holders[i].state.Count
		}
		if has > 0 && !p.lacks(node, slot) || has >= most.state.Count {
			continue
		}
		p.in[at].Add(slot)
		p.moves[at].ObjectsIn += int64(most.state.Count - has)
		p.moves[at].BytesIn += int64(most.state.Count-has) * size
	}
	for _, h := range holders {
		if at, ok := p.at[h.node]; ok && leaves(h) {
			p.out[at].Add(slot)
			p.moves[at].ObjectsOut += int64(h.state.Count)
			p.moves[at].BytesOut += int64(h.state.Count) * size
		}
	}
}

func (p *planner) find(node ais.NodeID) int {
	return slices.IndexFunc(p.sizes, func(s nodeSize) bool { return s.node == node })
}

func (p *planner) size(node ais.NodeID) float64 {
	if i := p.find(node); i >= 0 {
		return p.sizes[i].size
	}
	return 0
}

func (p *planner) lacks(node ais.NodeID, slot ais.Slot) bool {
	i := p.find(node)
	return i < 0 || p.lacking[i] != nil && p.lacking[i].Has(slot)
}

// averageSize returns the average bytes of one copy of a target's entries. holding is the number of targets that have
// data: if that is less than a bucket's copies, a target stores further copies on its other disks.
func averageSize(t *Told, holding int) float64 {
	var live, records, disks, entries, copies float64
	for i := range t.Stores {
		if s := &t.Stores[i]; s.Error == "" {
			live, records, disks = live+float64(s.Live), records+float64(s.Records), disks+1
		}
	}
	for _, s := range t.Stated.States {
		if s.Count > 0 {
			entries += float64(s.Count)
			copies += float64(s.Count) * max(1, min(disks, float64(s.Copies)/float64(holding)))
		}
	}
	if entries == 0 {
		return 0
	}
	return live / max(entries, min(copies, records)) // each copy is at least one record
}
