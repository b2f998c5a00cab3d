package clusterstatus

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/plural"
)

// nodesNamed is how many nodes one note lists.
const nodesNamed = 5

// whyHeldOut is the reason of a node that runs, and may not return yet.
const whyHeldOut = "it runs, but has failed too often within an hour"

func (n *surveyed) label() string { return fmt.Sprintf("node %s (%s)", n.ID, n.Addresses.Public) }

// sighting returns what the primary knows of a node, or the zero value.
func (s *survey) sighting(id ais.NodeID) Sighting {
	if s.primary == nil {
		return Sighting{}
	}
	at := slices.IndexFunc(s.primary.Nodes, func(seen Sighting) bool { return seen.Node == id })
	if at < 0 {
		return Sighting{}
	}
	seen := s.primary.Nodes[at]
	if !seen.ReturnsAt.IsZero() {
		seen.Why = whyHeldOut
	}
	return seen
}

// absenceNotes has a note for the primary if it is missing, and one for each node that is out of service.
func (s *survey) absenceNotes(view *control.View) (notes []note) {
	var named []ais.NodeID
	if s.primary == nil {
		notes = append(notes, s.vacancyNote())
		named = notes[0].absent
	}
	for i := range s.nodes {
		n := &s.nodes[i]
		found, away := s.absenceNote(view, n)
		if !away || slices.Contains(named, n.ID) {
			continue
		}
		found.absent = []ais.NodeID{n.ID}
		restored := n.State == cmap.Out && n.Since <= view.Map().Settled() && effectOnBuckets(view, s.buckets) == ""
		if !n.IsTarget() || restored {
			found.causes = 0
		}
		notes = append(notes, found)
	}
	return notes
}

// vacancyNote tells an election, or a fault of this node's own port, from a lost majority.
func (s *survey) vacancyNote() note {
	answering := 0
	var absent []ais.NodeID
	var labels []string
	for i := range s.nodes {
		switch n := &s.nodes[i]; {
		case !slices.Contains(s.voters, n.Seat):
		case n.report != nil:
			answering++
		default:
			absent = append(absent, n.ID)
			labels = append(labels, n.label())
		}
	}
	needed := len(s.voters)/2 + 1 - answering
	if needed <= 0 || len(absent) == 0 {
		return codeNoPrimary.note(ofCluster, "no primary answers (%v): the cluster accepts no changes, and serves objects only while the leases last", s.lost).
			step("Wait a few seconds for the election. If the note stays, check the cluster ports of the nodes", "")
	}
	start := "Start " + someOf(labels, nodesNamed)
	if needed < len(absent) {
		start = fmt.Sprintf("Start at least %d of %s", needed, someOf(labels, nodesNamed))
	}
	n := codeNoQuorum.note(ofCluster, "the cluster serves nothing: this node reaches only %d of the %s, and no primary answers (%v)",
		answering, plural.Of(len(s.voters), "voter"), s.lost).
		step(start+", or repair the network", "").
		lastResort(`Only if they can never return, follow "A lost quorum" in the recovery guide`, "",
			"the changes of buckets, keys and settings that only they had")
	n.absent = absent
	return n
}

// absenceNote reports false for a node that is in service.
func (s *survey) absenceNote(view *control.View, n *surveyed) (_ note, away bool) {
	subject := ofNode(n.ID)
	silence := ""
	if n.err != nil {
		silence = fmt.Sprintf(" and does not answer: %v", n.err)
	}
	switch {
	case n.State == cmap.Down, n.State == cmap.Out:
		return s.downNote(view, n), true
	case n.State == cmap.Maintenance:
		end := "End the maintenance when the work is done"
		if n.err != nil {
			end = "When the work is done, start the node and end the maintenance"
		}
		return codeNodeMaintenance.note(subject, "%s is in maintenance%s", n.label(), silence).
			step(end, "ais cluster maintenance stop "+n.ID.String()), true
	case n.State == cmap.Decommission:
		return codeNodeLeaving.note(subject, "%s is being decommissioned%s", n.label(), silence).
			step("Wait until its data is on the other nodes", "ais wait rebalance"), true
	case n.err != nil:
		return codeNodeSilent.note(subject, "node %s is alive%s", n.ID, silence).
			step(fmt.Sprintf("If the note stays, start the node at %s, or check its network", n.Addresses.Public), ""), true
	}
	return note{}, false
}

// downNote describes a node that is down or out.
func (s *survey) downNote(view *control.View, n *surveyed) note {
	seen := s.sighting(n.ID)
	id := n.ID.String()
	subject := ofNode(n.ID)
	text := strings.TrimSuffix(fmt.Sprintf("%s is %s: %s", n.label(), n.State, seen.Why), ": ")
	var found note
	switch {
	case !seen.ReturnsAt.IsZero():
		found = codeNodeHeldOut.note(subject, "%s", text).and("It returns by itself at %s", moment(seen.ReturnsAt)).
			step("Leave it running, and find the cause of the failures in the log on its host", "")
	case seen.Aside:
		found = codeNodeSetAside.note(subject, "%s", text).and("It is set aside, and returns by itself once its links work").
			step("Repair the link. The node needs no restart", "")
	case n.State == cmap.Out:
		return codeNodeOut.note(subject, "%s", text).
			step("Start the node, and it returns by itself", "").
			step("If it is gone for good, remove it once its data is restored", "ais wait rebalance && ais cluster forget "+id)
	case strings.Contains(seen.Why, "its release is too old"):
		found = codeNodeDown.note(subject, "%s", text).step("Install the current release on its host, and start it", "")
	default:
		found = codeNodeDown.note(subject, "%s", text).step("Start the node, and it returns by itself", "")
	}
	if !seen.DownSince.IsZero() {
		found = found.and("It went down at %s", moment(seen.DownSince))
	}
	repairs := n.IsTarget() && view.Config().Get(control.RebalanceEnabled).Bool()
	if repairs && !seen.OutAt.IsZero() {
		found = found.and("Unless it returns, the repair of its data starts at %s", moment(seen.OutAt))
	}
	switch {
	case found.code != codeNodeDown || s.primary == nil:
	case !n.IsTarget():
		found = found.step("If it is gone for good, remove it", "ais cluster decommission "+id)
	case s.aliveTargets() >= 2 && !needsForce(view, n.Node, s.buckets):
		found = found.step("If it is gone for good, start the repair now", "ais cluster decommission "+id)
	default:
		found = found.step("If it is gone for good, add a node in its place", "")
		if s.aliveTargets() > 0 {
			found = found.step("If you have none, remove it anyway. Some buckets then survive fewer failures", "ais cluster decommission "+id+" --force")
		}
	}
	return found
}

func (s *survey) aliveTargets() (count int) {
	for _, n := range s.nodes {
		if n.IsTarget() && n.State == cmap.Alive {
			count++
		}
	}
	return count
}

// holdNotes has the reasons for which the primary waits. They travel as sentences, also from older releases.
func (s *survey) holdNotes() (notes []note) {
	if s.primary == nil {
		return nil
	}
	for _, text := range s.primary.Notes {
		subject := ofCluster
		var about []ais.NodeID
		if at := slices.IndexFunc(s.nodes, func(n surveyed) bool { return strings.HasPrefix(text, ofNode(n.ID)+" ") }); at >= 0 {
			id := s.nodes[at].ID
			if seen := s.sighting(id); seen.Aside || !seen.ReturnsAt.IsZero() {
				continue // the node's own note says more
			}
			subject = ofNode(id)
			about = []ais.NodeID{id}
		}
		var n note
		switch {
		case strings.Contains(text, "force-new was run on both"):
			notes = append(notes, codeTwoPrimaries.note(subject, "%s", text))
			continue
		case strings.Contains(text, "no target is marked out"):
			n = codeRepairHeld.note(subject, "%s", text).step("Check the network, and bring the nodes back", "")
		case strings.Contains(text, "marked down one lease period later"):
			n = codeNodeHangs.note(subject, "%s", text).step("Check its log and its disks", "")
		default:
			n = codePrimaryWaits.note(subject, "%s", text)
		}
		n.partOf = about
		notes = append(notes, n)
	}
	return notes
}
