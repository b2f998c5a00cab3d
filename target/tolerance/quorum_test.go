package tolerance

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func TestOfQuorum(t *testing.T) {
	three := []ais.SeatID{1, 2, 3}
	five := []ais.SeatID{1, 2, 3, 4, 5}
	for name, c := range map[string]struct {
		m      *cmap.Map
		voters []ais.SeatID
		silent []ais.NodeID
		want   Quorum
	}{
		"one zone":            {zonedMap(t, "aaa"), three, nil, Quorum{1, 0, false, "a", 3}},
		"three zones":         {zonedMap(t, "abca"), three, nil, Quorum{1, 1, true, "a", 1}},
		"a crowded zone":      {zonedMap(t, "abbc"), three, nil, Quorum{1, 0, true, "b", 2}},
		"all votes in one":    {zonedMap(t, "aaab"), three, nil, Quorum{1, 0, true, "a", 3}},
		"five in three zones": {zonedMap(t, "aabbc"), five, nil, Quorum{2, 1, true, "a", 2}},
		"five in five":        {zonedMap(t, "abcde"), five, nil, Quorum{2, 2, true, "a", 1}},
		"one is silent":       {zonedMap(t, "aabbc"), five, []ais.NodeID{5}, Quorum{1, 0, true, "a", 2}},
		"two are silent":      {zonedMap(t, "abc"), three, []ais.NodeID{1, 2}, Quorum{0, 0, true, "a", 1}},
		"one in maintenance":  {withState(t, zonedMap(t, "abc"), 2, cmap.Maintenance), three, nil, Quorum{0, 0, true, "a", 1}},
		"one has left":        {zonedMap(t, "ab"), three, nil, Quorum{0, 0, true, "a", 1}},
	} {
		if got := OfQuorum(c.m, c.voters, c.silent); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
