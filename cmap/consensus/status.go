package consensus

import (
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/consensus/detector"
	"github.com/ais/ais/cmap/consensus/leadership"
	"github.com/ais/ais/cmap/links"
)

// Status is how a machine stands, for people and tests. The machine changes nothing of it afterwards.
type Status struct {
	Node        ais.NodeID
	Seat        ais.SeatID
	Generation  ais.Generation
	Newer       ais.Generation // a newer generation that others speak of; 0 if none does
	NewerFrom   ais.NodeID
	Term        ais.Term
	State       leadership.State // of the own term as primary
	Primary     ais.NodeID       // 0: none is known
	Map         ais.MapVersion
	Index       ais.ControlIndex
	Voters      []ais.NodeID
	VoterSeats  []ais.SeatID
	Voter       bool
	SoleVoter   bool        // this node alone is a quorum
	Left        bool        // the others know that this process ends, or there is nobody to tell
	LeaseUntil  ais.Instant // on the own clock; 0: no lease
	Refused     map[string]uint64
	Holds       []string   // of a primary: what the judge waits for, and why
	Sightings   []Sighting // of a primary: the nodes that it has heard or that are down, by id; up to a tick old, and shared by the statuses of that tick
	MayReassign bool       // of a primary: every lease of its predecessors has run out

	Links []links.Link // of a primary: those that are broken or slow; shared like Sightings
}

// Sighting is what a primary knows of a node. Instants are on the primary's clock.
type Sighting struct {
	Node       ais.NodeID
	At         ais.Instant // when its renewal came last; 0 if none has
	LeaseUntil ais.Instant // when its lease must have run out
	Why        string      // why it was judged as it was; "" if it was not
	detector.Outlook
}

// Status gives it.
func (m *Machine) Status() Status {
	s := Status{Node: m.cfg.Node, Seat: m.seat, Generation: m.generation(), Newer: m.newer, NewerFrom: m.newerFrom, Term: m.term,
		State: m.duties.State(), Primary: m.primaryNode(), Map: m.Used().Map().Version(), Index: m.Used().Index(),
		Voter: m.voter(), SoleVoter: m.soleVoter(), Left: m.left, LeaseUntil: m.holder.Deadline(), Refused: maps.Clone(m.refused)}
	for _, id := range m.countedVoters() {
		s.VoterSeats = append(s.VoterSeats, ais.SeatID(id))
	}
	s.Voters = m.voters()
	if o := m.office; m.presiding() {
		s.MayReassign = o.grantor.MayReassign(m.now)
		if o.overview.m != m.Map() {
			o.overview = m.newOverview()
		}
		if !o.overview.allWell || len(o.overview.links) > 0 {
			s.Holds = o.judge.Holds()
		}
		if r := o.rivalry(m.now); r != "" {
			s.Holds = append(s.Holds, r)
		}
		s.Sightings = o.overview.sightings
		s.Links = o.overview.links
	}
	return s
}

// overview is the part of a primary's status that covers all nodes. A status follows every message, so this part is
// made only once for each tick and map.
type overview struct {
	m         *cmap.Map
	allWell   bool
	sightings []Sighting
	links     []links.Link
}

func (m *Machine) newOverview() overview {
	o, nodes := m.office, m.Map().Nodes()
	v := overview{m: m.Map(), allWell: m.allWell(), sightings: make([]Sighting, 0, len(nodes))}
	v.links = o.judge.Links(m.now)
	for i := range nodes {
		n := &nodes[i]
		at, seen := o.seen[n.ID]
		if !seen && n.State != cmap.Down {
			continue
		}
		sighting := Sighting{Node: n.ID, At: at, LeaseUntil: o.grantor.Expiry(n.ID), Outlook: o.judge.Outlook(m.now, n.ID)}
		if n.State != cmap.Alive { // or the reason is of an earlier verdict
			sighting.Why = o.why[n.ID]
		}
		v.sightings = append(v.sightings, sighting)
	}
	return v
}

// countedVoters is the members whose votes can be relied on: while a change is half done, those of before.
func (m *Machine) countedVoters() []uint64 {
	if before := m.conf.GetVotersOutgoing(); len(before) > 0 {
		return before
	}
	return m.conf.GetVoters()
}

// voters is the nodes that vote, as far as it is known where they sit.
func (m *Machine) voters() (nodes []ais.NodeID) {
	for _, id := range m.countedVoters() {
		if node, ok := m.seats[ais.SeatID(id)]; ok {
			nodes = append(nodes, node)
		}
	}
	slices.Sort(nodes)
	return nodes
}

// lately is how long ago a node that is well was heard, at most.
const lately = ais.Instant(3 * time.Second)

// allWell reports whether every node is alive and was heard lately, or a new primary has not had the time to
// hear them: then nobody need know for whom the judge would wait.
func (m *Machine) allWell() bool {
	o := m.office
	for _, n := range m.Map().Nodes() {
		if n.State != cmap.Alive || m.now-max(o.seen[n.ID], o.elected) >= lately {
			return false
		}
	}
	return true
}
