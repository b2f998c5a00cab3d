package restapi_test

import (
	"strings"
	"testing"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target/tolerance"
)

func TestStatusWarnsOfDataThatWouldNotFit(t *testing.T) {
	for name, c := range map[string]struct {
		policy                  string
		full, secondDisk, warns bool
	}{
		"no room":                   {"copies=2", true, true, true},
		"room":                      {"copies=2", false, true, false},
		"no disk for a second copy": {"copies=2", true, false, false},
		"nothing to copy from":      {"copies=1", true, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := startSurveyed(t, c.policy, tolerance.Bucket{})
			s.fleet.full = c.full
			s.fleet.spare = c.secondDisk
			s.fleet.propose(t, control.MapSettle{Version: s.state.View().Map().Version()})
			got, err := s.client(t, rootKey, rootSecret).Cluster(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			note := "if node " + nodeA.String() + " fails, its data will not fit on the other nodes, which lack about 1GiB."
			if warns := strings.Contains(strings.Join(got.Notes, "\n"), note); warns != c.warns || got.State != "ok" {
				t.Errorf("got the state %s and the notes %q; want ok, and a warning: %t", got.State, got.Notes, c.warns)
			}
		})
	}
}
