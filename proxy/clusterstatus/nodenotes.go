package clusterstatus

import (
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/tolerance"
)

// addFormation reports a new cluster that lacks some of its listed nodes.
func (cs *Service) addFormation(c *api.Cluster, m *cmap.Map) {
	self, ok := m.Node(cs.config.Peers.Self())
	if !ok {
		return
	}
	missing := cs.config.Network.Unjoined()
	if missing == "" {
		return
	}
	c.State = api.StateDegraded
	c.Notes = slices.Insert(c.Notes, 0, fmt.Sprintf("nodes of the bootstrap list have not joined: %s. They have stopped, or cannot reach the cluster port %s. "+
		"Check their logs, the firewalls, and that this is the right address", missing, self.Addresses.Cluster))
}

const (
	skewNoted    = 10 * time.Second // as in the alert AisClockSkew
	skewDegrades = 15 * time.Minute // what the node signs for remotes is refused
)

// addClocks adds a note for each node whose clock is off.
func addClocks(c *api.Cluster, nodes []surveyed) {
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
		c.Notes = append(c.Notes, fmt.Sprintf("the clock of node %s is %s %s %s: check its time synchronization",
			n.ID, skewText(skew.Abs()), direction, reference))
		if skew.Abs() >= skewDegrades {
			c.State = api.StateDegraded
		}
	}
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

// addFailingRequests degrades a cluster in which requests keep failing. It has no effect on readiness.
func addFailingRequests(c *api.Cluster, nodes []surveyed) {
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
		return
	}
	c.State = api.StateDegraded
	note := fmt.Sprintf("requests keep failing: %d of %d in the last minute, most often because %s", failed, requests, commonest)
	c.Notes = slices.Insert(c.Notes, 0, note)
}

// addQuorum adds the tolerance of the voters, and a note if the cluster cannot do without one of its zones.
func addQuorum(c *api.Cluster, m *cmap.Map, s *survey) {
	var silent []ais.NodeID
	for _, n := range s.nodes {
		if n.err != nil {
			silent = append(silent, n.ID)
		}
	}
	q := tolerance.OfQuorum(m, s.voters, silent)
	c.Quorum = &api.Quorum{Voters: len(s.voters), Nodes: q.Nodes}
	if !q.Zoned {
		return
	}
	c.Quorum.Zones = &q.Zones
	if len(s.voters) == 1 || 2*q.Votes <= len(s.voters) { // a sole voter has a note of its own
		return
	}
	holder := fmt.Sprintf("zone %s has", q.Largest)
	if q.Largest == "" {
		holder = "the nodes without a zone have"
	}
	c.Notes = append(c.Notes, fmt.Sprintf("%s %d of the %d votes: losing that majority stops all service. "+
		"Votes move by themselves once other zones have enough working proxies", holder, q.Votes, len(s.voters)))
}
