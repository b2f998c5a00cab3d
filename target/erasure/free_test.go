package erasure

import (
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/shard"
)

// answerNews has each target do the rounds that Run does without a change of the map or the disks.
func (n *town) answerNews() {
	n.t.Helper()
	for range 3 {
		for _, target := range n.cluster.Load().Targets() {
			if _, err := n.nodes[target.ID].tendSets(n.t.Context(), byName); err != nil {
				n.t.Fatal(err)
			}
		}
	}
}

func TestShardThatMovesAfterItsReleaseIsFreed(t *testing.T) {
	n := newTown(t, 3, 1)
	var sets []ais.SetID
	for seed := range uint64(20) {
		sets = append(sets, n.encode(1, 2, 1, bodies(seed, 2, shard.Align)))
	}
	n.join(4, ais.RoleTarget, 1)
	for _, set := range sets {
		n.nodes[1].home.need(set, false)
		n.nodes[1].Released(set.Volume(0))
	}
	n.nodes[1].tellReleased(t.Context())
	for _, set := range sets {
		for id := range ais.NodeID(3) {
			if err := n.nodes[id+1].tend(t.Context(), set); err != nil { // a move that was planned before
				t.Fatal(err)
			}
		}
	}
	if n.nodes[4].Vacant() {
		t.Fatal("no shard has moved")
	}
	n.answerNews()
	for id, one := range n.nodes {
		if !one.Vacant() {
			t.Errorf("node %v keeps a shard", id)
		}
	}
}

func TestSetThatStaysForAMissingAnswerIsReviewedAgain(t *testing.T) {
	n := newTown(t, 3, 1)
	older := n.cluster.Load()
	n.join(worker+1, ais.RoleWorker, 0)
	set := n.encode(1, 2, 1, bodies(1, 2, shard.Align))
	n.encode(1, 2, 1, bodies(2, 2, shard.Align)) // it is needed for sure
	n.nodes[1].home.need(set, false)
	n.nodes[3].opt.Map = func() *cmap.Map { return older } // it says what it has, but not what it needs
	if err := n.nodes[2].Tend(t.Context()); err != nil || !n.nodes[2].holdsAny(set) {
		t.Fatalf("got %v, and the shard kept: %t", err, n.nodes[2].holdsAny(set))
	}
	if again := n.nodes[2].backlog.sets(); len(again) != 1 {
		t.Errorf("%d sets are to be reviewed again, want 1", len(again))
	}
}

func TestShardThatIsRebuiltWhileItsSetIsFreedIsFreed(t *testing.T) {
	n := newTown(t, 3, 1)
	set := n.encode(1, 2, 1, bodies(1, 2, shard.Align))
	holders := n.cluster.Load().Holders(set)
	rebuilder, receiver := n.nodes[holders[0]], n.nodes[holders[2]]
	if err := receiver.remove(set); err != nil {
		t.Fatal(err)
	}
	free := sync.OnceFunc(func() {
		n.nodes[1].home.need(set, false)
		n.nodes[1].Released(set.Volume(0))
		n.answerNews()
	})
	if err := rebuilder.rebuild(t.Context(), set, func(int64) { free() }); err != nil {
		t.Fatal(err)
	}
	if !rebuilder.Vacant() || receiver.Vacant() {
		t.Fatal("the shard has not arrived after the others were freed")
	}
	n.answerNews()
	if !receiver.Vacant() {
		t.Error("the rebuilt shard stays")
	}
}

// If they did, each review would cause another at the other holders, for as long as the disks refuse.
func TestHoldersThatCannotRemoveTheirShardsDoNotKeepTellingEachOther(t *testing.T) {
	n := newTown(t, 3, 1)
	set := n.encode(1, 2, 1, bodies(1, 2, shard.Align))
	holders := n.cluster.Load().Holders(set)
	var attempts atomic.Int64
	for _, id := range holders {
		n.nodes[id].disks[0].SetHook(func(op disk.Op) error {
			if op.Kind != disk.OpRemove {
				return nil
			}
			attempts.Add(1)
			return syscall.EPERM
		})
	}
	n.nodes[1].home.need(set, false)
	n.nodes[1].Released(set.Volume(0))
	for range 5 {
		for _, id := range holders {
			_, _ = n.nodes[id].tendSets(t.Context(), byName) // it fails with the removal
		}
	}
	if got := attempts.Load(); got != int64(len(holders)) {
		t.Errorf("one release has caused %d attempts to remove a shard, want one at each of %d holders", got, len(holders))
	}
}

// A node that leaves may take damaged shards with it, but only those that no rebuild can want.
func TestOnlyDamagedShardsOfFreedSetsAreRemnants(t *testing.T) {
	n := newTown(t, 3, 1)
	set := n.encode(1, 2, 1, bodies(1, 2, shard.Align))
	leaver := n.nodes[3]
	if leaver.NoneIntact() || leaver.AllAbandoned(t.Context()) {
		t.Error("an intact shard of a needed set counts as a remnant")
	}
	n.nodes[1].home.need(set, false)
	if !leaver.AllAbandoned(t.Context()) {
		t.Error("a set that no target needs is not abandoned")
	}
	n.nodes[2].stop()
	if leaver.AllAbandoned(t.Context()) {
		t.Error("a set is abandoned although a target has not answered")
	}
}
