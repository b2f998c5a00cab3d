package clusterstatus

import (
	"errors"
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
)

func TestStatusHasTheQuorumsTolerance(t *testing.T) {
	const absent = -1
	for name, c := range map[string]struct {
		zones        string // of the nodes, of which the first three vote; "-" is none
		silent       bool   // the first
		nodes, spare int    // nodes and zones that may fail
		note         string
	}{
		"no zones":          {"---", false, 1, absent, ""},
		"spread":            {"abca", false, 1, 1, ""},
		"a voter is silent": {"abca", true, 0, 0, ""},
		"crowded":           {"aacb", false, 1, 0, "zone a has 2 of the 3 votes"},
		"partly zoned":      {"a--", false, 1, 0, "the nodes without a zone have 2 of the 3 votes"},
	} {
		m := cmap.New(1)
		for i, zone := range c.zones {
			n := cmap.Node{ID: ais.NodeID(i + 1), Seat: ais.SeatID(i + 1), Roles: ais.RoleProxy | ais.RoleTarget, Weight: 1, Epoch: 1}
			n.Zone = strings.Trim(string(zone), "-")
			var err error
			if m, err = m.Join(n); err != nil {
				t.Fatal(err)
			}
		}
		s := &survey{voters: []ais.SeatID{1, 2, 3}}
		if c.silent {
			s.nodes = []surveyed{{Node: &m.Nodes()[0], err: errors.New("no answer")}}
		}
		got := api.Cluster{Quorum: s.showQuorum(m), Notes: lines(s.zoneNotes(m))}
		spare := absent
		if got.Quorum.Zones != nil {
			spare = *got.Quorum.Zones
		}
		note, _, _ := strings.Cut(strings.Join(got.Notes, "\n"), ":")
		if got.Quorum.Nodes != c.nodes || spare != c.spare || note != c.note {
			t.Errorf("%s: got %d nodes, %d zones and the note %q, want %d, %d and %q", name, got.Quorum.Nodes, spare, note, c.nodes, c.spare, c.note)
		}
	}
}
