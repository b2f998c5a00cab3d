package detector

import (
	"fmt"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func TestReplacedNodeGoesOutAtOnce(t *testing.T) {
	for name, c := range map[string]struct {
		change func(successor *cmap.Node)
		want   cmap.State
	}{
		"a new target at its address": {func(*cmap.Node) {}, cmap.Out},
		"a new target elsewhere":      {func(n *cmap.Node) { n.Addresses.Cluster += "0" }, cmap.Down},
		"a restarted target":          {func(n *cmap.Node) { n.Epoch = 2 }, cmap.Down},
		"a node without disks":        {func(n *cmap.Node) { n.Roles, n.Weight = ais.RoleProxy, 0 }, cmap.Down},
	} {
		t.Run(name, func(t *testing.T) {
			s := &story{t: t, cfg: Config{Lease: 6 * time.Second, OutAfter: 10 * time.Minute, Brake: 33}, m: cmap.New(1),
				epochs: map[ais.NodeID]ais.Epoch{}, silent: map[ais.NodeID]bool{}, mute: map[ais.NodeID]bool{}}
			join := func(id, host ais.NodeID, change func(*cmap.Node)) {
				n := cmap.Node{ID: id, Seat: ais.SeatID(id), Epoch: 1, Roles: ais.RoleTarget, Weight: 1}
				n.Addresses.Cluster = fmt.Sprintf("host%d:1", host)
				change(&n)
				m, err := s.m.Join(n)
				if err != nil {
					t.Fatal(err)
				}
				s.m = m
				s.epochs[id] = n.Epoch
			}
			expectAfterDeath := func(id ais.NodeID, span time.Duration, want cmap.State) {
				s.silent[id] = true
				s.mute[id] = true
				s.run(span)
				if n, _ := s.m.Node(id); n.State != want {
					t.Fatalf("node %d is %s, want %s\n%s", id, n.State, want, &s.out)
				}
			}
			for id := ais.NodeID(1); id <= 3; id++ {
				join(id, id, func(*cmap.Node) {})
			}
			s.elect()
			s.run(time.Minute)
			for id := ais.NodeID(2); id <= 3; id++ { // two failures would trip the brake
				join(10+id, id, c.change)
				expectAfterDeath(id, 30*time.Second, c.want)
			}
			if c.want == cmap.Out { // nor do the replaced nodes count when another one fails
				expectAfterDeath(12, 11*time.Minute, cmap.Out)
			}
		})
	}
}
