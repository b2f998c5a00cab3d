package erasure

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/shard"
)

const testSize = 2*shard.BlockSize + shard.Align

func TestEncodeAndRead(t *testing.T) {
	n := newTown(t, 7, 2)
	for seed, runner := range []ais.NodeID{1, 2, worker} {
		data := bodies(uint64(seed), 4, testSize+seed*windowMost)
		set := n.encode(runner, 4, 2, data)
		n.check(set, data)
		n.read(2, set, data)
		n.read(7, set, data)
		if err := n.nodes[3].Confirm(t.Context(), set, 6); err != nil {
			t.Error(err)
		}
	}
}

// TestAnyLostShards loses every combination of at most two of six shards, then three.
func TestAnyLostShards(t *testing.T) {
	n := newTown(t, 6, 1)
	data := bodies(1, 4, testSize)
	set := n.encode(worker, 4, 2, data)
	holders := n.cluster.Load().Holders(set)
	for lost := range uint32(1 << 6) {
		var missing []int
		for i := range 6 {
			if lost>>i&1 != 0 {
				missing = append(missing, i)
			}
		}
		if len(missing) > 3 {
			continue
		}
		var gone []Shelf
		for _, i := range missing {
			one := n.nodes[holders[i]]
			gone = append(gone, (*one.shelves.Load())[0])
			one.Arrange(nil)
		}
		for by := range n.nodes {
			if by == worker {
				continue
			}
			err := n.tryRead(by, set, data)
			if len(missing) <= 2 && err != nil {
				t.Fatalf("without %v: node %v: %v", missing, by, err)
			}
			if len(missing) == 3 && missing[0] < 4 && !ais.IsKind(err, ais.Unavailable) {
				t.Fatalf("without %v: node %v: %v, want Unavailable", missing, by, err)
			}
		}
		for j, i := range missing {
			n.nodes[holders[i]].Arrange(gone[j : j+1])
		}
	}
	n.read(1, set, data)
}
