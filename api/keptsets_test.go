package api

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func TestStatusNamesTheNodeThatKeepsCodedSets(t *testing.T) {
	for name, c := range map[string]struct {
		shards   int64
		shortage string
		settled  bool
		want     int
	}{
		"the backfill waits": {1, "backfill", false, 1},
		"no coded sets":      {0, "backfill", false, 0},
		"enough room":        {1, "", false, 0},
		"settled":            {1, "backfill", true, 0},
	} {
		s := survey{nodes: []surveyed{
			{Node: &cmap.Node{ID: 1, Roles: ais.RoleTarget, State: cmap.Out}},
			{Node: &cmap.Node{ID: 2, Roles: ais.RoleTarget, State: cmap.Alive},
				report: &NodeReport{Shards: &Shards{Shards: c.shards}, Mountpaths: []Mountpath{{Shortage: c.shortage}}}},
		}}
		if got := s.keptSets(func(ais.NodeID) bool { return !c.settled }); len(got) != c.want {
			t.Errorf("%s: got %q, want %d notes", name, got, c.want)
		}
	}
}
