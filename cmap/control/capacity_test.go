package control

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// A log from before capacities must replay to the same state, with the text of the refusal.
func TestCapacitiesWaitForTheirLevel(t *testing.T) {
	v := NewView()
	plain := NodeJoin{cmap.Node{ID: 1, Seat: 1, Roles: ais.RoleTarget, Weight: 1}}
	sized := plain
	sized.Node.Capacity = 900
	const refusal = "node.join is not available until every node is upgraded: it needs command level 7, the cluster is at level 6"
	v.level = levelCapacities - 1
	if err := CheckLevel(v, sized); !ais.IsKind(err, ais.Unavailable) || err.Error() != refusal {
		t.Errorf("got %v, want Unavailable: %s", err, refusal)
	}
	v.level = levelCapacities
	if err := CheckLevel(v, sized); err != nil {
		t.Errorf("at level %d: %v", v.level, err)
	}
	if err := CheckLevel(NewView(), plain); err != nil || versionOf(plain) != 1 || versionOf(sized) != 2 {
		t.Errorf("a join without a capacity: %v, version %d; with one: version %d", err, versionOf(plain), versionOf(sized))
	}
	if err := Check(NodeCapacity{ID: 1}); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("no capacity: got %v, want kind Invalid", err)
	}
}

func TestOnlyTheFirstNodeBringsItsCapacityBeforeTheLevel(t *testing.T) {
	join := func(id ais.NodeID, capacity uint32) NodeJoin {
		return NodeJoin{cmap.Node{ID: id, Seat: ais.SeatID(id), Roles: ais.RoleTarget, Weight: 1, Capacity: capacity, Versions: cmap.Versions{Command: Level}}}
	}
	first, second := NewView(), NewView()
	if _, err := join(1, 900).apply(first, 1); err != nil || first.Level() != levelCapacities || !first.Map().Exact() {
		t.Errorf("the first node: %v, level %d, exact: %t", err, first.Level(), first.Map().Exact())
	}
	if _, err := join(1, 0).apply(second, 1); err != nil {
		t.Fatal(err)
	}
	if _, err := join(2, 900).apply(second, 2); !ais.IsKind(err, ais.Unavailable) || second.Level() != 1 {
		t.Errorf("the second node: got %v and level %d, want kind Unavailable and level 1", err, second.Level())
	}
}

// An older node would apply the same command, and make the node alive.
func TestJoiningAsOutWaitsForItsLevel(t *testing.T) {
	for level, want := range map[uint32]cmap.State{levelJoinOut - 1: cmap.Alive, levelJoinOut: cmap.Out} {
		v := NewView()
		v.level = level
		_, err := NodeJoin{cmap.Node{ID: 1, Seat: 1, Roles: ais.RoleTarget, Weight: 1, State: cmap.Out, Versions: cmap.Versions{Command: Level}}}.apply(v, 1)
		if n, _ := v.Map().Node(1); err != nil || n.State != want {
			t.Errorf("level %d: got %+v, %v, want it %s", level, n, err, want)
		}
	}
}

// Two joins can be under way at once, if a node asks again while there is no primary. Once alive, a restarted node
// counts as having lost the writes of every map before its stores exist.
func TestRepeatedJoinLeavesANodeOut(t *testing.T) {
	for _, c := range []struct {
		level uint32
		seat  ais.SeatID
		want  cmap.State
	}{{levelRepeatedJoins - 1, 1, cmap.Alive}, {levelRepeatedJoins, 1, cmap.Out}, {levelRepeatedJoins, 2, cmap.Alive}} {
		v := NewView()
		v.level = c.level
		for _, seat := range []ais.SeatID{1, c.seat} {
			join := NodeJoin{cmap.Node{ID: 1, Seat: seat, Roles: ais.RoleTarget, Weight: 1, State: cmap.Out, Versions: cmap.Versions{Command: Level}}}
			if _, err := join.apply(v, 1); err != nil {
				t.Fatal(err)
			}
		}
		if n, _ := v.Map().Node(1); n.State != c.want {
			t.Errorf("level %d, seat %d: the node is %s, want %s", c.level, c.seat, n.State, c.want)
		}
	}
}
