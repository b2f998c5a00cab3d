package tolerance

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func TestAchievable(t *testing.T) {
	for policy, byTargets := range map[string][]int{
		"copies=1": {0, 0, 0}, "copies=3": {0, 0, 1, 2, 2}, "ec=2+1": {0, 0, 0, 1, 1},
		"ec=4+2": {0, 0, 0, 1, 1, 1, 2, 2}, "ec=4+2,copies=2": {0, 0, 0, 1, 1, 1, 1},
	} {
		p, err := ais.ParsePolicy(policy)
		for targets, want := range byTargets {
			if got := Achievable(p, targets); err != nil || got != want {
				t.Errorf("%s on %d targets: got %d, %v, want %d", policy, targets, got, err, want)
			}
		}
	}
}

func TestSetsCountTheFullestHoldersFirst(t *testing.T) {
	set := ais.MakeSetID(1, 4, 2)
	for _, c := range []struct {
		shards [][][]int // by node and disk
		want   Failures
	}{
		{[][][]int{{{0}}, {{1}}, {{2}}, {{3}}, {{4}}, {{5}}}, Failures{2, 2}},
		{[][][]int{{{0}, {1}}, {{2}, {3}}, {{4}, {5}}}, Failures{1, 2}},
		{[][][]int{{{0, 1}, {2}}, {{3}, {4}, {5}}}, Failures{0, 1}},
		{[][][]int{{{0}}, {{0}}, {{1}}, {{2}}, {{3}}}, Failures{0, 0}},
		{[][][]int{{{0}}, {{1}}, {{2}}}, Failures{-1, -1}},
	} {
		var reports []*Report
		for node, disks := range c.shards {
			r := &Report{Node: ais.NodeID(node + 1), Shards: make([][]ais.VolumeID, len(disks))}
			for disk, shards := range disks {
				for _, i := range shards {
					r.Shards[disk] = append(r.Shards[disk], set.Volume(i))
				}
			}
			reports = append(reports, r)
		}
		if got := Locate(reports).OfSets([]ais.SetID{set}); got.Failures != c.want || (got.Unreadable == 1) != (c.want.Disks < 0) {
			t.Errorf("%v: got %+v, want %+v", c.shards, got, c.want)
		}
	}
}

func TestSlotNeedsEveryReplicaSetOfItsHistory(t *testing.T) {
	history := []cmap.Group{{Version: 1, Nodes: []ais.NodeID{1, 2}}, {Version: 2, Nodes: []ais.NodeID{3, 1}}}
	for name, c := range map[string]struct {
		held [][]byte
		want Failures
	}{
		"during a backfill":             {[][]byte{{1}, {1, 0}, {0, 1}}, Failures{1, 1}},
		"with a stand-in":               {[][]byte{{1}, {0, 1}}, Failures{0, 0}},
		"on two disks of a node":        {[][]byte{{2}}, Failures{0, 1}},
		"without the first replica set": {[][]byte{{0, 1}}, Failures{-1, -1}},
	} {
		if got := ofSlot(history, c.held, false); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestNodeInMaintenanceCanStrandSlots(t *testing.T) {
	m, err := cmap.New(1).Join(cmap.Node{ID: 1, Roles: ais.RoleTarget, Weight: 1, Epoch: 1, Seat: 1})
	if err == nil {
		m, err = m.SetStates([]cmap.StateChange{{ID: 1, State: cmap.Maintenance}})
	}
	if err != nil {
		t.Fatal(err)
	}
	var all ais.SlotSet
	for slot := range ais.Slots {
		all.Add(ais.Slot(slot))
	}
	report := &Report{Node: 1, Map: m.Version(), Cut: m.Cut(), Replicas: []Replicas{{Copies: 1, Disks: []byte{1}, Slots: all.AppendTo(nil)}}}
	got := new(Assessor).Assess(Survey{Map: m, Reports: []*Report{report}})(1, ais.Policy{Copies: 1}, 1)
	if got.Unreadable() || got.Stranded != ais.Slots {
		t.Errorf("got %+v, want all slots readable now and stranded once the node is off", got)
	}
}
