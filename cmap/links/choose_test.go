package links

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/ais/ais"
)

func cut(from, to ais.NodeID) Link { return Link{From: from, To: to, Epoch: 1, State: Unreachable} }

// cluster has the nodes 1 to size. The first of them vote, and node 1 is the primary.
func cluster(size, voters int) (nodes []Node) {
	for i := range size {
		nodes = append(nodes, Node{ID: ais.NodeID(i + 1), Primary: i == 0, Voter: i < voters})
	}
	return nodes
}

func subset[T any](all []T, bits int) (some []T) {
	for i, element := range all {
		if bits>>i&1 == 1 {
			some = append(some, element)
		}
	}
	return some
}

// Up to four nodes have all tables. Five have all in which each pair is broken in one direction or not at all.
func TestEverySmallCluster(t *testing.T) {
	for _, shape := range []struct{ size, running, voters int }{
		{1, 1, 1}, {2, 1, 1}, {2, 2, 3}, {3, 1, 1}, {3, 3, 3}, {3, 3, 5}, {4, 3, 3}, {4, 4, 5}, {5, 3, 3}, {5, 5, 5},
	} {
		nodes := cluster(shape.size, shape.running)
		var possible []Link
		for _, from := range nodes {
			for _, to := range nodes {
				if from.ID < to.ID || from.ID > to.ID && shape.size < 5 {
					possible = append(possible, cut(from.ID, to.ID))
				}
			}
		}
		for needed := range 1 << len(nodes) {
			for i := range nodes {
				nodes[i].Needed = needed>>i&1 == 1
			}
			for bits := range 1 << len(possible) {
				table := subset(possible, bits)
				if err := checkChoice(nodes, shape.voters, table); err != nil {
					t.Fatalf("%+v with %d voters and %v: %v are set aside: %v", nodes, shape.voters, table, SetAside(nodes, shape.voters, table), err)
				}
			}
		}
	}
}

func checkChoice(nodes []Node, voters int, table []Link) error {
	aside := SetAside(nodes, voters, table)
	serves := func(id ais.NodeID) bool { return !slices.Contains(aside, id) }
	votes := 0
	oneFault := false
	var next []Node
	for _, n := range slices.Backward(nodes) {
		disturbs := slices.ContainsFunc(table, func(l Link) bool { return l.From == n.ID && serves(l.To) || l.To == n.ID && serves(l.From) })
		n.Aside = !serves(n.ID)
		if n.Aside && (n.Needed || !disturbs) {
			return fmt.Errorf("node %d should serve", n.ID)
		}
		if n.Voter && !n.Aside {
			votes++
		}
		oneFault = oneFault || !slices.ContainsFunc(table, func(l Link) bool { return l.From != n.ID && l.To != n.ID })
		next = append(next, n)
	}
	if 2*votes <= voters {
		return errors.New("no majority serves")
	}
	if oneFault && len(aside) > 1 {
		return errors.New("one node has all broken links")
	}
	noVoteToSpare := 2*(votes-1) <= voters
	kept := func(id ais.NodeID) bool {
		return nodes[id-1].Needed || nodes[id-1].Voter && noVoteToSpare
	}
	for _, l := range table {
		if serves(l.From) && serves(l.To) && !kept(l.From) && !kept(l.To) {
			return fmt.Errorf("both ends of %v serve", l)
		}
	}
	if again := SetAside(next, voters, table); !slices.Equal(again, aside) {
		return fmt.Errorf("the next choice is %v", again)
	}
	return nil
}

func TestWhichEndIsSetAside(t *testing.T) {
	for _, c := range []struct {
		name          string
		table         []Link
		aside, needed ais.NodeID
		want          []ais.NodeID
	}{
		{name: "not the primary", table: []Link{cut(1, 2), cut(2, 1)}, want: []ais.NodeID{2}},
		{name: "a primary that takes no connection", table: []Link{cut(2, 1)}, want: []ais.NodeID{1}},
		{name: "a primary that reaches no node", table: []Link{cut(1, 2), cut(1, 3)}, want: []ais.NodeID{1}},
		{name: "the same end as before", table: []Link{cut(2, 3)}, aside: 2, want: []ais.NodeID{2}},
		{name: "a wrong choice is corrected", table: []Link{cut(1, 2), cut(1, 3)}, aside: 2, want: []ais.NodeID{1}},
		{name: "the end that is not needed", table: []Link{cut(2, 3)}, needed: 3, want: []ais.NodeID{2}},
		{name: "no healthy node for a needed one", table: []Link{cut(1, 3), cut(2, 3)}, needed: 3},
		{name: "none for a dead peer", table: []Link{cut(2, 9)}},
		{name: "none for a slow link", table: []Link{{From: 2, To: 3, State: Slow}}},
	} {
		nodes := cluster(3, 3)
		for i := range nodes {
			nodes[i].Aside = nodes[i].ID == c.aside
			nodes[i].Needed = nodes[i].ID == c.needed
		}
		if got := SetAside(nodes, 3, c.table); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

// Node 2 is a voter without data, and node 4 a target without a vote.
func TestAProxyYieldsToATargetUnlessItsVoteIsNeeded(t *testing.T) {
	nodes := cluster(4, 3)
	nodes[3].Target = true
	for voters, want := range map[int]ais.NodeID{3: 2, 5: 4} {
		for _, table := range [][]Link{{cut(2, 4)}, {cut(4, 2)}, {cut(2, 4), cut(4, 2)}} {
			if got := SetAside(nodes, voters, table); !slices.Equal(got, []ais.NodeID{want}) {
				t.Errorf("3 of %d voters run, with %v: got %v, want node %d", voters, table, got, want)
			}
		}
	}
}

// BenchmarkFullTable is the primary's worst case.
func BenchmarkFullTable(b *testing.B) {
	nodes := cluster(1000, 5)
	var table []Link
	for _, n := range nodes {
		for to := range ais.NodeID(RowMax) {
			table = append(table, cut(n.ID, 1000-to))
		}
	}
	for b.Loop() {
		SetAside(nodes, 5, table)
	}
}
