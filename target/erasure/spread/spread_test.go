package spread

import (
	"fmt"
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// cluster returns empty nodes with so many disks each, dealt to so many zones, and their map.
func cluster(t *testing.T, zones int, disks ...int) (m *cmap.Map, nodes []Node) {
	t.Helper()
	m = cmap.New(1)
	for i, n := range disks {
		id := ais.NodeID(i + 1)
		var err error
		if m, err = m.Join(cmap.Node{ID: id, Seat: ais.SeatID(id), Roles: ais.RoleTarget, Epoch: 1, Weight: 1, Zone: string(rune('a' + i%zones))}); err != nil {
			t.Fatal(err)
		}
		nodes = append(nodes, Empty(id, n))
	}
	return m, nodes
}

func setOf(n uint64) ais.SetID { return ais.MakeSetID(n*0x9e3779b97f4a7c15, 4, 2) }

func TestNewSets(t *testing.T) {
	for name, c := range map[string]struct {
		zones       int
		disks, full []int // by node
		refused     bool
		kind        ais.Kind
	}{
		"one node":                       {disks: []int{6}},
		"too few disks":                  {disks: []int{5}, refused: true, kind: ais.Precondition},
		"too few disks with room":        {disks: []int{6}, full: []int{1}, refused: true, kind: ais.Exhausted},
		"a node with one disk":           {disks: []int{1, 4, 4, 4}},
		"a third shard on a node":        {disks: []int{1, 4, 4}, refused: true, kind: ais.Precondition},
		"a full node and a spare one":    {disks: []int{1, 1, 1, 1, 1, 1, 1}, full: []int{1}},
		"a full node and no spare one":   {disks: []int{2, 2, 2, 2, 2, 2}, full: []int{2}, refused: true, kind: ais.Exhausted},
		"a spare node only in its zone":  {zones: 3, disks: []int{1, 1, 1, 1, 1, 1, 1}, full: []int{1}},
		"a spare node in the wrong zone": {zones: 3, disks: []int{1, 1, 1, 1, 1, 1, 1}, full: []int{0, 1}, refused: true, kind: ais.Exhausted},
	} {
		m, nodes := cluster(t, max(c.zones, 1), c.disks...)
		for i, full := range c.full {
			for j := range full {
				nodes[i].Disks[j].Room = Full
			}
		}
		for n := range uint64(50) {
			plan, err := PlaceNew(m, setOf(n), nodes)
			if (err != nil) != c.refused || c.refused && !ais.IsKind(err, c.kind) {
				t.Fatalf("%s: got %v, want a refusal: %v, of kind %v", name, err, c.refused, c.kind)
			}
			p := placer{Plan: plan}
			for _, node := range nodes {
				if err == nil && p.assigned(node.ID) > node.capacity(measure{room: Ample}, nil) {
					t.Fatalf("%s: the holders are %v, and node %s has too few disks for that", name, plan.Holders, node.ID)
				}
			}
		}
	}
}

// show prints each node's disks as filesystem, room and shards.
func show(nodes []Node) (text string) {
	for _, n := range nodes {
		text += fmt.Sprintf(" %d:", uint64(n.ID))
		for _, d := range n.Disks {
			text += fmt.Sprintf("[%d %c %06b]", d.Filesystem, "FTA"[d.Room], d.Shards)
		}
	}
	return text
}

func tolerance(m *cmap.Map, set ais.SetID, nodes []Node) Tolerance {
	var all []Location
	for _, n := range nodes {
		for _, d := range n.Disks {
			all = append(all, slices.Repeat([]Location{{n.ID, d.Filesystem}}, bits.OnesCount32(d.Shards))...)
		}
	}
	return Of(m, set, all)
}

// step does one thing that maintenance would do, and reports whether there was any.
func step(t *testing.T, rng *rand.Rand, m *cmap.Map, set ais.SetID, nodes []Node) bool {
	return stepBy(nil, t, rng, m, set, nodes)
}

func stepBy(auto func(ais.SetID) bool, t *testing.T, rng *rand.Rand, m *cmap.Map, set ais.SetID, nodes []Node) bool {
	plan := PlaceBy(auto, m, set, nodes)
	for _, i := range rng.Perm(len(plan.Holders)) {
		bit, to := uint32(1)<<i, &nodes[plan.Holders[i]-1]
		var at int
		if from := slices.IndexFunc(nodes, func(n Node) bool { return n.has(i) }); plan.Ready&bit != 0 {
			at = Pick(to.Disks, i, 1, plan.Shared&bit == 0)
		} else if from < 0 && plan.Full&bit == 0 {
			at = Pick(to.Disks, i, 1, false)
		} else if from >= 0 {
			if to, at = &nodes[from], Keep(nodes[from].Disks, i, 1); to.Disks[at].has(i) {
				continue
			}
		} else {
			continue
		}
		if to.Disks[at].Room == Full {
			t.Fatalf("shard %d is to go to a full disk of %+v", i, to)
		}
		for _, n := range nodes {
			for j := range n.Disks {
				n.Disks[j].Shards &^= bit
			}
		}
		to.Disks[at].Shards |= bit
		return true
	}
	return false
}

// TestMaintenanceConverges scatters shards at random. Maintenance must come to an end, with or without room, and with
// room must leave nothing that the audit would report.
func TestMaintenanceConverges(t *testing.T) {
	for seed := range uint64(1500) {
		rng := rand.New(rand.NewPCG(seed, 0))
		disks := make([]int, 1+rng.IntN(8))
		for i := range disks {
			disks[i] = 1 + rng.IntN(4)
		}
		m, nodes := cluster(t, 1+rng.IntN(4), disks...)
		set := setOf(seed)
		for _, n := range nodes {
			for j := range n.Disks {
				n.Disks[j].Room, n.Disks[j].Filesystem = Room(min(rng.IntN(4), int(Ample))), max(j-rng.IntN(5)/4, 0)
			}
		}
		for _, i := range rng.Perm(6)[rng.IntN(3):] {
			n := nodes[rng.IntN(len(nodes))]
			n.Disks[rng.IntN(len(n.Disks))].Shards |= 1 << i
		}
		for _, room := range []bool{false, true} {
			if room {
				nodes = emptied(nodes)
			}
			before := tolerance(m, set, nodes)
			for steps := 0; step(t, rng, m, set, nodes); steps++ {
				if steps > 30 {
					t.Fatalf("seed %d: shards keep moving:%s", seed, show(nodes))
				}
			}
			if after := tolerance(m, set, nodes); after.compare(before) < 0 {
				t.Errorf("seed %d, room %v: maintenance took the tolerance from %+v to %+v:%s", seed, room, before, after, show(nodes))
			}
		}
		got, want := tolerance(m, set, nodes), ofHolders(m, set, m.Holders(set))
		if Improvable(m, set, nodes) || got.below(want) {
			t.Errorf("seed %d: it ended with %+v, and the map gives %+v:%s", seed, got, want, show(nodes))
		}
	}
}

func TestDisksFillInProportion(t *testing.T) {
	disks := []Disk{{Size: 100}, {Size: 200}, {Size: 300}, {Size: 400}}
	for i := range disks {
		disks[i].Filesystem, disks[i].Room = i, Ample
	}
	for range 250 { // sets with two shards here
		first := Pick(disks, 0, 1, true)
		disks[first].Shards = 1
		disks[Pick(disks, 1, 1, true)].Used++
		disks[first].Shards, disks[first].Used = 0, disks[first].Used+1
	}
	for _, d := range disks {
		if d.Used < d.Size/2-2 || d.Used > d.Size/2+2 {
			t.Errorf("a disk of %d has %d, want half", d.Size, d.Used)
		}
	}
}

func TestShardsLeaveANodeWithoutRoomAndReturn(t *testing.T) {
	for seed := range uint64(40) {
		rng := rand.New(rand.NewPCG(seed, 0))
		parity := 1 + int(seed%2)
		set := ais.MakeSetID(rng.Uint64(), 2*parity, parity)
		m, nodes := cluster(t, 1, 2, 2, 2)
		maintain := func() Tolerance {
			for steps := 0; step(t, rng, m, set, nodes); steps++ {
				if steps > 30 {
					t.Fatalf("seed %d: shards keep moving:%s", seed, show(nodes))
				}
			}
			return tolerance(m, set, nodes)
		}
		want := maintain()
		disks := nodes[0].Disks
		disks[0].Leaving = true
		disks[1].Room = Full
		maintain()
		if disks[0].Shards != 0 {
			t.Fatalf("seed %d: the first disk is not drained:%s", seed, show(nodes))
		}
		disks[0].Leaving = false
		if got := maintain(); got != want {
			t.Errorf("seed %d: with a new disk the tolerance is %+v, want %+v:%s", seed, got, want, show(nodes))
		}
	}
}

func TestFullNodeGivesBackAShardThatItKeepsForAnother(t *testing.T) {
	m, nodes := cluster(t, 1, 1, 1, 1, 1, 1, 1, 1)
	set := setOf(1)
	holders := m.Holders(set)
	for i, id := range holders {
		nodes[id-1].Disks[0].Shards = 1 << i
	}
	other := slices.IndexFunc(nodes, func(n Node) bool { return n.shards() == 0 })
	nodes[holders[0]-1].Disks[0] = Disk{Room: Tight}
	for room, want := range map[Room]ais.NodeID{Tight: nodes[other].ID, Full: holders[0]} {
		nodes[other].Disks[0] = Disk{Shards: 1, Room: room}
		if got := Place(m, set, nodes).Holders[0]; got != want {
			t.Errorf("room %d: the shard belongs on node %s, want %s", room, got, want)
		}
	}
}

// A shard of the leaving node may have to wait until its holder has passed another on to the node in maintenance.
func TestDecommissionEndsBesideARunningNodeInMaintenance(t *testing.T) {
	for seed := range uint64(300) {
		m, nodes := cluster(t, 1, 1, 1, 1, 1, 1, 1, 1)
		set := setOf(seed)
		for i, id := range m.Holders(set) {
			nodes[id-1].Disks[0].Shards |= 1 << i
		}
		m, err := m.SetStates([]cmap.StateChange{{ID: 1, State: cmap.Decommission}, {ID: 2, State: cmap.Maintenance}})
		if err != nil {
			t.Fatal(err)
		}
		rng := rand.New(rand.NewPCG(seed, 0))
		for range 30 {
			step(t, rng, m, set, nodes)
		}
		if nodes[0].shards() != 0 {
			t.Fatalf("seed %d: the leaving node keeps a shard:%s", seed, show(nodes))
		}
	}
}
