package clusterstatus

import (
	"fmt"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target/tolerance"
)

// formationNotes reports a new cluster that lacks some of its listed nodes.
func (cs *Service) formationNotes(m *cmap.Map) []note {
	self, ok := m.Node(cs.config.Peers.Self())
	if !ok {
		return nil
	}
	missing := cs.config.Network.Unjoined()
	if missing == "" {
		return nil
	}
	return []note{codeNodesUnjoined.note(ofCluster, "nodes of the bootstrap list have not joined: %s", missing).
		and("They have stopped, or cannot reach the cluster port %s", self.Addresses.Cluster).
		step("Check their logs, the firewalls, and that this is the right address", "")}
}

// nodeNotes has what the nodes that answer say of themselves.
func (s *survey) nodeNotes(view *control.View) (notes []note) {
	programs := map[string]bool{}
	for _, n := range s.nodes {
		if n.State == cmap.Alive {
			programs[n.Versions.Program] = true
		}
		if n.report == nil {
			continue
		}
		if n.unready() && s.primary != nil {
			notes = append(notes, codeNodeUnready.note(ofNode(n.ID), "node %s does not serve objects yet: %s", n.ID, n.report.Unready).
				step("If the note stays, read the node's log", "ais show log "+n.ID.String()))
		}
		if newest := view.Map().Version(); n.report.Map < newest {
			notes = append(notes, codeNodeBehind.note(ofNode(n.ID), "node %s has map version %d; the newest is %d", n.ID, n.report.Map, newest).
				step("If the note stays, check the node's disk and its cluster port", ""))
		}
		notes = append(notes, backupNotes(n.report.Mountpaths)...)
	}
	if len(programs) > 1 {
		notes = append(notes, codeVersionsDiffer.note(ofCluster, "the nodes run %d different versions of ais: new features stay off until all are upgraded", len(programs)).
			step("Upgrade the remaining nodes, one at a time", ""))
	}
	return notes
}

const (
	skewNoted    = 10 * time.Second // as in the alert AisClockSkew
	skewDegrades = 15 * time.Minute // what the node signs for remotes is refused
)

// clockNotes has a note for each node whose clock is off.
func clockNotes(nodes []surveyed) (notes []note) {
	for _, n := range nodes {
		if n.report == nil || n.report.ClockSkew.Abs() < skewNoted {
			continue
		}
		skew := n.report.ClockSkew
		direction := "ahead of"
		if skew < 0 {
			direction = "behind"
		}
		reference := "the cluster time, which the node uses instead"
		if n.report.ClockTie {
			reference = "another node's, and no majority says which is right"
		}
		c := codeClockSkew
		if skew.Abs() >= skewDegrades {
			c = codeClockWrong
		}
		notes = append(notes, c.note(ofNode(n.ID), "the clock of node %s is %s %s %s", n.ID, skewText(skew.Abs()), direction, reference).
			step("On that node, check its time synchronization. It needs no restart", "timedatectl"))
	}
	return notes
}

func skewText(d time.Duration) string {
	const day = 24 * time.Hour
	if d >= 2*day {
		return fmt.Sprintf("%d days", d.Round(day)/day)
	}
	return d.Round(time.Second).String()
}

const (
	// failingOneIn is the least share of a node's requests that counts. A share of the cluster's would hide one node among many.
	failingOneIn = 100
	// failingIntervals must have had a failure, which is longer than a failover takes.
	failingIntervals = 3
)

// failingNotes reports requests that keep failing. It has no effect on readiness.
func failingNotes(nodes []surveyed) []note {
	var requests, failed int64
	var commonest string
	ages := map[int]bool{}
	causes := map[string]int64{}
	for _, n := range nodes {
		if n.report == nil || n.report.Faults == nil {
			continue
		}
		f := n.report.Faults
		requests += f.Requests
		failed += f.Failed
		if f.Failed*failingOneIn < f.Requests {
			continue
		}
		for _, age := range f.Ages {
			ages[age] = true
		}
		for _, cause := range f.Causes {
			causes[cause.Cause] += cause.Requests
			if causes[cause.Cause] > causes[commonest] {
				commonest = cause.Cause
			}
		}
	}
	ongoing := ages[0] || ages[1]
	if len(ages) < failingIntervals || !ongoing {
		return nil
	}
	return []note{codeRequestsFail.note(ofCluster, "requests keep failing: %d of %d in the last minute, most often because %s", failed, requests, commonest).
		step("Find the nodes and the errors", "ais top")}
}

func (s *survey) quorum(m *cmap.Map) tolerance.Quorum {
	var silent []ais.NodeID
	for _, n := range s.nodes {
		if n.err != nil {
			silent = append(silent, n.ID)
		}
	}
	return tolerance.OfQuorum(m, s.voters, silent)
}

// showQuorum returns the tolerance of the voters.
func (s *survey) showQuorum(m *cmap.Map) *api.Quorum {
	q := s.quorum(m)
	shown := &api.Quorum{Voters: len(s.voters), Nodes: q.Nodes}
	if q.Zoned {
		shown.Zones = &q.Zones
	}
	return shown
}

// zoneNotes warns if the cluster cannot do without one of its zones.
func (s *survey) zoneNotes(m *cmap.Map) []note {
	q := s.quorum(m)
	if !q.Zoned || len(s.voters) == 1 || 2*q.Votes <= len(s.voters) { // a sole voter has a note of its own
		return nil
	}
	holder := fmt.Sprintf("zone %s has", q.Largest)
	if q.Largest == "" {
		holder = "the nodes without a zone have"
	}
	return []note{codeZoneMajority.note(ofCluster, "%s %d of the %d votes: losing that majority stops all service", holder, q.Votes, len(s.voters)).
		step("Bring back or add proxies in other zones, and votes move there by themselves. It takes three zones", "")}
}
