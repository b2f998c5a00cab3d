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
		{[][][]int{{{0}}, {{1}}, {{2}}, {{3}}, {{4}}, {{5}}}, Failures{2, 2, 0}},
		{[][][]int{{{0}, {1}}, {{2}, {3}}, {{4}, {5}}}, Failures{1, 2, 0}},
		{[][][]int{{{0, 1}, {2}}, {{3}, {4}, {5}}}, Failures{0, 1, 0}},
		{[][][]int{{{0}}, {{0}}, {{1}}, {{2}}, {{3}}}, Failures{0, 0, 0}},
		{[][][]int{{{0}}, {{1}}, {{2}}}, Failures{-1, -1, -1}},
	} {
		var reports []*Report
		for node, disks := range c.shards {
			r := &Report{Node: ais.NodeID(node + 1), Disks: make([]Disk, len(disks))}
			for disk, shards := range disks {
				for _, i := range shards {
					r.Disks[disk] = Disk{Filesystem: disk, Shards: append(r.Disks[disk].Shards, set.Volume(i))}
				}
			}
			reports = append(reports, r)
		}
		if got := Locate(reports).OfSets(cmap.New(1), []ais.SetID{set}); got.Failures != c.want || (got.Unreadable == 1) != (c.want.Disks < 0) {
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
		"during a backfill":             {[][]byte{{1}, {1, 0}, {0, 1}}, Failures{1, 1, 0}},
		"with a stand-in":               {[][]byte{{1}, {0, 1}}, Failures{0, 0, 0}},
		"on two disks of a node":        {[][]byte{{2}}, Failures{0, 1, 0}},
		"without the first replica set": {[][]byte{{0, 1}}, Failures{-1, -1, -1}},
	} {
		var held []holder
		for _, disks := range c.held {
			held = append(held, holder{disks: disks})
		}
		if got := ofSlot(history, held, false); got != c.want {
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
	s, specs := Survey{Map: m, Reports: []*Report{report}}, []Spec{{ID: 1, Policy: ais.Policy{Copies: 1}, Copies: 1}}
	now, got := new(Assessor).Impact(s, specs, Removal{}).Buckets[1], new(Assessor).Impact(s, specs, nodes(1))
	if now.Unreadable() || got.Unavailable[1].Slots != ais.Slots {
		t.Errorf("got %+v, want all slots readable now and stranded once the node is off", got)
	}
}

func zonedMap(t *testing.T, zones string) *cmap.Map {
	t.Helper()
	m := cmap.New(1)
	for i, zone := range zones {
		var err error
		if m, err = m.Join(cmap.Node{ID: ais.NodeID(i + 1), Seat: ais.SeatID(i + 1), Roles: ais.RoleTarget, Weight: 1, Epoch: 1, Zone: string(zone)}); err != nil {
			t.Fatal(err)
		}
	}
	return m
}

// placed returns the reports of nodes that have the shards of a set where the map says, each on a disk of its own.
func placed(m *cmap.Map, set ais.SetID) (reports []*Report) {
	for _, n := range m.Members() {
		reports = append(reports, &Report{Node: n.ID})
	}
	for i, id := range m.Holders(set) {
		reports[id-1].Disks = append(reports[id-1].Disks, Disk{Filesystem: i, Shards: []ais.VolumeID{set.Volume(i)}})
	}
	return reports
}

func TestPromisedZonesAreWhatThePlacementGives(t *testing.T) {
	for zones, want := range map[string]int{"aaaaaa": 0, "aaabbb": 0, "abc": 1, "aabbcc": 1, "aaaabc": 0, "aaabbbccc": 1, "aabcde": 1, "abcdef": 2} {
		m, least := zonedMap(t, zones), 2
		for n := range uint64(100) {
			set := ais.MakeSetID(n*0x9e3779b97f4a7c15, 4, 2)
			least = min(least, Locate(placed(m, set)).OfSets(m, []ais.SetID{set}).Zones)
		}
		if got := AchievableZones(ais.Policy{Copies: 3, Data: 4, Parity: 2}, Zones(m)); got != want || least != want {
			t.Errorf("zones %s: %d are promised and the weakest set survives %d, want %d", zones, got, least, want)
		}
	}
}

func TestCopiesInOneZoneCountOnce(t *testing.T) {
	history := []cmap.Group{{Version: 1, Nodes: []ais.NodeID{1, 2, 3}}}
	held := []holder{{"a", []byte{1}}, {"a", []byte{1}}, {"b", []byte{1}}, {"c", []byte{0}}}
	if got, want := ofSlot(history, held, false), (Failures{Nodes: 2, Disks: 2, Zones: 1}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestCrowdedSetIsImprovableOnlyWithASpareDisk(t *testing.T) {
	m, sets := zonedMap(t, "aaa"), []ais.SetID{ais.MakeSetID(1, 4, 2)}
	reports := placed(m, sets[0])
	want := func(when string, count int) {
		t.Helper()
		if got := Locate(reports).Improvable(m, reports, sets); got != count {
			t.Errorf("%s: %d sets could be placed better, want %d", when, got, count)
		}
	}
	want("as placed", 0)
	first := reports[0]
	first.Disks = []Disk{{Shards: append(first.Disks[0].Shards, first.Disks[1].Shards...)}}
	want("with a disk less", 0)
	reports[1].Disks = append(reports[1].Disks, Disk{Filesystem: 9})
	want("with a spare disk on a node that has its share", 0)
	first.Disks = append(first.Disks, Disk{Filesystem: 9})
	want("with the disk replaced", 1)
}
