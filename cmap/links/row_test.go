package links

import (
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func mapOf(t *testing.T, size int) *cmap.Map {
	t.Helper()
	m := cmap.New(1)
	for i := range size {
		var err error
		m, err = m.Join(cmap.Node{ID: ais.NodeID(i + 1), Seat: ais.SeatID(i + 1), Epoch: 1, Roles: ais.RoleProxy})
		if err != nil {
			t.Fatal(err)
		}
	}
	return m
}

func TestProbesDoNotGrowWithTheCluster(t *testing.T) {
	const peers = 200
	m := mapOf(t, peers+1)
	row := NewRow(7)
	var probed []ais.NodeID
	for range turnEvery * peers {
		for _, id := range row.Tick(m) {
			row.Answered(id, Timing{})
			probed = append(probed, id)
		}
	}
	probes := len(probed)
	slices.Sort(probed)
	if reached := len(slices.Compact(probed)); reached != peers || probes > peers+sweepPeers {
		t.Errorf("%d probes have reached %d of %d peers", probes, reached, peers)
	}
	for range 2 * peers {
		if got := len(row.Tick(m)); got > RowMax {
			t.Fatalf("a node that is cut off sends %d probes in one period", got)
		}
	}
}

func TestAPrimaryThatStopsRenewingIsProbedOnce(t *testing.T) {
	const primary = 50
	m := mapOf(t, 100)
	row := NewRow(1)
	for period, grantor := range []ais.NodeID{primary, primary, 0, 0} {
		row.LeasedBy(m, grantor)
		probed := row.Tick(m)
		if slices.Contains(probed, primary) != (period == 2) {
			t.Errorf("period %d probes %v", period, probed)
		}
		row.Answered(primary, Timing{})
	}
}

// It may have restarted behind a firewall, and then cannot tell the primary.
func TestANodeThatIsDownIsProbedIfItRuns(t *testing.T) {
	m, err := mapOf(t, 3).SetStates([]cmap.StateChange{{ID: 2, State: cmap.Down}, {ID: 3, State: cmap.Down}})
	if err != nil {
		t.Fatal(err)
	}
	row := NewRow(1)
	row.ProbedBy(m, 2)
	if got := row.Tick(m); !slices.Equal(got, []ais.NodeID{2}) {
		t.Errorf("%v are probed, want node 2", got)
	}
}

func TestALinkIsBrokenUntilItsFirstAnswer(t *testing.T) {
	m := mapOf(t, 2)
	row := NewRow(1)
	for range brokenAfter {
		row.Tick(m)
		row.Failed(2, Unreachable)
	}
	if got := row.Links(); len(got) > 0 {
		t.Fatalf("too early: %v", got)
	}
	down, err := m.SetStates([]cmap.StateChange{{ID: 2, State: cmap.Down}})
	if err != nil {
		t.Fatal(err)
	}
	row.Tick(m)
	for range 100 {
		row.Overloaded()
		if probed := row.Tick(down); len(probed) != 1 || !slices.Equal(row.Links(), []Link{cut(1, 2)}) {
			t.Fatalf("%v are probed, and the row is %v", probed, row.Links())
		}
	}
	first := row.ProbedBy(m, 2)
	if second := row.ProbedBy(m, 2); !first || second {
		t.Errorf("probes back: %t, then %t; want once in a period", first, second)
	}
	row.Answered(2, Timing{})
	if got := row.Links(); len(got) > 0 {
		t.Errorf("after an answer: %v", got)
	}
}

func TestAnOverloadedNodeBlamesNoPeer(t *testing.T) {
	m := mapOf(t, 2)
	row := NewRow(1)
	for range 3 {
		row.Overloaded()
		for range brokenAfter {
			row.Tick(m)
		}
	}
	if got := row.Links(); len(got) > 0 {
		t.Errorf("the row is %v", got)
	}
}

func TestSlowLinks(t *testing.T) {
	const ms = time.Millisecond
	m := mapOf(t, 2)
	quick := Timing{ms / 10, ms / 2}
	for _, c := range []struct {
		name        string
		first, then Timing
		want        bool
	}{
		{"healthy", quick, quick, false},
		{"100 Mbit/s", quick, Timing{ms / 10, 5300 * time.Microsecond}, true},
		{"with a full queue", quick, Timing{50 * ms, 200 * ms}, true},
		{"far away", Timing{10 * ms, 40 * ms}, Timing{10 * ms, 40 * ms}, false},
		{"a busy CPU", quick, Timing{30 * ms, 35 * ms}, false},
		{"repaired", Timing{ms, 50 * ms}, quick, false},
	} {
		row := NewRow(1)
		for _, timing := range []Timing{c.first, c.then} {
			for range 2 * slowAfter {
				for _, id := range row.Tick(m) {
					row.Answered(id, timing)
				}
			}
		}
		if got := row.Links(); len(got) > 0 != c.want || slices.ContainsFunc(got, Link.Broken) {
			t.Errorf("%s: got %v, want slow %t", c.name, got, c.want)
		}
	}
}
