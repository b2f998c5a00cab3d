package consensus

import (
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/links"
)

func TestAPrimaryWithBrokenLinksHandsOver(t *testing.T) {
	r := newRig(t)
	r.form(3)
	r.run(15 * time.Second)
	faulty := r.primary()
	var row []links.Link
	for _, n := range faulty.machine.Map().Nodes() {
		if n.ID != faulty.id {
			row = append(row, links.Link{To: n.ID, Epoch: n.Epoch, State: links.Stalled})
		}
	}
	for range 20 {
		r.step(faulty, LinkReport{Links: row})
		r.run(links.Period)
	}
	if r.primary() == faulty {
		t.Error("it is still primary")
	}
	for id := ais.NodeID(1); id <= 3; id++ {
		n, _ := r.primary().machine.Map().Node(id)
		if n.Still() != (id == faulty.id) {
			t.Errorf("node %d is %s, and node %d is faulty", id, n.State, faulty.id)
		}
	}
}

// cutFromPrimary cuts nodes off from the primary for half a minute, in which both ends report that.
func (r *rig) cutFromPrimary(ids ...ais.NodeID) {
	faulty := r.primary().id
	rows := map[ais.NodeID][]links.Link{}
	for _, id := range ids {
		for _, way := range [][2]ais.NodeID{{faulty, id}, {id, faulty}} {
			r.cut[way] = true
			rows[way[0]] = append(rows[way[0]], links.Link{To: way[1], Epoch: 1, State: links.Unreachable})
		}
	}
	r.run(5 * links.Period)
	for range 25 {
		for _, id := range r.order {
			r.step(r.nodes[id], LinkReport{Links: rows[id]})
		}
		r.run(links.Period)
	}
}

func TestNodesThatOnlyThePrimaryCannotReach(t *testing.T) {
	for _, c := range []struct {
		name      string
		cut, down []ais.NodeID
		needed    ais.NodeID
	}{
		{name: "one is set aside", cut: []ais.NodeID{5}, down: []ais.NodeID{5}},
		{name: "two outweigh the primary", cut: []ais.NodeID{4, 5}, down: []ais.NodeID{1}},
		{name: "a last copy outweighs the primary", cut: []ais.NodeID{5}, needed: 5, down: []ais.NodeID{1}},
	} {
		r := newRig(t)
		r.quietly = true
		r.form(5)
		r.run(15 * time.Second)
		r.needed = c.needed
		r.cutFromPrimary(c.cut...)
		for _, n := range r.primary().machine.Map().Nodes() {
			if n.Still() != slices.Contains(c.down, n.ID) {
				t.Errorf("%s: node %d is %s", c.name, n.ID, n.State)
			}
		}
	}
}
