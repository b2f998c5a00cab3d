package detector

import (
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Step finds what follows from all that was heard. m is the newest map, l the leases of this term. A
// verdict that does not show in the map is given again after a while; one of Down stands until the map
// shows it, because the primary may have proposed it: until then the node gets no lease.
func (j *Judge) Step(now ais.Instant, m *cmap.Map, l Leases) (verdicts []Verdict) {
	j.follow(now, m)
	j.holds = j.holds[:0]
	nodes := j.ordered
	j.chooseAside(now)
	held := j.held(now, nodes)
	if held != "" {
		j.hold("%s", held)
	} else if !l.MayReassign(now) {
		j.hold("no node is marked down yet: leases from an earlier primary may still be valid")
	}
	for _, n := range nodes {
		n.shunned = held == "" && n.state == cmap.Alive && n.losesLease(now)
		if now < n.choice.neededUntil && !n.choice.aside && len(j.links) > 0 {
			j.hold("node %s is not set aside for a broken link: some data needs it", n.id)
		}
	}
	var withheld []ais.NodeID
	for _, n := range nodes {
		if v, ok := j.judge(now, n, nodes, l, held == ""); ok {
			verdicts = append(verdicts, v)
		}
		if n.outcast() {
			withheld = append(withheld, n.id)
		}
	}
	l.Withhold(withheld)
	return verdicts
}

// Shunned reports whether a node gets no lease: it is set aside, or its fall is decided.
func (j *Judge) Shunned(id ais.NodeID) bool {
	n := j.nodes[id]
	return n != nil && n.outcast()
}

func (n *node) outcast() bool {
	return n.state == cmap.Alive && (n.shunned || n.verdict == cmap.Down)
}

// MayReturn reports whether a node may be alive again: not while it waits after falling too often. Ask it
// before a new process of a node that is down is recorded, since that makes it alive.
func (j *Judge) MayReturn(now ais.Instant, id ais.NodeID) bool {
	n := j.nodes[id]
	return n == nil || n.state != cmap.Down || !n.delayed(now)
}

// Aside reports whether a node is down or out, and stays so because of its links.
func (j *Judge) Aside(id ais.NodeID) bool {
	n := j.nodes[id]
	return n != nil && n.state != cmap.Alive && n.choice.aside
}

// Holds are the reasons for which something is not done, as of the last Step: a sentence each.
func (j *Judge) Holds() []string { return slices.Clone(j.holds) }

func (j *Judge) hold(format string, args ...any) {
	if s := fmt.Sprintf(format, args...); !slices.Contains(j.holds, s) {
		j.holds = append(j.holds, s)
	}
}

// held is why nobody is judged now; empty if all may be.
func (j *Judge) held(now ais.Instant, nodes []*node) string {
	if now < j.stopped {
		return "failure detection is paused: the primary itself stalled less than one lease period ago"
	}
	if j.settled {
		return ""
	}
	alive, renewed := 0, 0
	for _, n := range nodes {
		if n.target && n.state == cmap.Alive {
			alive++
			if n.inTerm {
				renewed++
			}
		}
	}
	longest := j.cfg.Lease + startGrace
	if 2*renewed >= alive || now-j.elected >= ais.Instant(longest) {
		j.settled = true
		return ""
	}
	return fmt.Sprintf("failure detection is paused until half of the %d alive targets have renewed with this primary, or for %s after its election: %d have renewed",
		alive, longest, renewed)
}

// judge is what follows for one node.
func (j *Judge) judge(now ais.Instant, n *node, nodes []*node, l Leases, may bool) (Verdict, bool) {
	state, reason := n.state, ""
	switch n.state {
	case cmap.Alive:
		switch {
		case n.verdict == cmap.Down:
			state, reason = cmap.Down, n.reason
		case n.hasGivenBack() && now >= l.Expiry(n.id):
			// The node's own word, and final: nothing need be waited for, whoever gave the lease.
			state, reason = cmap.Down, "released its lease"
		case j.ended(now, n) && now >= l.Expiry(n.id) && l.MayReassign(now):
			state, reason = cmap.Down, reasonAbsent
		case may && l.MayReassign(now):
			state, reason = j.judgeAlive(now, n, l)
		}
		if !may && !n.hasGivenBack() && reason != reasonAbsent {
			return Verdict{}, false
		}
	case cmap.Down:
		state, reason = j.judgeDown(now, n, nodes, may)
	case cmap.Out:
		if j.renews(now, n) && !n.delayed(now) && !n.choice.aside && !j.untested(now, n) {
			state, reason = cmap.Alive, "was out, and renews its lease again"
			if n.joined {
				reason = "has joined, and asks for its first lease"
			}
		}
	}
	if state == n.state {
		n.verdict = state
		return Verdict{}, false
	}
	if state == n.verdict && now-n.given < ais.Instant(verdictLife) {
		return Verdict{}, false
	}
	n.verdict, n.given, n.reason = state, now, reason
	return Verdict{Node: n.id, Epoch: n.epoch, State: state, Reason: reason}, true
}

// ended reports whether a node is absent and has had the time of one grant to renew. A stall of the primary does not
// delay that, because it closes no port.
func (j *Judge) ended(now ais.Instant, n *node) bool {
	return n.absent && j.settled && now-max(n.since, n.renewed) >= ais.Instant(j.cfg.Lease-j.cfg.Grace)
}

// judgeAlive finds whether a node is to be put down. Never while it may believe that it has a lease.
func (j *Judge) judgeAlive(now ais.Instant, n *node, l Leases) (cmap.State, string) {
	expiry, lease := l.Expiry(n.id), ais.Instant(j.cfg.Lease)
	// The grace period follows, except where the wait for an earlier primary's leases has included it.
	expiry = max(expiry, min(expiry+ais.Instant(j.cfg.Grace), max(n.renewed, j.elected)+lease))
	// Who has just come, come back, or started, has had no lease, and as much time as one gives to get it.
	silent := max(expiry, n.since+lease) + lease
	switch {
	case now < expiry:
		return cmap.Alive, ""
	case n.shunned:
		return cmap.Down, reasonAside
	case now < silent:
		return cmap.Alive, ""
	case n.probe.answered && !n.probe.failing && now-n.probe.okAt < ais.Instant(probeFresh) && now < silent+lease:
		j.hold("node %s will be marked down one lease period later: it does not renew its lease, but answers the primary", n.id)
		return cmap.Alive, ""
	}
	return cmap.Down, "not responding, and its lease expired"
}

// renews reports whether a node that gets no lease asks for one, and did so since it was put where it is.
func (j *Judge) renews(now ais.Instant, n *node) bool {
	return n.inTerm && n.renewedEpoch == n.epoch && !n.gaveBack && now-n.renewed < ais.Instant(j.cfg.Lease) && n.renewed > n.entered
}

// judgeDown finds whether a node that is down returns, or is put out.
func (j *Judge) judgeDown(now ais.Instant, n *node, nodes []*node, may bool) (cmap.State, string) {
	if n.early && now-n.fell >= ais.Instant(j.cfg.Lease+j.cfg.Grace) {
		n.early = false
		n.countFall(now) // by now its silence would have put it down; a quicker restart is free
	}
	if j.renews(now, n) {
		switch {
		case n.delayed(now):
			j.hold("node %s may return %s after it went down: it has failed too often within an hour", n.id, n.wait)
		case n.choice.aside:
			j.hold("node %s is set aside: it stays down until its links work again", n.id)
		case j.untested(now, n):
		default:
			return cmap.Alive, "renews its lease again"
		}
	}
	if may && !j.renews(now, n) && slices.ContainsFunc(nodes, n.replacedBy) {
		return cmap.Out, reasonReplaced // no brake: the new node has brought the room for its data
	}
	if !may || now-n.fell < ais.Instant(j.cfg.OutAfter) {
		return cmap.Down, ""
	}
	if now < n.excusedUntil {
		j.hold("node %s is not marked out while its index rebuild makes progress", n.id)
		return cmap.Down, ""
	}
	reason := fmt.Sprintf("down for %s", j.cfg.OutAfter)
	if !n.target {
		if n.inTerm && now-n.renewed < ais.Instant(j.cfg.OutAfter) {
			return cmap.Down, ""
		}
		return cmap.Out, reason
	}
	if why := j.whyNotOut(n, nodes); why != "" {
		j.hold("%s", why)
		return cmap.Down, ""
	}
	return cmap.Out, reason
}

// whyNotOut says why a target stays down however long it is away, or returns "".
func (j *Judge) whyNotOut(n *node, nodes []*node) string {
	if fell, targets := j.fellTogether(n, nodes); fell >= 2 && fell*100/targets > j.cfg.Brake {
		return fmt.Sprintf("no target is marked out: %d of %d went down within %s of one another, more than %d %%", fell, targets, j.cfg.OutAfter, j.cfg.Brake)
	}
	if remaining(nodes) < 2 {
		return fmt.Sprintf("node %s is not marked out, because fewer than two targets would remain", n.id)
	}
	return ""
}

// remaining counts the targets that could share the data of one that is down. On a single one, a map would settle that
// depends on one machine alone.
func remaining(nodes []*node) (targets int) {
	for _, t := range nodes {
		if t.target && (t.state == cmap.Alive || t.state == cmap.Maintenance) {
			targets++
		}
	}
	return targets
}

// replacedBy reports whether another node has started empty at this one's address. A node in a later incarnation
// does not count, because restarted nodes may have exchanged their addresses.
func (n *node) replacedBy(other *node) bool {
	isNew := other.state == cmap.Alive && other.epoch == 1
	return isNew && n.address != "" && other.address == n.address && other.target == n.target
}

// fellTogether counts the targets that went down within OutAfter of a node and have not come back, itself
// included, and the targets that there were.
func (j *Judge) fellTogether(n *node, nodes []*node) (fell, targets int) {
	for _, t := range nodes {
		if !t.target {
			continue
		}
		gone := t.state == cmap.Down || t.state == cmap.Out && t.judged
		apart := t.fell - n.fell
		together := gone && max(apart, -apart) < ais.Instant(j.cfg.OutAfter)
		if together {
			fell++
		}
		if together || t.state != cmap.Out && t.state != cmap.Decommission {
			targets++
		}
	}
	return fell, targets
}
