package detector

import (
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/links"
)

// Config is what an operator may set, at any time.
type Config struct {
	Lease    time.Duration // life of a lease
	Grace    time.Duration // its last part, which is not granted: see lease.Grace
	OutAfter time.Duration // how long a node is down before it is put out
	Brake    int           // percent of the targets: if more than that go down together, nobody is put out
}

// Leases are what a judge needs of the leases that the primary has given: lease.Grantor has it.
type Leases interface {
	// Expiry is when a node's lease must have run out; 0 if it gave it back.
	Expiry(ais.NodeID) ais.Instant
	// MayReassign reports whether the leases of earlier primaries must have run out.
	MayReassign(now ais.Instant) bool
	// Withhold says which nodes are given no lease until it is called anew.
	Withhold([]ais.NodeID)
}

// Verdict is a state that the primary is to give a node, if the map still has it as that incarnation.
type Verdict struct {
	Node   ais.NodeID
	Epoch  ais.Epoch
	State  cmap.State // Down, Out or Alive
	Reason string     // for people
}

// Spans that are not configured.
const (
	ProbeLimit  = 2 * time.Second        // of silence to the primary's own probes confirms a failure report
	reportLife  = 3 * time.Second        // a node is probed for so long after a failure report
	probeEvery  = 500 * time.Millisecond // one node is probed so often
	probeFresh  = 2 * time.Second        // an answer to a probe so young delays a fall
	startGrace  = 30 * time.Second       // beside one lease, for half of the targets to renew with a new primary
	verdictLife = 2 * time.Second        // then a verdict that is not in the map is given again

	fallsSpan   = time.Hour // falls so close together make a node wait for its return
	fallsFree   = 2         // so many are free
	returnWait  = time.Minute
	returnLimit = time.Hour
)

const reasonAbsent = "its process has ended or cannot be reached"

const reasonReplaced = "replaced by a new node at its address"

// Judge judges nodes, for one term of a primary. All instants are on the primary's clock.
type Judge struct {
	cfg     Config
	elected ais.Instant
	stopped ais.Instant // until then nobody is judged, because the primary stood still
	settled bool        // half of the targets have renewed in this term, or enough time has gone
	nodes   map[ais.NodeID]*node
	holds   []string

	primary  ais.NodeID // 0 before SetVoters
	voters   []ais.NodeID
	table    *links.Table
	links    []links.Link // as of the last Step
	chooseAt ais.Instant  // the last choice holds until then
	asked    Question     // the last
	askAt    ais.Instant  // when it is repeated

	followed *cmap.Map // the newest that was seen
	ordered  []*node   // by id: no decision may depend on the order of a Go map
}

// node is what a judge knows of a node of the map. There is one for each, no others.
type node struct {
	id      ais.NodeID
	epoch   ais.Epoch  // as in the newest map that was seen
	state   cmap.State // likewise
	target  bool
	joined  bool        // it came into the map in this term, and is still in its first state
	address string      // of its cluster port
	entered ais.Instant // when the judge first saw it in this state
	since   ais.Instant // when it first saw it in this state as this incarnation
	fell    ais.Instant // when it first saw it down, the last time; counts in Down, and in Out if judged
	sawFall bool        // it went down in this term, at fell

	excusedUntil ais.Instant // it is not put out before, because it was rebuilding an index

	renewed      ais.Instant // when a process of renewedEpoch last asked for a lease
	renewedEpoch ais.Epoch
	inTerm       bool // it has renewed with this primary; else the two above mean nothing
	gaveBack     bool // the incarnation gaveEpoch has given its lease back
	gaveEpoch    ais.Epoch
	relayedUntil ais.Instant // until then it runs, by the word of a voter

	choice choice
	probe  probe
	absent bool // since its last renewal there was a sign that its process has ended

	shunned bool        // set aside: gets no lease
	verdict cmap.State  // that was given and is not in the map yet; equal to state: none
	given   ais.Instant // when
	reason  string

	judged bool          // put down, or out, by this judge for a fault
	early  bool          // put down as absent, which is not counted as a fall yet
	falls  []ais.Instant // for a fault, of the last hour, the last fallsFree+1
	back   ais.Instant   // when it last became alive
	wait   time.Duration // before its return, after too many falls
}

// probe is what the primary's own probes of a node say.
type probe struct {
	wanted   bool // before the next regular one
	asked    bool
	askedAt  ais.Instant // the last
	failing  bool        // the last failed
	since    ais.Instant // when the first of those that failed was asked
	failed   ais.Instant // when the last failed
	answered bool
	okAt     ais.Instant // when the last was answered

	reportedUntil ais.Instant // a failure report stands until then
	mute          bool        // probes confirm one, or did so when the node went down, and none was answered since
}

// silent reports whether probes have failed for long enough to confirm a failure report.
func (p *probe) silent() bool {
	return p.failing && p.failed-p.since >= ais.Instant(ProbeLimit)
}

// New is the judge of a primary elected at now. m is its newest map.
func New(now ais.Instant, cfg Config, m *cmap.Map) *Judge {
	j := &Judge{cfg: cfg, elected: now, nodes: map[ais.NodeID]*node{}, table: links.NewTable()}
	j.follow(now, m)
	return j
}

// Configure takes new settings. They count from the next Step on.
func (j *Judge) Configure(cfg Config) { j.cfg = cfg }

// follow takes over what a newer map says of the nodes.
func (j *Judge) follow(now ais.Instant, m *cmap.Map) {
	if m == j.followed {
		return
	}
	first := j.followed == nil
	newVersion := first || j.followed.Version() != m.Version()
	j.followed = m
	j.ordered = make([]*node, 0, len(m.Nodes()))
	for id := range j.nodes {
		if _, ok := m.Node(id); !ok {
			delete(j.nodes, id)
			j.table.Forget(id)
		}
	}
	nodes := m.Nodes()
	for i := range nodes {
		in := &nodes[i]
		n := j.nodes[in.ID]
		if n == nil {
			n = &node{id: in.ID, epoch: in.Epoch, state: in.State, verdict: in.State, entered: now, since: now, fell: now, back: now, joined: !first}
			j.nodes[in.ID] = n
		}
		j.ordered = append(j.ordered, n)
		n.target = in.IsTarget()
		n.address = in.Addresses.Cluster
		if newVersion {
			n.choice.spared = false
			n.choice.neededUntil = 0
		}
		if n.epoch != in.Epoch {
			j.table.Forget(n.id)
		}
		if n.state != in.State || n.epoch != in.Epoch {
			n.enter(now, in.State, in.Epoch)
		}
	}
}

// enter notes that the map has a node in another state, or as another incarnation: what was said of the
// old one is over.
func (n *node) enter(now ais.Instant, s cmap.State, e ais.Epoch) {
	if n.epoch != e || s == cmap.Alive {
		n.choice = choice{}
		n.probe, n.absent = probe{}, false
	}
	n.since = now
	if n.state != s {
		n.entered = now
		n.joined = false
		switch {
		case s == cmap.Down:
			n.fell = now
			n.sawFall = true
			n.judged = n.verdict == cmap.Down
			if n.early = n.reason == reasonAbsent; n.judged && !n.early && !n.hasGivenBack() {
				n.countFall(now)
			}
		case s == cmap.Out:
			n.judged = n.verdict == cmap.Out && n.reason != reasonReplaced
		case s == cmap.Alive:
			n.back, n.judged = now, false
			n.sawFall = false
		}
	}
	n.state, n.epoch, n.verdict, n.reason, n.shunned = s, e, s, "", false
}

// countFall finds how long the node has to wait for its return: nothing for the first falls of an hour,
// then a minute, and twice as long each time that it falls within an hour of its return.
func (n *node) countFall(now ais.Instant) {
	n.falls = append(n.falls, now)
	n.falls = slices.DeleteFunc(n.falls, func(at ais.Instant) bool { return now-at >= ais.Instant(fallsSpan) })
	n.falls = n.falls[max(0, len(n.falls)-fallsFree-1):]
	switch {
	case n.wait > 0 && now-n.back < ais.Instant(fallsSpan):
		n.wait = min(2*n.wait, returnLimit)
	case len(n.falls) > fallsFree:
		n.wait = returnWait
	default:
		n.wait = 0
	}
}

func (n *node) hasGivenBack() bool { return n.gaveBack && n.gaveEpoch >= n.epoch }

// waits reports whether a node has fallen too often to return now.
func (n *node) waits(now ais.Instant) bool {
	fallen := n.state == cmap.Down || n.state == cmap.Out
	return fallen && now < n.entered+ais.Instant(n.wait)
}

// delayed reports whether a node waits, and has no last copy.
func (n *node) delayed(now ais.Instant) bool { return n.waits(now) && now >= n.choice.neededUntil }
