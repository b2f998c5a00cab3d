package audit

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
)

func evenSlots(int, ais.Slot) int64 { return 1000 }

func sumMoves(moves []Move) (sum Move) {
	for _, m := range moves {
		sum.ObjectsIn, sum.BytesIn = sum.ObjectsIn+m.ObjectsIn, sum.BytesIn+m.BytesIn
		sum.ObjectsOut, sum.BytesOut = sum.ObjectsOut+m.ObjectsOut, sum.BytesOut+m.BytesOut
	}
	return sum
}

func TestWhatLeavesEqualsWhatArrives(t *testing.T) {
	f := newFleet(t)
	uneven := func(_ int, slot ais.Slot) int64 { return 7 * int64(slot) }
	var want int64
	for _, s := range f.at(nodeC).Stated.States {
		want += uneven(0, s.Slot)
	}
	next := must(f.m.SetStates([]cmap.StateChange{{ID: nodeC, State: cmap.Decommission}}))
	if sum := sumMoves(Moves(next, f.told, uneven)); sum.BytesIn != want || sum.BytesOut != want {
		t.Errorf("got %+v, want %d bytes in and out", sum, want)
	}
}

func TestNothingMovesForATargetInMaintenance(t *testing.T) {
	f := newFleet(t)
	next := must(f.m.SetStates([]cmap.StateChange{{ID: nodeC, State: cmap.Maintenance}}))
	if sum := sumMoves(Moves(next, f.told, evenSlots)); sum != (Move{}) {
		t.Errorf("got %+v, want nothing", sum)
	}
}

func TestCopiesOnOneTargetCountOnce(t *testing.T) {
	disk := Store{Live: 1000, Records: 10}
	alone := []Told{{Node: nodeA, Stores: []Store{disk, disk}, Stated: &replica.Stated{States: []replica.SlotState{{Slot: 1, Copies: 2, Count: 10}}}}}
	m := cmap.New(1)
	for _, id := range []ais.NodeID{nodeA, nodeB} {
		m = must(m.Join(cmap.Node{ID: id, Seat: ais.SeatID(id), Roles: ais.RoleTarget, Weight: 100}))
	}
	if sum := sumMoves(Moves(m, alone, evenSlots)); sum.ObjectsIn != 10 || sum.BytesIn != 1000 {
		t.Errorf("got %+v, want one copy: 10 objects and 1000 bytes", sum)
	}
}
