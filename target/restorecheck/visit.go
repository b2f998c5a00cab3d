package restorecheck

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
)

// progress says how far the check against a peer has got.
type progress int

const (
	unreachable progress = iota
	unfinished           // the peer answers, but stays in the backlog
	awaiting             // it stays there only until a takeover has copied its records
	finished
)

// visit is the outcome of one attempt to check against a peer.
type visit struct {
	peer          ais.NodeID
	progress      progress
	found         finding
	peerUnchecked bool // the peer has yet to check against this target
}

// visitAll checks against some peers at once, and combines their findings.
func (c *Checker) visitAll(ctx context.Context, peers []ais.NodeID) (visits []visit, found finding) {
	visits = flow.Map(len(peers), flow.Unlimited, func(i int) visit {
		v := c.visit(ctx, c.peer(peers[i]))
		if v.progress == finished {
			c.backlog.remove(v.peer) // now, because the peer may be waiting for it
		}
		return v
	})
	for _, v := range visits {
		found = found.and(v.found)
	}
	return visits, found
}

func (c *Checker) visit(ctx context.Context, p peer) visit {
	if _, member := c.disks.Map().Node(p.id); !member {
		return visit{peer: p.id, progress: finished}
	}
	theirs, err := p.status(ctx)
	if err != nil {
		return visit{peer: p.id, progress: unreachable}
	}
	v := visit{peer: p.id, peerUnchecked: theirs.Unchecked}
	since, unchecked := c.backlog.startFor(p.id)
	records, awaits := c.awaited.from(p.id)
	switch {
	case !unchecked:
		v.progress = finished
	case theirs.Opening:
		v.progress = unfinished
	case awaits:
		v.progress = c.askAgain(ctx, p, records)
	default:
		v.found, v.progress = c.compare(ctx, p, since, theirs.Ticks)
	}
	return v
}

// compare checks the positions of a start against a peer: its ticks, its confirmations, and its last records.
func (c *Checker) compare(ctx context.Context, p peer, since start, remembered []tick) (finding, progress) {
	found := checkTicks(since.Ticks, since.earlier(remembered))
	if !found.empty() && c.Checked() {
		// Only the next start records this. Until then the peer must keep its ticks, and must not backfill from here.
		return found, unfinished
	}
	confirmed := confirmedCheck{disks: c.disks, peer: p, start: since, log: c.Log}
	lost, err := confirmed.run(ctx)
	if lost {
		return finding{all: true}, unfinished
	}
	if err != nil {
		return found, c.postpone(p, err)
	}
	return found, c.compareLast(ctx, p, since)
}

func (c *Checker) compareLast(ctx context.Context, p peer, since start) progress {
	asked := c.disks.Map().Version()
	leased := c.Checked() && c.Lease() == nil
	last := &lastCheck{disks: c.disks, peer: p, before: c.servingSince, doubts: &c.doubts}
	last.late = leased || c.servingSince != notServing
	if err := last.run(ctx, since); err != nil {
		return c.postpone(p, err)
	}
	return c.await(p, awaited{questions: last.open, before: c.disks.Map().Version() + 1, asked: asked})
}

// askAgain repeats the last check for the slots in which records are awaited.
func (c *Checker) askAgain(ctx context.Context, p peer, a awaited) progress {
	a.asked = c.disks.Map().Version()
	last := &lastCheck{disks: c.disks, peer: p, before: a.before, doubts: &c.doubts}
	if err := last.ask(ctx, a.questions); err != nil {
		return c.postpone(p, err)
	}
	a.questions = last.open
	return c.await(p, a)
}

func (c *Checker) await(p peer, a awaited) progress {
	if len(a.questions) == 0 {
		return finished
	}
	c.awaited.set(p.id, a)
	return awaiting
}

func (c *Checker) postpone(p peer, err error) progress {
	c.Log.Debug("cannot check the disks against a peer yet", "peer", p.id, "err", err)
	return unfinished
}

// phase says for which peers a target waits before it serves.
type phase int

const (
	unleased  phase = iota // for all that may be starting too: without a lease it serves no client anyway
	patient                // for those that answer
	impatient              // for none
)

// phaseSince returns the phase of a target that got its first lease at a time, or none if that is zero.
func phaseSince(leased time.Time) phase {
	switch {
	case leased.IsZero():
		return unleased
	case time.Since(leased) < patience:
		return patient
	}
	return impatient
}

// mayServe reports whether a round of visits leaves no peer to wait for.
func mayServe(visits []visit, m *cmap.Map, now phase) bool {
	for _, v := range visits {
		if _, member := m.Node(v.peer); !member {
			continue
		}
		if v.progress == unfinished && now != impatient {
			return false
		}
		if v.progress == unreachable && now == unleased && alive(m, v.peer) {
			return false
		}
	}
	return true
}
