package restapi_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
)

func TestTheStatusSaysWhetherAnUpgradeCanBeUndone(t *testing.T) {
	s := start(t)
	restart := func(level uint32) {
		n, _ := s.state.View().Map().Node(nodeB)
		versions := n.Versions
		versions.Command = level
		s.fleet.propose(t, control.NodeStart{Starts: []cmap.Start{{ID: n.ID, Seat: n.Seat, Epoch: n.Epoch + 1, Addresses: n.Addresses, Versions: versions}}})
	}
	wantStatus := func(state, note string) {
		t.Helper()
		c, err := s.client(t, rootKey, rootSecret).Cluster(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		noted := slices.ContainsFunc(c.Notes, func(text string) bool { return strings.Contains(text, note) })
		if c.Upgrade.State != state || noted == (state == api.UpgradeFinalized) {
			t.Errorf("got %+v and the notes %q, want the state %q", c.Upgrade, c.Notes, state)
		}
	}
	wantFinalize := func(status int, text string) {
		t.Helper()
		if got, _, body := s.raw(t, "POST", "/v1/cluster/finalize", "", nil); got != status || !strings.Contains(body, text) {
			t.Errorf("finalize: got %d %s, want %d with %s", got, body, status, text)
		}
	}

	s.fleet.propose(t, control.ClusterLevel{Level: feature.Automatic})
	restart(feature.Automatic)
	wantStatus(api.UpgradeInProgress, "Not upgraded yet: "+nodeB.String())
	wantFinalize(412, nodeB.String())

	restart(control.Level)
	s.fleet.propose(t, control.SetUpgradeDate(time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)))
	wantStatus(api.UpgradeReversible, "can go back to release "+feature.PreviousRelease+" until 2030-01-08 12:00 UTC")
	if status, _, body := s.raw(t, "PATCH", "/v1/config", `{"upgrade.completed_at":null}`, nil); status != 400 {
		t.Errorf("clear the date as a setting: got %d %s, want 400", status, body)
	}

	wantFinalize(200, `"changed":true`)
	wantStatus(api.UpgradeFinalized, "go back")
	wantFinalize(200, `"changed":false`)
}
