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

func TestSetIsNotShortWhileATargetMayHaveAStrayShard(t *testing.T) {
	for _, state := range []cmap.State{cmap.Down, cmap.Maintenance} {
		n := newTown(t, 3, 1)
		set := n.strandedSet(bodies(1, 2, shard.Align))
		n.leave(1, state)
		if n.nodes[2].Short(t.Context(), set) {
			t.Errorf("%s: the set counts as short, although the absent target has the shard that it lacks", state)
		}
	}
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

// leave stops a target and gives it a state. The map does not settle without it.
func (n *town) leave(id ais.NodeID, state cmap.State) {
	n.t.Helper()
	n.nodes[id].stop()
	n.setState(id, cmap.Down)
	if state == cmap.Down {
		return
	}
	m, err := n.cluster.Load().SetStates([]cmap.StateChange{{ID: id, State: state}})
	if err == nil && state == cmap.Maintenance {
		m, err = m.Unlease([]ais.NodeID{id})
	}
	if err != nil || !m.WasMember(id) {
		n.t.Fatalf("got %v, want a map in which the entries of node %v count", err, id)
	}
	n.cluster.Store(m)
}

// comeBack starts a target that has left.
func (n *town) comeBack(id ais.NodeID) {
	n.t.Helper()
	n.start(id)
	n.setState(id, cmap.Alive)
}

// wantFreed has a node try to free a set.
func (n *town) wantFreed(id ais.NodeID, set ais.SetID, want bool) {
	n.t.Helper()
	if _, _, err := n.nodes[id].free(n.t.Context(), n.cluster.Load(), []ais.SetID{set}); err != nil {
		n.t.Fatal(err)
	}
	if got := !n.nodes[id].holdsAny(set); got != want {
		n.t.Fatalf("node %v has freed its shard: got %t, want %t", id, got, want)
	}
}

var absentStates = []cmap.State{cmap.Down, cmap.Maintenance, cmap.Out}

func TestSetThatALossHasMadeUnreadableStaysForAnAbsentTarget(t *testing.T) {
	for _, state := range absentStates {
		t.Run(state.String(), func(t *testing.T) {
			n := newTown(t, 3, 1)
			data := bodies(1, 2, shard.Align)
			set := n.strandedSet(data)
			n.readBeforeFreeing(data, true)
			n.leave(1, state)

			n.wantFreed(2, set, false)

			n.comeBack(1)
			n.read(1, set, data)
		})
	}
}

// The last holders cannot read the set any more, and a full cluster needs their space before the map can settle.
func TestLastShardsOfAFreedSetGoBesideAnAbsentTarget(t *testing.T) {
	for _, state := range absentStates {
		t.Run(state.String(), func(t *testing.T) {
			n := newTown(t, 3, 1)
			data := bodies(1, 2, shard.Align)
			set := n.encode(1, 2, 1, data)
			n.readBeforeFreeing(data, false)
			n.leave(1, state)

			n.wantFreed(2, set, true)
			n.wantFreed(3, set, true)
		})
	}
}

// partlyFreedSet returns a 2+2 set of which node 2 has freed its shard while node 1 is down.
func (n *town) partlyFreedSet(data [][]byte) ais.SetID {
	n.t.Helper()
	set := n.encode(1, 2, 2, data)
	n.readBeforeFreeing(data, false)
	n.leave(1, cmap.Down)
	n.wantFreed(2, set, true)
	return set
}

func TestProofEndsWhenItsTargetReturns(t *testing.T) {
	n := newTown(t, 4, 1)
	data := bodies(1, 2, shard.Align)
	set := n.partlyFreedSet(data)
	n.comeBack(1) // it needs the set
	n.leave(1, cmap.Down)
	if err := n.nodes[3].remove(set); err != nil {
		t.Fatal(err)
	}

	n.wantFreed(4, set, false)

	n.comeBack(1)
	n.read(1, set, data)
}

func TestProofCoversNoOtherTarget(t *testing.T) {
	for name, leave := range map[string]func(*town){
		"down":   func(n *town) { n.leave(3, cmap.Down) },
		"silent": func(n *town) { n.nodes[3].stop() },
	} {
		t.Run(name, func(t *testing.T) {
			n := newTown(t, 4, 1)
			set := n.partlyFreedSet(bodies(1, 2, shard.Align))
			leave(n)

			n.wantFreed(4, set, false)
		})
	}
}

func TestProofCoversNoSilentTarget(t *testing.T) {
	n := newTown(t, 3, 1)
	data := bodies(1, 2, shard.Align)
	set := n.encode(1, 2, 1, data)
	n.readBeforeFreeing(data, false)
	n.nodes[1].stop()

	n.wantFreed(2, set, true)
	n.wantFreed(3, set, false)
}
