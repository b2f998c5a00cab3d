package erasure

import (
	"context"
	"slices"
	"sync"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport"
)

// calls counts the calls between the nodes of a town, and notes which sets each node is asked to locate on its disks.
type calls struct {
	mu      sync.Mutex
	count   map[string]map[ais.NodeID]int // by route and receiver
	located map[ais.NodeID]map[ais.SetID]bool
	refused string // a route that fails
}

type countedNetwork struct {
	transport.Network
	*calls
}

func (c countedNetwork) Call(ctx context.Context, to transport.Address, route string, request []byte) ([]byte, error) {
	if err := c.note(to.Node, route, request); err != nil {
		return nil, err
	}
	return c.Network.Call(ctx, to, route, request)
}

func (c *calls) note(to ais.NodeID, route string, request []byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if route == c.refused {
		return ais.Errorf(ais.Unavailable, "refused")
	}
	if c.count[route] == nil {
		c.count[route] = map[ais.NodeID]int{}
	}
	c.count[route][to]++
	if route != disksCall.Path {
		return nil
	}
	var q disksQuestion
	_, err := q.UnmarshalMsg(request)
	for _, set := range q.Sets {
		c.located[to][set] = true
	}
	return err
}

func (n *largeTown) countCalls() *calls {
	c := &calls{count: map[string]map[ais.NodeID]int{}, located: map[ais.NodeID]map[ais.SetID]bool{}}
	for id, one := range n.nodes {
		c.located[id] = map[ais.SetID]bool{}
		one.opt.Network = countedNetwork{one.opt.Network, c}
	}
	return c
}

// loseDisk takes the first disk of a node away, and returns the sets that had a shard on it.
func (n *largeTown) loseDisk(id ais.NodeID) []ais.SetID {
	one := n.nodes[id]
	lost := slices.Collect(setsIn(one.Folder(1), 0))
	one.disks[0] = nil
	one.arrange(n.t, -1)
	return lost
}

var fiveTargets = []ais.NodeID{1, 2, 3, 4, 5}

func TestDeadDiskHasOnlyItsSetsReviewedAtTheirHolders(t *testing.T) {
	n := newTownOfSets(t, len(fiveTargets), 8000)
	n.check(fiveTargets...)
	asked := n.countCalls()
	lost := n.loseDisk(3)
	for round := range 2 {
		if got := n.check(1, 2, 4, 5); len(lost) < 2000 || got != 2*len(lost) || n.lacking() != len(lost) {
			t.Errorf("round %d: %d reviews found %d of %d sets, want one by each other holder", round, got, n.lacking(), len(lost))
		}
	}
	for _, one := range n.nodes {
		for set := range one.lacking {
			one.todo(t.Context(), set) // as a rebuild begins
			break
		}
	}
	if len(asked.count[refersCall.Path])+len(asked.count[hurtCall.Path]) > 0 || len(asked.count[haveCall.Path]) != 1 {
		t.Errorf("got the calls %v; want no store asked, no holder told, and only node 3 asked what it has", asked.count)
	}
	if got := n.check(3); got != 0 {
		t.Errorf("node 3 has reviewed %d sets that had no shard on its dead disk", got)
	}
	for id, sets := range asked.located {
		for set := range sets {
			if _, isLost := slices.BinarySearch(lost, set); !isLost || !slices.Contains(n.cluster.Load().Holders(set), id) {
				t.Fatalf("node %s was asked about set %s, which is complete or has other holders", id, set)
			}
		}
	}
}

func TestLossBeyondTheListsStartsNoPassOverAllSets(t *testing.T) {
	n := newLargeTown(t)
	n.check(1, 2, 3)
	one := n.nodes[1]
	one.backlog.most = 100
	n.deleteOffline(3, n.sets[:2000]...)
	for round := range 3 {
		got := n.check(1)
		if due, known := one.Due(); got != 2000 || due != 2000 || !known {
			t.Errorf("round %d: %d sets were reviewed, and %d are due (known: %t); want 2000", round, got, due, known)
		}
		one.Remind(n.sets[1990:2000]) // as the patrol does
		_, err := one.tendSets(t.Context(), byName)
		n.must(err)
	}
}

func TestDeadDisksOfTwoNodesAreSifted(t *testing.T) {
	n := newTownOfSets(t, len(fiveTargets), 8000)
	n.check(fiveTargets...)
	both := slices.Concat(n.loseDisk(3), n.loseDisk(4))
	slices.Sort(both)
	lost := slices.Compact(slices.Clone(both))
	twice := len(both) - len(lost) // too little is left of these
	if got := n.check(fiveTargets...); got != 2*len(lost)-twice || n.lacking() != len(lost)-twice {
		t.Errorf("%d reviews found %d sets to rebuild; %d lack a shard, and %d of them two", got, n.lacking(), len(lost), twice)
	}
}

func TestSiftIsRepeatedUntilTheSuspectAnswers(t *testing.T) {
	n := newLargeTown(t)
	n.check(1, 2, 3)
	asked := n.countCalls()
	asked.refused = haveCall.Path
	n.deleteOffline(3, n.sets[:2000]...)
	if _, err := n.nodes[1].tendSets(t.Context(), afterChange); err == nil {
		t.Error("a sift without an answer has succeeded")
	}
	if _, known := n.nodes[1].Due(); known {
		t.Error("the number of due sets is known")
	}
	asked.refused = ""
	if n.check(1, 2); n.lacking() != 2000 {
		t.Errorf("%d sets wait for a rebuild, want 2000", n.lacking())
	}
}

func TestUnlistedLossesAreFoundAgainAfterTheirHolderWasDown(t *testing.T) {
	n := newLargeTown(t)
	one := n.nodes[1]
	one.backlog.most = 100
	n.deleteOffline(3, n.sets[:2000]...)
	n.check(1)
	n.setState(3, cmap.Down)
	n.check(1)
	n.setState(3, cmap.Alive)
	n.check(1)
	if due, _ := one.Due(); due != 2000 {
		t.Errorf("%d sets are due, want 2000", due)
	}
}

func TestSiftFreesTheRemainsOfFreedSets(t *testing.T) {
	n := newLargeTown(t)
	n.check(1, 2, 3)
	for _, set := range n.sets[:2000] {
		n.nodes[1].home.need(set, false)
		n.must(n.nodes[1].remove(set))
		n.must(n.nodes[2].remove(set))
	}
	n.nodes[3].arrange(t, -1)
	if n.check(3); shardsOn(*n.nodes[3].shelves.Load()) != largeSets-2000 {
		t.Errorf("%d shards are left, want %d", shardsOn(*n.nodes[3].shelves.Load()), largeSets-2000)
	}
}

func TestShardOnAnotherNodeIsNotTakenForLost(t *testing.T) {
	n := newTownOfSets(t, len(fiveTargets), 4000)
	set := n.sets[0]
	holders := n.cluster.Load().Holders(set)
	keeper := fiveTargets[slices.IndexFunc(fiveTargets, func(id ais.NodeID) bool { return !slices.Contains(holders, id) })]
	f, err := n.nodes[keeper].disks[0].OpenFile(shardFile(set.Volume(2)), disk.Create)
	n.must(err)
	n.must(f.Close())
	n.nodes[keeper].arrange(t, -1)
	n.deleteOffline(holders[2], set)
	n.check(holders[0])
	if _, work, _ := n.nodes[holders[0]].todo(t.Context(), set); work.lost != 0 {
		t.Errorf("the shards %b count as lost", work.lost)
	}
}
