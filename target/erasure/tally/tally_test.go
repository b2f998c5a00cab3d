package tally

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// cluster is nodes with one disk for each shard number.
type cluster struct {
	m     *cmap.Map
	rng   *rand.Rand
	books map[ais.NodeID]*Book
}

func newCluster(t *testing.T, nodes int) *cluster {
	c := &cluster{m: cmap.New(1), rng: rand.New(rand.NewPCG(1, uint64(nodes))), books: map[ais.NodeID]*Book{}}
	for id := range ais.NodeID(nodes) {
		var err error
		c.m, err = c.m.Join(cmap.Node{ID: id + 1, Seat: ais.SeatID(id + 1), Roles: ais.RoleTarget, Weight: 1, Epoch: 1})
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, n := range c.m.Members() {
		c.books[n.ID] = NewBook(c.m, n.ID, []Disk{{0, false}, {1, false}, {2, false}, {3, false}, {4, false}, {5, false}})
	}
	return c
}

// add stores so many sets of 4+2, and returns them in order. edit may change where their shards are; 0 is nowhere.
func (c *cluster) add(count int, edit func(holders []ais.NodeID)) (sets []ais.SetID) {
	for range count {
		set := ais.MakeSetID(c.rng.Uint64(), 4, 2)
		holders := c.m.Holders(set)
		edit(holders)
		for id, b := range c.books {
			h := Holding{Intact: make([]uint32, len(holders))}
			for shard := range holders {
				if holders[shard] == id {
					h.Intact[shard] = 1 << shard
				}
			}
			b.Add(b.Entry(set, h))
		}
		sets = append(sets, set)
	}
	slices.Sort(sets)
	return sets
}

func (c *cluster) incomplete(q Question) ([]ais.SetID, bool) {
	var all []*Totals
	for _, b := range c.books {
		all = append(all, &Totals{})
		b.Answer(q, all[len(all)-1])
	}
	return Incomplete(all)
}

func TestOnlyIncompleteSetsAreLeft(t *testing.T) {
	for _, nodes := range []int{1, 3, 8} {
		c := newCluster(t, nodes)
		c.add(1000, func([]ais.NodeID) {})
		c.add(1000, slices.Reverse)
		want := func(when string, q Question, sets []ais.SetID, ok bool) {
			t.Helper()
			got, decoded := c.incomplete(q)
			if decoded != ok || !slices.Equal(got, sets) {
				t.Errorf("%d nodes, %s: got %d sets and %t, want %d and %t", nodes, when, len(got), decoded, len(sets), ok)
			}
		}
		want("complete", Question{}, nil, true)
		lose := func(holders []ais.NodeID) { holders[c.rng.IntN(6)] = 0 }
		few := c.add(10, lose)
		want("a few", Question{}, few, true)
		more := slices.Sorted(slices.Values(append(few, c.add(800, lose)...)))
		want("more", Question{}, nil, false)
		want("more, with wide sketches", Question{Wide: true}, more, true)
	}
}

func TestLossIsFoundWhileANodeIsAway(t *testing.T) {
	for _, nodes := range []int{3, 6, 9} {
		c := newCluster(t, nodes)
		c.add(2000, func([]ais.NodeID) {})
		lost := c.add(5, func(holders []ais.NodeID) {
			holders[slices.IndexFunc(holders, func(id ais.NodeID) bool { return id != 2 })] = 0
		})
		delete(c.books, 2)
		got, ok := c.incomplete(Question{Without: 2})
		if !ok || !slices.Equal(got, lost) {
			t.Errorf("%d nodes: got %v and %t, want %v", nodes, got, ok, lost)
		}
	}
}

func TestSecondCopyHidesNoLoss(t *testing.T) {
	c := newCluster(t, 7)
	set := c.add(1, func(holders []ais.NodeID) { holders[1] = 0 })[0]
	other := c.books[c.m.Holders(set)[1]]
	other.Add(other.Entry(set, Holding{Intact: []uint32{1, 0, 0, 0, 0, 0}}))
	got, ok := c.incomplete(Question{})
	if !ok || !slices.Equal(got, []ais.SetID{set}) {
		t.Errorf("got %v and %t, want %v", got, ok, set)
	}
}

func TestRemoveTakesBackAdd(t *testing.T) {
	c := newCluster(t, 3)
	b, empty := c.books[1], NewBook(c.m, 1, nil)
	set, h := ais.MakeSetID(7, 4, 2), Holding{Intact: []uint32{0b101, 0b10, 0, 0, 0, 0}}
	b.Add(b.Entry(set, h))
	if b.Equal(empty) || empty.Equal(b) {
		t.Error("a book with a set equals an empty one")
	}
	b.Remove(b.Entry(set, h))
	if !b.Equal(empty) {
		t.Error("a book differs from an empty one after its set was removed")
	}
}
