package detector

import (
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func TestANewNodeHasJoinedOnlyOnce(t *testing.T) {
	s := &story{t: t, cfg: config(), m: mapOf(t, 3),
		epochs: map[ais.NodeID]ais.Epoch{1: 1, 2: 1, 3: 1}, silent: map[ais.NodeID]bool{}, mute: map[ais.NodeID]bool{}}
	expect := func(span time.Duration, want string) {
		t.Helper()
		s.out.Reset()
		s.run(span)
		if !strings.Contains(s.out.String(), want) {
			t.Fatalf("got %q, want %q in it", &s.out, want)
		}
	}
	s.elect()
	s.run(time.Minute)

	joined, err := s.m.JoinOut(cmap.Node{ID: 4, Seat: 4, Epoch: 1, Weight: 1, Roles: ais.RoleTarget})
	if err != nil {
		t.Fatal(err)
	}
	s.m = joined
	s.epochs[4] = 1
	expect(10*time.Second, "node 4 → alive: has joined")

	s.silent[4] = true
	s.mute[4] = true
	expect(2*time.Minute, "node 4 → out")

	clear(s.silent)
	clear(s.mute)
	expect(10*time.Second, "node 4 → alive: was out")
}
