package erasure

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func (n *town) setState(id ais.NodeID, state cmap.State) {
	n.become(n.cluster.Load().SetStates([]cmap.StateChange{{ID: id, State: state}}))
}

func TestStandInsKeepShardsUntilTheHolderIsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := sized(t, 2, 2, 2, 2)
		n.setState(4, cmap.Maintenance)
		data := bodies(1, 4, 4096)
		sets := n.encodeMany(8, data)
		n.tendAll(2)
		n.wantCrowd("during the maintenance", 1, sets...)
		if !n.nodes[4].Vacant() {
			t.Fatal("shards have moved to a node in maintenance")
		}
		n.setState(4, cmap.Alive)
		n.tendAll(2)
		for _, set := range sets {
			n.check(set, data)
		}
	})
}

func TestSetOnStandInsSurvivesAnotherNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := sized(t, 3, 3, 3, 3)
		n.nodes[4].stop()
		n.setState(4, cmap.Down)
		data := bodies(1, 4, 4096)
		sets := n.encodeMany(8, data)
		n.nodes[3].stop()
		for _, set := range sets {
			n.read(1, set, data)
		}
	})
}

func TestNodesThatAreAwayAreAskedLast(t *testing.T) {
	n := newTown(t, 4, 1)
	n.setState(2, cmap.Down)
	got := fmt.Sprintf("%d", slices.Collect(likeliestFirst(n.cluster.Load(), []ais.NodeID{1, 2, 3, 1})))
	if want := "[[1 3] [1 3 4] [2]]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
