package audit

import (
	"math"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Move is what a rebalance would bring to a target, and what the target would give up afterwards. Slots are
// exact, objects and bytes estimates: by what the slots have elsewhere.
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
// become. Targets that could not be asked are taken to hold nothing. slotBytes returns the size of one replica.
func Moves(next *cmap.Map, told []Told, slotBytes func(copies int, slot ais.Slot) int64) []Move {
	p := &planner{next: next, slotBytes: slotBytes, at: map[ais.NodeID]int{}, lacking: map[ais.NodeID]*ais.SlotSet{}}
	for _, n := range next.Targets() {
		p.at[n.ID] = len(p.moves)
		p.moves = append(p.moves, Move{Node: n.ID})
	}
	p.in, p.out = make([]ais.SlotSet, len(p.moves)), make([]ais.SlotSet, len(p.moves))
	var all []held
	for i := range told {
		t := &told[i]
		if t.Err != nil || t.Stated == nil {
			continue
		}
		for k := range t.Stated.States {
			if s := &t.Stated.States[k]; s.Count > 0 {
				all = append(all, held{t.Node, s})
			}
		}
		p.lacking[t.Node] = t.Stated.Lacking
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

type planner struct {
	next    *cmap.Map
	at      map[ais.NodeID]int // in moves
	moves   []Move
	in, out []ais.SlotSet               // by index of moves
	lacking map[ais.NodeID]*ais.SlotSet // of the targets that have answered
	group   []ais.NodeID

	slotBytes func(copies int, slot ais.Slot) int64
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
	bytesOf := func(entries uint64) int64 {
		return int64(math.Round(float64(p.slotBytes(int(copies), slot)) * float64(entries) / float64(most.state.Count)))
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
		p.moves[at].BytesIn += bytesOf(most.state.Count - has)
	}
	for _, h := range holders {
		if at, ok := p.at[h.node]; ok && leaves(h) {
			p.out[at].Add(slot)
			p.moves[at].ObjectsOut += int64(h.state.Count)
			p.moves[at].BytesOut += bytesOf(h.state.Count)
		}
	}
}

func (p *planner) lacks(node ais.NodeID, slot ais.Slot) bool {
	lacking, answered := p.lacking[node]
	return !answered || lacking != nil && lacking.Has(slot)
}
