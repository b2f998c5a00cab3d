package diskservice

import (
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestShareThatANodeKeeps(t *testing.T) {
	for name, c := range map[string]struct {
		disk                  load // each of two
		room, elsewhere, want float64
	}{
		"all fits":              {load{20, 10}, 50, 200, 1},
		"copies":                {load{50, 0}, 25, 100, 0.5},
		"shards stay":           {load{40, 15}, 25, 100, 0.25},
		"shards take all room":  {load{10, 45}, 25, 100, leastKept},
		"little room elsewhere": {load{80, 0}, 0, 40, 0.75},
		"a full cluster":        {load{90, 0}, 0, 0, 1},
	} {
		o := outlook{staying: c.disk, displaced: c.disk, room: c.room, elsewhere: c.elsewhere}
		if got := o.kept(); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
	if got := scaled(300, 300, 0.5); got != 100 {
		t.Errorf("from a half of the cluster to a quarter: got the capacity %d, want 100", got)
	}
}

func TestNoNodeWithdrawsFromAFullCluster(t *testing.T) {
	roomy := []api.Mountpath{{State: api.StateEnabled, Free: 50, Reserved: 10}, {State: api.StateLost}}
	full := []api.Mountpath{roomy[0], {State: api.StateEnabled, Free: 12, Reserved: 10}}
	if !mostHaveRoom([][]api.Mountpath{roomy, full}) {
		t.Error("one of two peers has room, and does not stand in")
	}
	if mostHaveRoom([][]api.Mountpath{roomy, full, full}) {
		t.Error("full peers are to stand in")
	}
}
