package audit

import (
	"slices"
	"testing"

	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/target/replica"
)

func TestEntriesOfALowerCountAreListedBeforeTheyAreCalledWrong(t *testing.T) {
	f := newFleet(t)
	third := f.outside(5)
	third.Stated.States = append(third.Stated.States, replica.SlotState{Slot: 5, Copies: 2, Sum: [2]uint64{1, 1}, Count: 1})
	want := Leftover{Slot: 5, Copies: 2, Node: third.Node}

	v := Judge(&Question{Map: f.m, Copies: []uint8{2, 3}, Told: f.told})
	if len(v.Findings) != 0 || !slices.Equal(v.Leftovers, []Leftover{want}) {
		t.Fatalf("on the third of three replicas: got findings %+v and leftovers %+v", v.Findings, v.Leftovers)
	}
	v.JudgeLeftover(want, []format.Item{{Kind: format.ItemTombstone}, {Kind: format.ItemClosed}})
	if len(v.Findings) != 0 {
		t.Errorf("tombstones: got %+v", v.Findings)
	}
	v.JudgeLeftover(want, []format.Item{{Kind: format.ItemTombstone}, {Kind: format.ItemEntry}})
	if len(v.Findings) != 1 || v.Findings[0].Severity != Wrong || v.Findings[0].Rule != RulePlacement || v.Findings[0].Node != third.Node {
		t.Errorf("an object: got %+v", v.Findings)
	}

	if v := f.judge(); len(v.Findings) != 1 || v.Findings[0].Rule != RulePlacement || len(v.Leftovers) != 0 {
		t.Errorf("on a node that is no replica: got findings %+v and leftovers %+v", v.Findings, v.Leftovers)
	}
}
