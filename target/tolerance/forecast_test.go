package tolerance

import (
	"math/rand/v2"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/erasure/spread"
)

// moveShards does what shard maintenance does with a set, and returns how many shards change their node.
func moveShards(from, to *cmap.Map, set ais.SetID) (moves int64) {
	at := from.Holders(set)
	for {
		var nodes []spread.Node
		for _, n := range from.Members() {
			node := spread.Empty(n.ID, 2)
			for shard, id := range at {
				if id == n.ID {
					node.Disks[min(node.Disks[0].Shards, 1)].Shards |= 1 << shard
				}
			}
			nodes = append(nodes, node)
		}
		plan := spread.Place(to, set, nodes)
		if plan.Ready == 0 {
			return moves
		}
		for shard, id := range plan.Holders {
			if plan.Ready>>shard&1 != 0 {
				at[shard] = id
				moves++
			}
		}
	}
}

func TestForecastCountsTheShardsThatMoveBetweenTheRemainingNodes(t *testing.T) {
	const shardBytes = 1000
	random := rand.New(rand.NewPCG(1, 2))
	for _, shape := range []struct {
		zones        string
		data, parity int
	}{{"aaa", 2, 1}, {"aaaa", 2, 1}, {"aaaa", 4, 2}, {"aaaaaa", 4, 2}, {"aaaaaaa", 4, 2}, {"aabbcc", 2, 1}, {"aaabbbccc", 4, 2}} {
		c := newCluster(t, shape.zones)
		next, err := c.Map.SetStates([]cmap.StateChange{{ID: 1, State: cmap.Decommission}})
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range c.Reports {
			r.Sets, r.Disks[0].Shards = map[ais.BucketID][]ais.SetID{}, nil
		}
		sizes := &Sizes{}
		c.Sizes = map[ais.NodeID]*Sizes{1: sizes}
		var moved int64
		for range 100 {
			set := ais.MakeSetID(random.Uint64(), shape.data, shape.parity)
			c.report(1).Sets[1] = append(c.report(1).Sets[1], set)
			sizes.Shards = append(sizes.Shards, ShardSize{set, shardBytes})
			held := map[ais.NodeID]int{}
			for shard, id := range c.Map.Holders(set) {
				disk := &c.report(id).Disks[held[id]]
				disk.Shards = append(disk.Shards, set.Volume(shard))
				held[id]++
			}
			moved += shardBytes * moveShards(c.Map, next, set)
		}
		got := c.Forecast(next)
		if moved == 0 || 20*max(got.ShardBytes-moved, moved-got.ShardBytes) > moved || len(got.Unmeasured) != len(c.Reports)-1 {
			t.Errorf("%+v: got %d bytes without the sizes of %v, and %d move", shape, got.ShardBytes, got.Unmeasured, moved)
		}
		t.Logf("%+v: %d bytes planned, %d moved, %d on the node", shape, got.ShardBytes, moved, shardBytes*(len(c.report(1).Disks[0].Shards)+len(c.report(1).Disks[1].Shards)))
	}
}
