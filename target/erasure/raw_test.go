package erasure

import (
	"bytes"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/shard"
)

func TestRawReadsSkipVerificationUntilDamageIsKnown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTown(t, 3, 1)
		data := bodies(1, 2, testSize)
		set := n.encode(1, 2, 1, data)
		v, holder := set.Volume(0), n.cluster.Load().Holders(set)[0]
		if err := n.nodes[holder].disks[0].Corrupt("/.ais/shards/"+v.String()+".shard", shard.HeaderSize+10, 4); err != nil {
			t.Fatal(err)
		}
		p := make([]byte, 100)
		for _, by := range []ais.NodeID{holder, holder%3 + 1} {
			if err := n.nodes[by].ReadShardRaw(t.Context(), v, p, shard.HeaderSize); err != nil || bytes.Equal(p, data[0][:100]) {
				t.Errorf("a raw read by node %v: %v; want the damaged bytes", by, err)
			}
		}
		other := n.nodes[holder%3+1]
		if err := other.ReadShard(t.Context(), v, p, shard.HeaderSize); err != nil || !bytes.Equal(p, data[0][:100]) {
			t.Errorf("a verified read: %v; want the reconstructed bytes", err)
		}
		clear(p)
		if err := other.ReadShardRaw(t.Context(), v, p, shard.HeaderSize); err != nil || !bytes.Equal(p, data[0][:100]) {
			t.Errorf("a raw read of a shard that is known to be damaged: %v; want the reconstructed bytes", err)
		}
	})
}
