package gossip

import (
	"context"
	"fmt"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/ais/ais/test/testport"
)

// After a move, DNS may give a node its own old address at first.
func TestAdvertisedNameIsResolvedAgain(t *testing.T) {
	t.Parallel()
	r := &rig{t: t}
	a := r.start(1, nil)
	port := testport.Take(t, 1)
	var updated atomic.Bool
	b := r.start(2, func(c *Config) {
		c.Bind, c.Advertise = fmt.Sprintf("127.0.0.1:%d", port), fmt.Sprintf("b.test:%d", port)
		c.lookup = func(context.Context, string, string) ([]netip.Addr, error) {
			if updated.Load() {
				return []netip.Addr{netip.MustParseAddr("127.0.0.1")}, nil
			}
			return []netip.Addr{netip.MustParseAddr("127.0.0.2")}, nil
		}
	})
	updated.Store(true)
	eventually(t, 5*time.Minute, "both see each other, b at its new address", func() bool {
		m, _ := a.member(2)
		return m.Gossip == b.address() && sees(a, 2)() && sees(b, 1)()
	})
}

func TestOnlyTheRunningInstanceReportsFailures(t *testing.T) {
	g := &Gossip{hints: make(chan Hint, HintsMax)}
	g.mu.roster = newRoster(1)
	peer := Meta{Node: 2, Epoch: 1}
	g.mu.roster.alive(time.Now(), peer, "127.0.0.1:1")
	report := func(ctx context.Context) Liveness {
		e := events{ctx, g}
		e.accuse(peer.Node)
		e.NotifyLeave(&memberlist.Node{Name: peer.Node.String()})
		return g.Members()[0].Liveness
	}
	ended, end := context.WithCancel(t.Context())
	end()
	if got := report(ended); got != Alive {
		t.Errorf("after the report of an ended instance the peer is %s, want alive", got)
	}
	if got := report(t.Context()); got != Dead {
		t.Errorf("after the report of the running instance the peer is %s, want dead", got)
	}
}
