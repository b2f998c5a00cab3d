package report

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/tolerance"
)

// growing returns a map that has settled with some targets, and which more have joined since.
func growing(t *testing.T, settled, members int) *cmap.Map {
	t.Helper()
	m := cmap.New(1)
	for i := 1; i <= members; i++ {
		var err error
		m, err = m.Join(cmap.Node{ID: ais.NodeID(i), Seat: ais.SeatID(i), Epoch: 1, Roles: ais.RoleTarget, Weight: 1})
		if err == nil && i == settled && m.Settled() != m.Version() {
			m, err = m.Settle(m.Version())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return m
}

func TestOnlyReducedRedundancyHoldsUpReadiness(t *testing.T) {
	two := ais.Policy{Copies: 2}
	three := ais.Policy{Copies: 3}
	coded := ais.Policy{Copies: 3, Data: 4, Parity: 2}
	moving := tolerance.Repair{Backfill: 100, Move: 10}
	for name, c := range map[string]struct {
		settled, members int
		policy           ais.Policy
		tolerates        int
		unreadable       int
		repair           tolerance.Repair
		silent           []ais.NodeID
		want             bool
	}{
		"data moves to new nodes":         {settled: 3, members: 5, policy: two, tolerates: 1, repair: moving, want: true},
		"a node is behind meanwhile":      {settled: 3, members: 5, policy: two, repair: moving},
		"one of three copies is behind":   {settled: 3, members: 5, policy: three, tolerates: 1, repair: moving},
		"a target does not answer":        {settled: 3, members: 5, policy: two, tolerates: 1, repair: moving, silent: []ais.NodeID{1}},
		"shards spread over more nodes":   {settled: 3, members: 6, policy: coded, tolerates: 1, repair: moving, want: true},
		"a shard is missing":              {settled: 3, members: 6, policy: coded, tolerates: 1, repair: tolerance.Repair{Rebuild: 1}},
		"no node may stop yet":            {settled: 2, members: 3, policy: coded, repair: moving},
		"a single copy moves":             {settled: 3, members: 5, policy: ais.Policy{Copies: 1}, repair: moving, want: true},
		"a single copy is unreadable":     {settled: 3, members: 5, policy: ais.Policy{Copies: 1}, unreadable: 1, repair: moving},
		"no repair is left to add a copy": {settled: 3, members: 3, policy: two, want: true},
	} {
		bucket := tolerance.Bucket{Now: tolerance.Failures{Nodes: c.tolerates}, Slots: c.unreadable}
		impact := tolerance.Impact{Assessed: true, Silent: c.silent, Repair: c.repair, Buckets: map[ais.BucketID]tolerance.Bucket{1: bucket}}
		got := restored(growing(t, c.settled, c.members), impact, map[ais.BucketID]ais.Policy{1: c.policy})
		if got != c.want {
			t.Errorf("%s: restored is %t, want %t", name, got, c.want)
		}
	}
	if restored(growing(t, 3, 3), tolerance.Impact{}, nil) {
		t.Error("a cluster that was not surveyed counts as restored")
	}
}
