package restore

import (
	"context"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/flow"
)

// A check leaves the last records of an in-sync peer to the takeovers. But the placement can change before those, even
// with the map that admits the target, which brings its new weight. A peer that this displaces must be asked again.

// deferral is a finished check that has relied on takeovers.
type deferral struct {
	peer  ais.NodeID
	start start
	under *cmap.Map      // the map of the check
	asked ais.MapVersion // the peer was asked about the slots that maps up to this one have taken from it
}

// displaced reports whether a map has taken the live peer out of a replica set, and left the target in it. That never
// holds for both, so two replicas that have crashed together do not doubt each other's records.
func (d *deferral) displaced(self ais.NodeID, m *cmap.Map, k slotKey) bool {
	before := d.under.Group(k.Slot, int(k.Copies))
	now := m.Group(k.Slot, int(k.Copies))
	shared := slices.Contains(before, self) && slices.Contains(before, d.peer)
	return shared && slices.Contains(now, self) && !slices.Contains(now, d.peer) && alive(m, d.peer)
}

// deferralList holds the deferrals until the history no longer has their maps.
type deferralList struct {
	mu  sync.Mutex
	all []*deferral
}

func (l *deferralList) add(d *deferral) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = append(l.all, d)
}

// current drops the deferrals that a map has ended, and returns the others.
func (l *deferralList) current(m *cmap.Map) []*deferral {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = slices.DeleteFunc(l.all, func(d *deferral) bool { return m.Cut() > d.under.Version() })
	return slices.Clone(l.all)
}

// askDisplaced repeats the last check for the slots that peers have lost since theirs. It reports whether a later call
// may have more to do.
func (c *Checker) askDisplaced(ctx context.Context) (more bool) {
	m := c.disks.Map()
	deferrals := c.deferrals.current(m)
	flow.All(flow.Unlimited, deferrals, func(_ int, d *deferral) {
		if m.Placed() <= d.asked {
			return
		}
		last := lastCheck{disks: c.disks, peer: c.peer(d.peer), start: d.start, servingSince: d.under.Version() + 1, leased: true, doubts: &c.doubts}
		stays := func(q question) bool { return !d.displaced(c.disks.Self, m, q.At.Key) }
		if err := last.ask(ctx, slices.DeleteFunc(last.questions(m), stays)); err != nil {
			c.Log.Debug("cannot check the disks against a displaced peer yet", "peer", d.peer, "err", err)
			return
		}
		d.asked = m.Version()
	})
	return len(deferrals) > 0
}
