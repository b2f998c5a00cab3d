package erasure

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target/erasure/spread"
)

var (
	disksCall    = rpc.Method[disksQuestion, disksAnswer]{Path: "/coded/disks", Rule: rpc.Rule{Roles: coders}}
	arrangedCall = rpc.Method[rpc.None, rpc.None]{Path: "/coded/arranged", Rule: rpc.Rule{Roles: coders}}
)

// caller implements rpc.Caller.
type caller struct{ *Sets }

func (c caller) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	address, err := c.address(to)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, askPatience)
	defer cancel()
	return c.opt.Network.Call(ctx, address, route, request)
}

// stock is a survey that also has the disks of each node.
type stock struct {
	*survey
	disks  map[ais.NodeID][]diskState
	paused []ais.NodeID // those that expect a disk back
}

// takeStock asks the targets what they have of some sets, and where they have room. With only, it asks only those.
func (s *Sets) takeStock(ctx context.Context, m *cmap.Map, sets []ais.SetID, why purpose, only func(ais.NodeID) bool) *stock {
	return s.takeStockAt(ctx, m, sets, why, func(id ais.NodeID) []int {
		if only != nil && !only(id) {
			return nil
		}
		return positions(len(sets))
	})
}

// positions returns the numbers below count. It is never nil.
func positions(count int) []int {
	all := make([]int, count)
	for i := range all {
		all[i] = i
	}
	return all
}

// takeStockAt asks each target about the sets at the ascending positions that asked returns, and counts it as having
// nothing of the others. For nil it leaves the target out.
func (s *Sets) takeStockAt(ctx context.Context, m *cmap.Map, sets []ais.SetID, why purpose, asked func(ais.NodeID) []int) *stock {
	var mu sync.Mutex
	held, found := map[ais.NodeID][]had{}, &stock{survey: &survey{}, disks: map[ais.NodeID][]diskState{}}
	found.missing = eachTarget(m, func(id ais.NodeID) error {
		places := asked(id)
		if places == nil {
			return nil
		}
		some := make([]ais.SetID, len(places))
		for i, at := range places {
			some[i] = sets[at]
		}
		a, err := s.disksOf(ctx, id, disksQuestion{some, uint8(why)})
		if err != nil {
			return err
		}
		answers, err := a.had(len(some))
		if err != nil {
			return err
		}
		all := make([]had, len(sets))
		for i, at := range places {
			all[at] = answers[i]
		}
		a.renumber(places)
		mu.Lock()
		defer mu.Unlock()
		held[id] = all
		found.disks[id] = a.Disks
		if a.Paused {
			found.paused = append(found.paused, id)
		}
		return nil
	})
	for _, id := range slices.Sorted(maps.Keys(held)) {
		found.nodes, found.had = append(found.nodes, id), append(found.had, held[id])
	}
	return found
}

func (s *Sets) disksOf(ctx context.Context, id ais.NodeID, q disksQuestion) (disksAnswer, error) {
	if id == s.opt.Self {
		return s.serveDisks(ctx, id, q)
	}
	return disksCall.Call(ctx, caller{s}, id, q)
}

func (s *Sets) serveDisks(_ context.Context, _ ais.NodeID, q disksQuestion) (a disksAnswer, err error) {
	if len(q.Sets) > setsAtOnce || !purpose(q.Purpose).valid() {
		return a, ais.Errorf(ais.Invalid, "malformed query of disks: %d coded sets, purpose %d", len(q.Sets), q.Purpose)
	}
	if err := s.opened(); err != nil {
		return a, err
	}
	a.Paused = s.paused.Load()
	shelves := *s.shelves.Load()
	refresh(shelves)
	a.Disks = describe(shelves, purpose(q.Purpose))
	for at, set := range q.Sets {
		intact, damaged := s.held(shelves, set)
		a.Damaged = append(a.Damaged, damaged)
		for i, shards := range intact {
			if d := &a.Disks[i]; shards != 0 {
				d.Sets, d.Shards = append(d.Sets, uint32(at)), append(d.Shards, shards)
			}
		}
	}
	a.Paused = a.Paused || s.paused.Load() // a disk may have paused meanwhile
	return a, nil
}

// had converts an answer about so many sets. It has no marks, so it permits no removal.
func (a *disksAnswer) had(sets int) ([]had, error) {
	beyond := func(at uint32) bool { return at >= uint32(sets) }
	if len(a.Damaged) != sets || slices.ContainsFunc(a.Disks, func(d diskState) bool { return len(d.Sets) != len(d.Shards) || slices.ContainsFunc(d.Sets, beyond) }) {
		return nil, ais.Errorf(ais.Unavailable, "malformed reply about the disks of %d coded sets", sets)
	}
	all := make([]had, sets)
	for at := range all {
		all[at].damaged = a.Damaged[at]
	}
	for _, d := range a.Disks {
		for i, at := range d.Sets {
			all[at].whole |= d.Shards[i]
		}
	}
	return all, nil
}

// renumber replaces each position in the question by its element of places.
func (a *disksAnswer) renumber(places []int) {
	for _, d := range a.Disks {
		for i, at := range d.Sets {
			d.Sets[i] = uint32(places[at])
		}
	}
}

// with returns the disk as it is for a set of which it has some shards, whose files have so many bytes.
func (d *diskState) with(shards uint32, bytes int64) spread.Disk {
	return spread.Disk{Shards: shards, Filesystem: d.Filesystem, Leaving: d.Leaving, Closed: d.Closed, Room: spread.RoomFor(bytes, d.Room, d.Ample)}
}

// of returns the nodes as they are for one of the sets, whose files have so many bytes.
func (y *stock) of(set int, bytes int64) []spread.Node {
	nodes := make([]spread.Node, len(y.nodes))
	for i, id := range y.nodes {
		nodes[i].ID = id
		for _, d := range y.disks[id] {
			shards := uint32(0)
			if at, ok := slices.BinarySearch(d.Sets, uint32(set)); ok {
				shards = d.Shards[at]
			}
			nodes[i].Disks = append(nodes[i].Disks, d.with(shards, bytes))
		}
	}
	return nodes
}

// fullNamed bounds the disks that an error names.
const fullNamed = 4

// full names some of the disks that have no room for so many bytes.
func (y *stock) full(bytes int64) (names []string) {
	for _, id := range y.nodes {
		for _, d := range y.disks[id] {
			if d.Leaving || d.Closed || d.Room >= bytes {
				continue
			}
			if len(names) == fullNamed {
				return append(names, "others")
			}
			names = append(names, fmt.Sprintf("%s of node %s", d.Dir, id))
		}
	}
	return names
}

// explain adds the full disks to an error of kind Exhausted.
func (y *stock) explain(err error, bytes int64) error {
	if names := y.full(bytes); len(names) > 0 && ais.IsKind(err, ais.Exhausted) {
		return ais.Errorf(ais.Exhausted, "%w; no space for a shard of %d bytes on %s", err, bytes, strings.Join(names, ", "))
	}
	return err
}

// announce tells the other targets that the disks here have changed, for they may have shards that lack a disk.
func (s *Sets) announce(ctx context.Context) error {
	if !s.unheard.Swap(false) {
		return nil
	}
	m := s.opt.Map()
	for _, id := range eachTarget(m, func(id ais.NodeID) error {
		if id == s.opt.Self {
			return nil
		}
		_, err := arrangedCall.Call(ctx, caller{s}, id, rpc.None{})
		return err
	}) {
		if n, _ := m.Node(id); n.State == cmap.Alive { // any other looks at its shards when the map has it back
			s.unheard.Store(true)
			return ais.Errorf(ais.Unavailable, "node %s has not heard that the disks of this node have changed", id)
		}
	}
	return nil
}

func (s *Sets) serveArranged(context.Context, ais.NodeID, rpc.None) (rpc.None, error) {
	s.Changed()
	return rpc.None{}, nil
}
