package cmap

import (
	"encoding/binary"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
)

// memoMax bounds the rank orders that a Memo keeps. A large cluster has more, but there a change affects few slots.
const memoMax = 1024

// Memo answers Groups and LocalPlace for one map and target. Both cost time and memory in proportion to the placement
// history, and in a small cluster every change affects every slot. Slots with the same ranks have the same history, so
// a Memo computes it once for all of them. It is safe for concurrent use.
type Memo struct {
	m        *Map
	self     ais.NodeID
	rankings []*ranking // the distinct ones in the history

	mu      sync.RWMutex
	orders  map[string]uint32        // the number of the entry
	entries [memoMax + 1]*memoEntry  // by number, from 1; each is set before its number is known
	numbers [ais.Slots]atomic.Uint32 // 0 until the slot has an entry
}

type memoEntry struct {
	groups [ais.CopiesMax + 1]atomic.Pointer[[]Group]
	places [RanksMax]atomic.Int32 // the place plus 1
	stands atomic.Pointer[Position]
}

// NewMemo returns an empty Memo.
func NewMemo(m *Map, self ais.NodeID) *Memo {
	c := &Memo{m: m, self: self, orders: map[string]uint32{}}
	for _, p := range m.chain.points {
		if !slices.Contains(c.rankings, p.ranking) {
			c.rankings = append(c.rankings, p.ranking)
		}
	}
	return c
}

// Map returns the map that c answers for.
func (c *Memo) Map() *Map { return c.m }

// Groups is Map.Groups. The result is shared and must not be changed.
func (c *Memo) Groups(slot ais.Slot, copies int) []Group {
	e := c.entry(slot)
	if e == nil || copies >= len(e.groups) {
		return c.m.Groups(slot, copies)
	}
	if known := e.groups[copies].Load(); known != nil {
		return *known
	}
	groups := slices.Clip(c.m.Groups(slot, copies))
	for i := range groups {
		groups[i].Nodes = slices.Clip(groups[i].Nodes)
	}
	e.groups[copies].Store(&groups)
	return groups
}

// LocalPlace is Map.LocalPlace for the Memo's target.
func (c *Memo) LocalPlace(slot ais.Slot, j int) int {
	const short = 3 // such a history is quicker to read than to look up
	if len(c.m.chain.points) > short && j < RanksMax {
		if e := c.entry(slot); e != nil {
			if e.places[j].Load() == 0 {
				e.places[j].Store(int32(c.m.LocalPlace(slot, c.self, j)) + 1)
			}
			return int(e.places[j].Load()) - 1
		}
	}
	return c.m.LocalPlace(slot, c.self, j)
}

// entry returns nil if the Memo is full.
func (c *Memo) entry(slot ais.Slot) *memoEntry {
	number := c.numbers[slot].Load()
	if number == 0 {
		number = c.numberOf(slot)
		c.numbers[slot].Store(number)
	}
	return c.entries[number]
}

// numberOf finds or makes the entry for the ranks of a slot. It returns 0 if the Memo is full.
func (c *Memo) numberOf(slot ais.Slot) uint32 {
	key := make([]byte, 0, 128)
	for _, r := range c.rankings {
		for _, rank := range r.row(slot) {
			key = binary.LittleEndian.AppendUint16(key, rank)
		}
	}
	c.mu.RLock()
	number, full := c.orders[string(key)], len(c.orders) >= memoMax
	c.mu.RUnlock()
	if number != 0 || full {
		return number
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	number = c.orders[string(key)]
	if number == 0 && len(c.orders) < memoMax {
		number = uint32(len(c.orders) + 1)
		c.entries[number] = new(memoEntry)
		c.orders[string(key)] = number
	}
	return number
}
