package detector

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func TestNoTimeoutLeavesFewerThanTwoTargets(t *testing.T) {
	for name, test := range map[string]struct {
		targets int
		falls   [][]ais.NodeID // an hour apart
		out     int
	}{
		"one of two":                {2, [][]ais.NodeID{{2}}, 0},
		"one of three":              {3, [][]ais.NodeID{{3}}, 1},
		"two of three, one by one":  {3, [][]ais.NodeID{{3}, {2}}, 1},
		"two of three, at one time": {3, [][]ais.NodeID{{3, 2}}, 0},
		"two of four, at one time":  {4, [][]ais.NodeID{{4, 3}}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			s := &story{t: t, cfg: Config{Lease: 6 * time.Second, OutAfter: 10 * time.Minute, Brake: 100}, m: cmap.New(1),
				epochs: map[ais.NodeID]ais.Epoch{}, silent: map[ais.NodeID]bool{}, mute: map[ais.NodeID]bool{}}
			for id := ais.NodeID(1); int(id) <= test.targets; id++ {
				m, err := s.m.Join(cmap.Node{ID: id, Seat: ais.SeatID(id), Epoch: 1, Roles: ais.RoleTarget, Weight: 1})
				if err != nil {
					t.Fatal(err)
				}
				s.m = m
				s.epochs[id] = 1
			}
			s.elect()
			s.run(time.Minute)
			for _, ids := range test.falls {
				set(s.silent, ids, true)
				set(s.mute, ids, true)
				s.run(time.Hour)
			}
			if out := test.targets - len(s.m.Members()); out != test.out {
				t.Fatalf("%d targets are out, want %d\n%s", out, test.out, &s.out)
			}
			held := slices.ContainsFunc(s.judge.Holds(), func(text string) bool { return strings.Contains(text, "fewer than two targets") })
			if want := test.out < len(slices.Concat(test.falls...)); held != want {
				t.Errorf("the reasons are %q", s.judge.Holds())
			}
		})
	}
}
