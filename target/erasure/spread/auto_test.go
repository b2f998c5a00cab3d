package spread

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
)

func always(ais.SetID) bool { return true }

// onFirstNode puts each shard of a set on a disk of its own of the first node.
func onFirstNode(set ais.SetID, nodes []Node) {
	data, parity, _ := set.Shape()
	for i := range data + parity {
		nodes[0].Disks[i].Shards = 1 << i
	}
}

func TestASetOfAutoMovesOnlyIfThatMakesItSafer(t *testing.T) {
	for name, c := range map[string]struct {
		data  int
		disks []int
		moves bool
	}{
		"either of two nodes would be needed": {6, []int{8, 8}, false},
		"any of three nodes would be needed":  {6, []int{8, 8, 8}, false},
		"it gains a node":                     {6, []int{8, 2, 2, 2}, true},
		"it gains a node, but loses a disk":   {6, []int{8, 1, 1, 1}, false},
		"it suits two nodes":                  {2, []int{4, 2}, true},
	} {
		m, nodes := cluster(t, 1, c.disks...)
		set := ais.MakeSetID(1<<40, c.data, 2)
		onFirstNode(set, nodes)
		plan := PlaceBy(always, m, set, nodes)
		if moves := slices.ContainsFunc(plan.Holders, func(id ais.NodeID) bool { return id != 1 }); moves != c.moves || !moves && plan.Ready != 0 {
			t.Errorf("%s: got %+v, want moves: %v", name, plan, c.moves)
		}
	}
}

// Nodes join a server one by one, in any zone and with any disks. The shards move as planned after each.
func TestGrowthNeverWeakensASetOfAuto(t *testing.T) {
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 0))
		set := ais.MakeSetID(rng.Uint64(), 2+rng.IntN(5), 2)
		zones, disks := 1+rng.IntN(3), []int{8}
		_, nodes := cluster(t, zones, disks...)
		onFirstNode(set, nodes)
		for range 8 {
			disks = append(disks, 1+rng.IntN(4))
			m, all := cluster(t, zones, disks...)
			nodes = append(nodes, all[len(nodes)])
			before := tolerance(m, set, nodes)
			for steps := 0; stepBy(always, t, rng, m, set, nodes); steps++ {
				if steps > 100 {
					t.Fatalf("seed %d: the moves do not end:%s", seed, show(nodes))
				}
			}
			if after := tolerance(m, set, nodes); after.below(before) || after.Disks < before.Disks {
				t.Fatalf("seed %d: the tolerance has gone from %+v to %+v:%s", seed, before, after, show(nodes))
			}
		}
	}
}

func TestAnIncompleteSetOfAutoIsOnlyRepaired(t *testing.T) {
	for _, disks := range [][]int{{8, 8}, {8, 8, 8}, {8, 1, 1, 1}} {
		for seed := range uint64(32) {
			rng := rand.New(rand.NewPCG(seed, 0))
			m, nodes := cluster(t, 1, disks...)
			set := ais.MakeSetID(rng.Uint64(), 6, 2)
			onFirstNode(set, nodes)
			if hurt := &nodes[0].Disks[seed%8]; seed%16 < 8 {
				hurt.Shards = 0
			} else {
				hurt.Leaving = true
			}
			for steps := 0; stepBy(always, t, rng, m, set, nodes); steps++ {
				if steps > 0 {
					t.Fatalf("%v, seed %d: an intact shard has moved:%s", disks, seed, show(nodes))
				}
			}
			if got := tolerance(m, set, nodes); got.Disks != 2 || nodes[0].Disks[seed%8].Leaving && nodes[0].Disks[seed%8].Shards != 0 {
				t.Fatalf("%v, seed %d: got the tolerance %+v, want a complete set:%s", disks, seed, got, show(nodes))
			}
		}
	}
}

// Shards are scattered at random, some are lost, and some disks are short of room. The moves must end, and leave no shard
// lost while a node has room.
func TestRepairsOfAutoConverge(t *testing.T) {
	for seed := range uint64(1500) {
		rng := rand.New(rand.NewPCG(seed, 0))
		disks := make([]int, 1+rng.IntN(8))
		for i := range disks {
			disks[i] = 1 + rng.IntN(4)
		}
		m, nodes := cluster(t, 1+rng.IntN(3), disks...)
		anyDisk := func() *Disk {
			n := nodes[rng.IntN(len(nodes))]
			return &n.Disks[rng.IntN(len(n.Disks))]
		}
		data := 2 + rng.IntN(5)
		set := ais.MakeSetID(rng.Uint64(), data, 2)
		for _, shard := range rng.Perm(data + 2)[1+rng.IntN(2):] {
			anyDisk().Shards |= 1 << shard
		}
		for range rng.IntN(6) {
			anyDisk().Room = Room(rng.IntN(2))
		}
		for steps := 0; stepBy(always, t, rng, m, set, nodes); steps++ {
			if steps > 100 {
				t.Fatalf("seed %d: the moves do not end:%s", seed, show(nodes))
			}
		}
		var present uint32
		for _, n := range nodes {
			present |= n.shards()
		}
		if present != 1<<(data+2)-1 && slices.ContainsFunc(nodes, func(n Node) bool { return !n.full() }) {
			t.Fatalf("seed %d: a shard stays lost:%s", seed, show(nodes))
		}
	}
}
