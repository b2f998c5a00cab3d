package tolerance

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func withState(t *testing.T, m *cmap.Map, id ais.NodeID, states ...cmap.State) *cmap.Map {
	t.Helper()
	for _, state := range states {
		var err error
		if m, err = m.SetStates([]cmap.StateChange{{ID: id, State: state}}); err != nil {
			t.Fatal(err)
		}
	}
	return m
}

func TestPromiseIsWhatTheHardwareCanGive(t *testing.T) {
	for _, c := range []struct {
		name, policy, zones string
		disks               []int // of the targets that answer; any other is out
		failed              int   // further disks of the first
		want                Failures
	}{
		{"three nodes", "ec=4+2", "aaa", []int{2, 2, 2}, 0, Failures{1, 2, 0}},
		{"five nodes", "ec=4+2", "aaaaa", []int{2, 2, 2, 2, 2}, 0, Failures{1, 2, 0}},
		{"one of six is out", "ec=4+2", "aaaaaa", []int{2, 2, 2, 2, 2}, 0, Failures{2, 2, 0}},
		{"one of three is out", "ec=4+2", "aaa", []int{2, 2}, 0, Failures{1, 2, 0}},
		{"too few nodes to code", "ec=2+1", "ab", []int{2, 2}, 0, Failures{1, 1, 1}},
		{"a zone is out", "copies=3", "aabc", []int{1, 1, 1}, 0, Failures{2, 2, 2}},
		{"two nodes", "copies=3", "aa", []int{2, 2}, 0, Failures{1, 2, 0}},
		{"one has a single disk", "copies=3", "aa", []int{3, 1}, 0, Failures{1, 1, 0}},
		{"its second has failed", "copies=3", "aa", []int{1, 3}, 1, Failures{1, 2, 0}},
		{"one node", "copies=3", "a", []int{2}, 0, Failures{0, 1, 0}},
		{"one of its disks is out of service", "copies=3", "a", []int{1}, 1, Failures{0, 0, 0}},
	} {
		s := Survey{Map: zonedMap(t, c.zones)}
		for i, disks := range c.disks {
			r := &Report{Node: ais.NodeID(i + 1)}
			for d := range disks {
				r.Disks = append(r.Disks, Disk{Filesystem: d})
			}
			s.Reports = append(s.Reports, r)
		}
		for range c.failed {
			s.Reports[0].Disks = append(s.Reports[0].Disks, Disk{Offline: true})
		}
		if len(c.disks) < len(c.zones) {
			s.Map = withState(t, s.Map, ais.NodeID(len(c.zones)), cmap.Down, cmap.Out)
		}
		p, err := ais.ParsePolicy(c.policy)
		if err != nil {
			t.Fatal(err)
		}
		if got := new(Assessor).Assess(s)(1, p, p.Copies).Promised; got != c.want {
			t.Errorf("%s, %s: got %+v, want %+v", c.policy, c.name, got, c.want)
		}
	}
}

func TestPromiseForCodedSetsCountsFilesystems(t *testing.T) {
	one := []Disk{{}, {}}
	two := []Disk{{}, {Filesystem: 1}}
	failed := []Disk{{}, {Offline: true}}
	for name, c := range map[string]struct {
		disks [][]Disk
		want  int
	}{
		"a disk for each shard":      {[][]Disk{two, two, two}, 2},
		"one of them has failed":     {[][]Disk{two, two, failed}, 2},
		"it was detached":            {[][]Disk{two, two, {{}}}, 1},
		"one filesystem on each":     {[][]Disk{one, one, one}, 1},
		"a failed disk of a machine": {[][]Disk{{{}, {Filesystem: 1}, {Filesystem: 2}, {Filesystem: 3}, {Filesystem: 4}, {Offline: true}}}, 2},
	} {
		s := Survey{Map: zonedMap(t, "aaa"[:len(c.disks)])}
		for i, disks := range c.disks {
			sets := map[ais.BucketID][]ais.SetID{1: {ais.MakeSetID(1, 4, 2)}}
			s.Reports = append(s.Reports, &Report{Node: ais.NodeID(i + 1), Disks: disks, Sets: sets})
		}
		if got := new(Assessor).Assess(s)(1, ais.Policy{Copies: 3, Data: 4, Parity: 2}, 3).Promised.Disks; got != c.want {
			t.Errorf("%s: got %d disks, want %d", name, got, c.want)
		}
	}
}
