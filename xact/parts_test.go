package xact_test

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact"
)

func TestAJobHasATotalOnlyOnceAllItsPartsHave(t *testing.T) {
	m := cmap.New(1)
	for id := range ais.NodeID(2) {
		var err error
		if m, err = m.Join(cmap.Node{ID: id + 1, Seat: ais.SeatID(id + 1), Roles: ais.RoleTarget, Weight: 1, Epoch: 1}); err != nil {
			t.Fatal(err)
		}
	}
	working := xact.Report{ID: "x", Stage: xact.Working, Progress: control.Progress{BytesTotal: 100}}
	for name, c := range map[string]struct {
		second xact.Report
		want   int64
	}{
		"is silent":         {xact.Report{}, 0},
		"is measuring":      {xact.Report{ID: "x", Stage: xact.Working}, 0},
		"works":             {working, 200},
		"had nothing to do": {xact.Report{ID: "x", Stage: xact.Done}, 100},
	} {
		reports := []xact.Report{working, c.second}
		tally := xact.NewTally(m, &control.Xaction{ID: "x"}, func(id ais.NodeID) *xact.Beat { return &xact.Beat{Jobs: reports[id-1 : id]} })
		if got := tally.Progress.BytesTotal; got != c.want {
			t.Errorf("the second target %s: got the total %d, want %d", name, got, c.want)
		}
	}
}
