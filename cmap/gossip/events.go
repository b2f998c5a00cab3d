package gossip

import (
	"context"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/ais/ais"
)

// events applies what one memberlist instance finds out about members, until ctx ends. Its probes and suspicion timers
// outlive its port, and then report live members as dead. The next instance would never correct that.
type events struct {
	ctx    context.Context
	gossip *Gossip
}

func (e events) publish(event func(*roster, time.Time) (Hint, bool)) {
	e.gossip.publish(func(r *roster, now time.Time) (Hint, bool) {
		if e.ctx.Err() != nil {
			return Hint{}, false
		}
		return event(r, now)
	})
}

func (e events) NotifyJoin(n *memberlist.Node) { e.NotifyUpdate(n) }

func (e events) NotifyUpdate(n *memberlist.Node) {
	if m, err := memberMeta(n); err == nil {
		e.publish(func(r *roster, now time.Time) (Hint, bool) { return r.alive(now, m, n.Address()) })
	}
}

// NotifyLeave is called for a member that is considered dead, or has left.
func (e events) NotifyLeave(n *memberlist.Node) {
	if id, err := ais.ParseNodeID(n.Name); err == nil {
		e.publish(func(r *roster, now time.Time) (Hint, bool) { return r.lost(now, id) })
	}
}

func (e events) accuse(node ais.NodeID) {
	if e.ctx.Err() == nil {
		e.gossip.accuse(node)
	}
}
