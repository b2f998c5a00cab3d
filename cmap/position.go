package cmap

import "github.com/ais/ais"

// Position is where one target stands among the replicas of a slot, without the names of the other nodes. A target at
// place p is in the replica sets of more than p copies. RanksMax is the place of a target that is in none.
type Position struct {
	Rank    int           // among all members, alive or not
	Settled int           // the place under the settled map
	Local   [RanksMax]int // Map.LocalPlace of each local copy
	Periods []Period      // the placement history, oldest first

	BestRank int           // the lowest Rank since the settled map
	Lasting  [RanksMax]int // Local by the settled map and the newest alone, from the second local copy on
}

// Period is a run of map versions during which a Position does not change.
type Period struct {
	Version ais.MapVersion // the first; 0 stands for everything before the generation began
	Place   int
	Other   int  // the lowest place of another target that was not forgotten
	Fewest  int  // Map.FewestAlive, of the maps under which the target had a place
	Empty   bool // no member was alive
}

// Position returns the position of c's target. The result is shared and must not be changed.
func (c *Memo) Position(slot ais.Slot) *Position {
	e := c.entry(slot)
	if e == nil {
		return c.m.position(slot, c.self)
	}
	if e.stands.Load() == nil {
		e.stands.Store(c.m.position(slot, c.self))
	}
	return e.stands.Load()
}

func (m *Map) position(slot ais.Slot, id ais.NodeID) *Position {
	pos := &Position{BestRank: RanksMax}
	for j := range pos.Local {
		pos.Local[j] = RanksMax
		pos.Lasting[j] = RanksMax
	}
	if m.chain.everyone != nil {
		first := Period{Place: RanksMax, Other: RanksMax, Fewest: RanksMax}
		for _, other := range m.chain.everyone {
			if other != id {
				first.Other = 0
			}
		}
		pos.Periods = append(pos.Periods, first)
	}
	fewest, cut := RanksMax, m.chain.at(m.cut)
	for i := range m.chain.points {
		p := &m.chain.points[i]
		period, rank, alive := p.period(slot, id)
		// The disks of a target stand in for other nodes, never for itself. A stand-in keeps its slots until the map settles,
		// so a full node that has returned could not make room for its backfill by moving them to a new disk.
		if period.Place < RanksMax && alive < min(len(p.members), RanksMax) {
			fewest = min(fewest, p.alive())
		}
		if pos.Rank = rank; i == 0 {
			pos.Settled = period.Place
		}
		pos.Local[0] = min(pos.Local[0], period.Place, rank)
		pos.BestRank = min(pos.BestRank, rank)
		for j := 1; j < RanksMax && rank < RanksMax; j++ {
			place := rank + j*len(p.members)
			pos.Local[j] = min(pos.Local[j], place)
			if i == 0 || i == len(m.chain.points)-1 {
				pos.Lasting[j] = min(pos.Lasting[j], place)
			}
		}
		if period.Fewest = fewest; i > cut {
			if period.Version = pos.Periods[len(pos.Periods)-1].Version; period == pos.Periods[len(pos.Periods)-1] {
				continue
			}
		}
		if period.Version = max(p.version, m.cut); i >= cut {
			pos.Periods = append(pos.Periods, period)
		}
	}
	return pos
}

// period returns the place and rank of a target, and how many ranks of the slot are alive.
func (p *point) period(slot ais.Slot, id ais.NodeID) (period Period, rank, alive int) {
	period, rank = Period{Place: RanksMax, Other: RanksMax}, RanksMax
	for i, at := range p.ranking.row(slot) {
		member := &p.members[at]
		if member.ID == id {
			rank = i
		}
		switch {
		case !member.Alive:
			continue
		case member.Lost:
		case member.ID == id:
			period.Place = alive
		default:
			period.Other = min(period.Other, alive)
		}
		alive++
	}
	period.Empty = alive == 0
	return period, rank, alive
}

// alive counts the live members, up to RanksMax.
func (p *point) alive() (n int) {
	for i := 0; i < len(p.members) && n < RanksMax; i++ {
		if p.members[i].Alive {
			n++
		}
	}
	return n
}
