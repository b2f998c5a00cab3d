package spread

import (
	"math/rand/v2"
	"testing"

	"github.com/ais/ais"
)

func TestNewSetsAvoidClosedDisks(t *testing.T) {
	for disks, fits := range map[int]bool{2: false, 3: true} {
		m, nodes := cluster(t, 1, disks, disks, disks)
		for _, n := range nodes {
			n.Disks[0].Close()
		}
		_, err := PlaceNew(m, setOf(1), nodes)
		if fits != (err == nil) || !fits && !ais.IsKind(err, ais.Precondition) {
			t.Errorf("%d disks of which one is closed: got %v", disks, err)
		}
		for i := range disks - 1 {
			nodes[0].Disks[i+1].Shards = 1 << i
		}
		if Vacant(nodes[0].Disks) || Pick(nodes[0].Disks, 5, 1, true) == 0 {
			t.Errorf("%d disks: the closed one is offered", disks)
		}
	}
}

// TestShardsLeaveClosedDisksOnlyForEquallySafeOnes closes random disks under a set that is in place.
func TestShardsLeaveClosedDisksOnlyForEquallySafeOnes(t *testing.T) {
	for seed := range uint64(1000) {
		rng := rand.New(rand.NewPCG(seed, 0))
		disks := make([]int, 1+rng.IntN(7))
		for i := range disks {
			disks[i] = 2 + rng.IntN(3)
		}
		m, nodes := cluster(t, 1+rng.IntN(3), disks...)
		set := setOf(seed)
		maintain := func() Tolerance {
			for steps := 0; step(t, rng, m, set, nodes); steps++ {
				if steps > 30 {
					t.Fatalf("seed %d: shards keep moving:%s", seed, show(nodes))
				}
			}
			return tolerance(m, set, nodes)
		}
		before := maintain()
		for _, n := range nodes {
			for i := range rng.IntN(len(n.Disks)) {
				n.Disks[i].Close()
			}
		}
		if after := maintain(); after.compare(before) < 0 || Improvable(m, set, nodes) {
			t.Errorf("seed %d: the tolerance went from %+v to %+v:%s", seed, before, after, show(nodes))
		}
		for _, n := range nodes {
			for _, d := range n.Disks {
				if d.Closed && d.Shards != 0 && Vacant(n.Disks) {
					t.Errorf("seed %d: a shard stays on a closed disk of node %s:%s", seed, n.ID, show(nodes))
				}
			}
		}
	}
}
