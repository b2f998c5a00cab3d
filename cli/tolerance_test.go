package cli

import (
	"slices"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestZoneToleranceIsShownOnlyWithZones(t *testing.T) {
	shown := table{rows: make([][]string, 2)}
	if addZoneTolerance(&shown, []*api.Tolerance{{Nodes: 1}, nil}); len(shown.headers) > 0 {
		t.Errorf("without zones: got the columns %q", shown.headers)
	}
	addZoneTolerance(&shown, []*api.Tolerance{{Zones: new(0), PromisedZones: new(1)}, nil})
	if got, want := slices.Concat(shown.headers, shown.rows[0], shown.rows[1]), []string{"ZONE TOLERANCE", "0/1", "-"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestQuorumNamesZonesOnlyIfThereAreSeveral(t *testing.T) {
	for want, q := range map[string]*api.Quorum{
		"tolerates the loss of 1 node":            {Voters: 3, Nodes: 1},
		"tolerates the loss of 2 nodes or 1 zone": {Voters: 5, Nodes: 2, Zones: new(1)},
	} {
		if got := describeQuorum(q); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
