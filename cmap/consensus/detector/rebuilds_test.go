package detector

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func TestNodeStaysDownWhileItsRebuildAdvances(t *testing.T) {
	s := &story{t: t, cfg: Config{Lease: 6 * time.Second, OutAfter: 10 * time.Minute, Brake: 33}, m: cmap.New(1),
		epochs: map[ais.NodeID]ais.Epoch{}, silent: map[ais.NodeID]bool{}, mute: map[ais.NodeID]bool{}}
	for id := ais.NodeID(1); id <= 3; id++ {
		m, err := s.m.Join(cmap.Node{ID: id, Seat: ais.SeatID(id), Epoch: 1, Roles: ais.RoleTarget, Weight: 1})
		if err != nil {
			t.Fatal(err)
		}
		s.m = m
		s.epochs[id] = 1
	}
	expect := func(span time.Duration, want cmap.State) {
		t.Helper()
		s.run(span)
		if n, _ := s.m.Node(3); n.State != want {
			t.Fatalf("the node is %s, want %s\n%s", n.State, want, &s.out)
		}
	}
	s.elect()
	expect(time.Minute, cmap.Alive)
	s.silent[3] = true
	s.mute[3] = true
	for range 30 {
		expect(time.Minute, cmap.Down)
		s.judge.Rebuilds(s.now, 3)
	}
	expect(9*time.Minute, cmap.Down)
	expect(2*time.Minute, cmap.Out)
}
