package erasure

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/shard"
)

// TestThrash has targets join and leave, disks die and bits rot, in any order, never more at once than the sets stand. Everything can be
// read at any moment, and all shards are in their places once all have tended.
func TestThrash(t *testing.T) {
	for seed := range uint64(3) {
		rng := rand.New(rand.NewPCG(seed, 7))
		n := newTown(t, 7, 2)
		data := bodies(seed, 3, testSize)
		var sets []ais.SetID
		next := ais.NodeID(8)
		for step := range 12 {
			if len(sets) < 5 {
				sets = append(sets, n.encode(1, 3, 2, data))
			}
			members := n.cluster.Load().Members()
			victim := members[rng.IntN(len(members))].ID
			one := n.nodes[victim]
			what := ""
			switch rng.IntN(5) {
			case 0:
				what = "join"
				n.join(next, ais.RoleTarget, 2)
				next++
			case 1:
				if len(members) > 6 && victim != 1 {
					what = "leave"
					n.become(n.cluster.Load().SetStates([]cmap.StateChange{{ID: victim, State: cmap.Decommission}}))
				}
			case 2:
				what = "disk"
				one.disks[rng.IntN(2)] = disk.NewMem(disk.Options{})
				one.arrange(t, -1)
			case 3:
				what = "mountpath leaves"
				one.arrange(t, rng.IntN(2))
			case 4:
				what = "rot"
				for _, m := range one.disks {
					names, _ := m.List("/.ais/shards") // there may be none
					for _, name := range names {
						if err := m.Corrupt("/.ais/shards/"+name, shard.HeaderSize+rng.Int64N(testSize), 0x40); err != nil {
							t.Fatal(err)
						}
					}
				}
			}
			t.Logf("seed %d, step %d: %s of node %v", seed, step, what, victim)
			reader := members[rng.IntN(len(members))].ID
			for _, set := range sets {
				n.read(reader, set, data)
			}
			for _, one := range n.nodes {
				if _, err := one.Inspect(t.Context(), 0, unpaced, nil); err != nil {
					t.Fatal(err)
				}
			}
			n.tendAll(3)
			if what == "mountpath leaves" {
				if shelves := *one.shelves.Load(); !slices.ContainsFunc(shelves, func(s Shelf) bool { return s.Leaving && s.Folder.Len() == 0 }) {
					t.Fatal("shards are left on the mountpath that leaves")
				}
				one.arrange(t, -1)
			}
			for _, set := range sets {
				n.check(set, data)
			}
		}
	}
}
