package detector

import (
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/links"
)

const (
	heardLimit = ais.Instant(3 * time.Second)  // a node that has not renewed for so long may be dead
	rowsArrive = ais.Instant(2 * links.Period) // every node reports its links within this time

	// A large table is read less often: the largest twice a second, for about 10 ms.
	pausePerLink = ais.Instant(30 * time.Microsecond)

	askAgain    = ais.Instant(5 * time.Second)  // after a question without an answer
	answerLasts = ais.Instant(30 * time.Second) // unless the map changes
)

const reasonAside = "cannot exchange data with other nodes, and its lease has expired"

// choice is what the table of links means for one node.
type choice struct {
	aside       bool        // it should not serve
	since       ais.Instant // when that last changed
	spared      bool        // the data can do without it, under this map
	neededUntil ais.Instant // until then it cannot
}

// firm reports whether the node has stayed chosen while all nodes have reported again.
func (c *choice) firm(now ais.Instant) bool { return c.aside && now-c.since >= rowsArrive }

// Question asks whether all data can be read and written without some nodes, under one map.
type Question struct {
	Map   ais.MapVersion
	Nodes []ais.NodeID
}

func (q Question) equal(other Question) bool {
	return q.Map == other.Map && slices.Equal(q.Nodes, other.Nodes)
}

// SetVoters names the primary and all voters.
func (j *Judge) SetVoters(primary ais.NodeID, voters []ais.NodeID) {
	j.primary = primary
	j.voters = voters
}

// Reported notes which of a node's links are broken or slow.
func (j *Judge) Reported(now ais.Instant, by ais.NodeID, row []links.Link) {
	if j.nodes[by] != nil {
		j.table.SetRow(now, by, row)
	}
}

// Relayed is Reported for a node that runs, but reaches the primary only through a voter.
func (j *Judge) Relayed(now ais.Instant, by ais.NodeID, row []links.Link) {
	if n := j.nodes[by]; n != nil {
		n.relayedUntil = now + heardLimit
		j.table.SetRow(now, by, row)
	}
}

// Links returns the table as of the last Step, without the links to nodes that are out and do not run.
func (j *Judge) Links(now ais.Instant) []links.Link {
	return slices.DeleteFunc(slices.Clone(j.links), func(l links.Link) bool {
		to := j.nodes[l.To]
		return to == nil || to.state == cmap.Out && !to.runs(now)
	})
}

// heard reports whether some process of the node renews.
func (n *node) heard(now ais.Instant) bool {
	return n.inTerm && !n.gaveBack && now-n.renewed < heardLimit
}

// runs reports whether the node renews, or could with another primary.
func (n *node) runs(now ais.Instant) bool { return n.heard(now) || now < n.relayedUntil }

func (n *node) planned() bool { return n.state == cmap.Maintenance || n.state == cmap.Decommission }

// readTable returns the links that running nodes report, followed by the failures of the primary's write probes.
func (j *Judge) readTable(now ais.Instant) []links.Link {
	all := slices.DeleteFunc(j.table.Links(now, j.followed), func(l links.Link) bool {
		from := j.nodes[l.From]
		return !from.runs(now) || from.planned() || j.nodes[l.To].planned()
	})
	for _, n := range j.ordered {
		if n.probe.mute && !n.planned() {
			all = append(all, links.Link{From: j.primary, To: n.id, Epoch: n.epoch, State: links.Unanswered})
		}
	}
	return all
}

// chooseAside decides which nodes should not serve.
func (j *Judge) chooseAside(now ais.Instant) {
	if now < j.chooseAt {
		return
	}
	j.links = j.readTable(now)
	j.chooseAt = now + ais.Instant(len(j.links))*pausePerLink
	aside := map[ais.NodeID]bool{}
	for _, l := range j.links {
		// There is no choice if one end does not renew, or if the primary's own disks hang.
		oneEnded := !j.nodes[l.To].heard(now) || l.From == l.To || l.From == 0
		if l.Broken() && oneEnded {
			aside[l.To] = true
		}
	}
	if slices.ContainsFunc(j.links, links.Link.Broken) {
		for _, id := range links.SetAside(j.candidates(now), len(j.voters), j.links) {
			aside[id] = true
		}
	}
	for _, n := range j.ordered {
		if n.choice.aside != aside[n.id] {
			n.choice.aside = aside[n.id]
			n.choice.since = now
		}
	}
}

func (j *Judge) candidates(now ais.Instant) (nodes []links.Node) {
	for _, n := range j.ordered {
		if !n.runs(now) {
			continue
		}
		nodes = append(nodes, links.Node{
			ID:      n.id,
			Primary: n.id == j.primary,
			Target:  n.target,
			Voter:   slices.Contains(j.voters, n.id),
			Aside:   n.state != cmap.Alive || n.choice.firm(now) || !n.heard(now),
			Needed:  now < n.choice.neededUntil && n.heard(now) && !n.probe.mute,
		})
	}
	return nodes
}

// losesLease reports whether a node is to get no further lease. One that is silent or mute has no reachable copies.
func (n *node) losesLease(now ais.Instant) bool {
	if !n.heard(now) {
		return n.choice.aside
	}
	return n.choice.firm(now) && (n.choice.spared || n.probe.mute)
}

// untested reports whether a node was away at the election, and the reports of its links may not have arrived yet.
func (j *Judge) untested(now ais.Instant, n *node) bool {
	return n.entered == j.elected && now-j.elected < rowsArrive
}

// Question returns what the primary should find out now, and tell Answer. It is repeated while running nodes are chosen,
// or wait for their return.
func (j *Judge) Question(now ais.Instant) (Question, bool) {
	q := Question{Map: j.followed.Version()}
	for _, n := range j.ordered {
		keptOut := n.choice.firm(now) || n.waits(now)
		if keptOut && n.runs(now) {
			q.Nodes = append(q.Nodes, n.id)
		} else {
			n.choice.spared = false
		}
	}
	if q.equal(j.asked) && now < j.askAt {
		return Question{}, false
	}
	j.asked = q
	j.askAt = now + askAgain
	return q, len(q.Nodes) > 0
}

// Answer notes whether the data can do without the nodes of the last question. If not, they serve despite their links.
func (j *Judge) Answer(now ais.Instant, q Question, spared bool) {
	if !q.equal(j.asked) || q.Map != j.followed.Version() {
		return
	}
	j.askAt = now + answerLasts
	for _, id := range q.Nodes {
		c := &j.nodes[id].choice
		c.spared = spared
		if !spared {
			c.neededUntil = now + answerLasts
		}
	}
}

// Successors returns the voters to which the primary should hand over, because it is chosen itself or cannot reach a
// needed node. They have fewer broken links, so the office cannot go round in a circle.
func (j *Judge) Successors(now ais.Instant) (ids []ais.NodeID) {
	self := j.nodes[j.primary]
	if self == nil || !self.choice.firm(now) && !j.cutFromNeeded(now) {
		return nil
	}
	running := slices.DeleteFunc(j.Links(now), func(l links.Link) bool { return !j.nodes[l.To].runs(now) })
	own := links.Peers(j.primary, running)
	for _, id := range j.voters {
		n := j.nodes[id]
		serves := n != nil && n.state == cmap.Alive && n.heard(now) && !n.choice.aside
		if serves && links.Peers(id, running) < own {
			ids = append(ids, id)
		}
	}
	return ids
}

// cutFromNeeded reports whether a needed node is chosen, and another primary might let it serve. Unanswered requests do
// not count, because disks that hang do so under any primary.
func (j *Judge) cutFromNeeded(now ais.Instant) bool {
	missed := func(id ais.NodeID) bool {
		n := j.nodes[id]
		return n != nil && n.choice.aside && now < n.choice.neededUntil
	}
	return slices.ContainsFunc(j.links, func(l links.Link) bool {
		cut := l.Broken() && l.State != links.Unanswered
		return cut && (l.From == j.primary && missed(l.To) || l.To == j.primary && missed(l.From))
	})
}
