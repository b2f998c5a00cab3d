package erasure

import (
	"context"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/shard"
)

// readBeforeFreeing gives each node a MayRefer that must read the set, as the real one does, and then answers may.
func (n *town) readBeforeFreeing(data [][]byte, may bool) {
	for id, one := range n.nodes {
		one.opt.MayRefer = func(_ context.Context, _ *cmap.Map, _ []ais.NodeID, set ais.SetID, _ int64) (bool, error) {
			return may, n.tryRead(id, set, data)
		}
	}
}

// strandedSet returns a 2+1 set that only node 1 needs. Node 1 has a shard that the map assigns to the new node 4, node 2
// has another, and node 3 has lost the third.
func (n *town) strandedSet(data [][]byte) ais.SetID {
	n.t.Helper()
	var sets []ais.SetID
	for range 40 {
		sets = append(sets, n.encode(1, 2, 1, data))
	}
	n.join(4, ais.RoleTarget, 1)
	at := slices.IndexFunc(sets, func(set ais.SetID) bool { return !slices.Contains(n.cluster.Load().Holders(set), 1) })
	if at < 0 {
		n.t.Fatal("node 1 is still a holder of every set")
	}
	if err := n.nodes[3].remove(sets[at]); err != nil {
		n.t.Fatal(err)
	}
	return sets[at]
}

func TestUnreadableSetStaysForAnAbsentTargetThatIsNotItsHolder(t *testing.T) {
	n := newTown(t, 3, 1)
	data := bodies(1, 2, shard.Align)
	set := n.strandedSet(data)
	n.readBeforeFreeing(data, true)
	n.nodes[1].stop()
	n.setState(1, cmap.Down)

	if n.nodes[2].Short(t.Context(), set) {
		t.Error("the set counts as short, although the absent target has the shard that it lacks")
	}
	if _, _, err := n.nodes[2].free(t.Context(), n.cluster.Load(), []ais.SetID{set}); err != nil {
		t.Fatal(err)
	}

	n.start(1)
	n.setState(1, cmap.Alive)
	n.read(1, set, data)
}

func TestUnreadableSetStaysForATargetThatReportsOnlyItsShards(t *testing.T) {
	n := newTown(t, 3, 1)
	older := n.cluster.Load()
	n.join(worker+1, ais.RoleWorker, 0)
	data := bodies(1, 2, shard.Align)
	set := n.encode(1, 2, 1, data)
	n.readBeforeFreeing(data, true)
	n.nodes[1].opt.Map = func() *cmap.Map { return older } // it says what it has, but not what it needs
	n.nodes[1].Arrange(nil)                                // its disk is unplugged
	if err := n.nodes[3].remove(set); err != nil {
		t.Fatal(err)
	}

	if _, _, err := n.nodes[2].free(t.Context(), n.cluster.Load(), []ais.SetID{set}); err != nil {
		t.Fatal(err)
	}

	n.nodes[1].arrange(t, -1)
	n.read(2, set, data)
}

// The last holders cannot read the set any more, and a full cluster needs their space before the map can settle.
func TestLastShardsOfASetAreFreedWhileATargetIsOut(t *testing.T) {
	n := newTown(t, 3, 1)
	data := bodies(1, 2, shard.Align)
	set := n.encode(1, 2, 1, data)
	n.readBeforeFreeing(data, false)
	n.nodes[1].stop()
	n.setState(1, cmap.Down)
	out, err := n.cluster.Load().SetStates([]cmap.StateChange{{ID: 1, State: cmap.Out}})
	if err != nil || len(out.OutUnsettled()) != 1 {
		t.Fatalf("got %v, want a map that has not settled without node 1", err)
	}
	n.cluster.Store(out)

	for _, id := range []ais.NodeID{2, 3} {
		if _, _, err := n.nodes[id].free(t.Context(), out, []ais.SetID{set}); err != nil || n.nodes[id].holdsAny(set) {
			t.Errorf("node %v: got %v, and the shard kept: %t", id, err, n.nodes[id].holdsAny(set))
		}
	}
}
