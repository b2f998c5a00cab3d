package links

import (
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

const (
	// Period is the time between two calls of Row.Tick.
	Period = time.Second
	// ProbeMax is how long a probe may take. A late answer still saves a node that is only busy.
	ProbeMax = 10 * Period
	// ProbeBytes is the size of a probe's large message: several jumbo frames, and enough to be timed.
	ProbeBytes = 64 << 10

	turnEvery = 3 // periods between two probes of peers that seem well

	// A link is broken after so many periods without an answer, with a new probe in each. One lost packet delays only
	// one of them.
	brokenAfter = 4
	// After sweepAfter of these periods, sweepPeers others are probed, because the fault may be this node's own.
	sweepAfter = 2
	sweepPeers = 4

	slowAfter      = 8                    // slow probes in a row
	slowTransfer   = 4 * time.Millisecond // ProbeBytes at 130 Mbit/s
	slowRoundTrips = 5                    // allowed on top: TCP's slow start needs three
)

// Row is what one node knows of its links. It decides which peers are probed: one in every third period, in turn, and
// up to RowMax in every period while they do not answer.
type Row struct {
	self    ais.NodeID
	ticks   int
	turn    ais.NodeID                   // the peer that was last probed in turn
	grantor ais.NodeID                   // of this node's lease in the last period; 0 if none
	watched []*peer                      // those that are in doubt, broken or slow, the oldest first
	fastest map[ais.NodeID]time.Duration // the shortest round trip to each peer
}

type peer struct {
	Link            // State is the cause of the last failure
	awaited    bool // it is probed in every period, until it answers
	unanswered int  // periods with a probe since its last answer
	slow       int  // slow probes in a row
	probed     int  // the tick of its last probe
	calledBack bool // in this period
}

func (p *peer) broken() bool { return p.unanswered > brokenAfter }

// Timing is how long the two messages of a probe took to be answered.
type Timing struct {
	Small, Large time.Duration
}

// NewRow returns the row of a node that has just started.
func NewRow(self ais.NodeID) *Row {
	return &Row{self: self, turn: self, fastest: map[ais.NodeID]time.Duration{}}
}

// Tick begins a period, and returns the peers to probe.
func (r *Row) Tick(m *cmap.Map) (probe []ais.NodeID) {
	r.ticks++
	r.prune(m)
	failing := slices.ContainsFunc(r.watched, func(p *peer) bool { return p.unanswered == sweepAfter })
	switch {
	case r.ticks == 1 || failing:
		r.takeTurns(m, sweepPeers)
	case r.ticks%turnEvery == 1:
		r.takeTurns(m, 1)
	default:
		r.retestSlow()
	}
	for _, p := range r.watched {
		p.calledBack = false
		if p.awaited {
			p.unanswered++
			p.probed = r.ticks
			probe = append(probe, p.To)
		}
	}
	return probe
}

// Overloaded notes that this node gets too little CPU time, so that the silence of its peers so far says nothing.
func (r *Row) Overloaded() {
	for _, p := range r.watched {
		if !p.broken() {
			p.unanswered = 0
		}
	}
}

// LeasedBy notes which primary renews this node's lease, or 0. One that has ceased to is probed, because a node without
// a lease sends no requests that would test the link.
func (r *Row) LeasedBy(m *cmap.Map, grantor ais.NodeID) {
	if grantor == 0 && alive(m, r.grantor) {
		r.Doubt(m, r.grantor)
	}
	r.grantor = grantor
}

// prune stops watching peers that are well, have restarted or have left.
func (r *Row) prune(m *cmap.Map) {
	r.watched = slices.DeleteFunc(r.watched, func(p *peer) bool {
		n, ok := m.Node(p.To)
		well := !p.awaited && p.slow == 0
		return well || !ok || n.Epoch != p.Epoch || !r.probes(n)
	})
	if len(r.fastest) > len(m.Nodes()) {
		maps.DeleteFunc(r.fastest, func(id ais.NodeID, _ time.Duration) bool {
			_, ok := m.Node(id)
			return !ok
		})
	}
}

func (r *Row) probes(n *cmap.Node) bool {
	return n.ID != r.self && !n.Planned()
}

// takeTurns selects the next alive peers in the order of the map. Each node begins after itself, which spreads the probes.
func (r *Row) takeTurns(m *cmap.Map, count int) {
	nodes := m.Nodes()
	next := sort.Search(len(nodes), func(i int) bool { return nodes[i].ID > r.turn })
	for i := 0; i < len(nodes) && count > 0; i++ {
		n := &nodes[(next+i)%len(nodes)]
		if n.State == cmap.Alive && r.probes(n) {
			r.turn = n.ID
			r.Doubt(m, n.ID)
			count--
		}
	}
}

// retestSlow selects the first peer that only seems slow so far, or else the slow one that has waited longest.
func (r *Row) retestSlow() {
	var next *peer
	for _, p := range r.watched {
		switch {
		case p.awaited:
		case p.slow < slowAfter:
			p.awaited = true
			return
		case next == nil || p.probed < next.probed:
			next = p
		}
	}
	if next != nil {
		next.awaited = true
	}
}

// Doubt has a peer probed from the next period on, until it answers.
func (r *Row) Doubt(m *cmap.Map, id ais.NodeID) {
	if p := r.find(id); p != nil {
		p.awaited = true
		return
	}
	n, ok := m.Node(id)
	if ok && r.probes(n) && r.makeRoom(m) {
		r.watched = append(r.watched, &peer{Link: Link{From: r.self, To: id, Epoch: n.Epoch, State: Stalled}, awaited: true})
	}
}

// makeRoom gives up a link that works, or else one to a node that does not serve.
func (r *Row) makeRoom(m *cmap.Map) bool {
	if len(r.watched) < RowMax {
		return true
	}
	i := slices.IndexFunc(r.watched, func(p *peer) bool { return !p.awaited })
	if i < 0 {
		i = slices.IndexFunc(r.watched, func(p *peer) bool { return !alive(m, p.To) })
	}
	if i < 0 {
		return false
	}
	r.watched = slices.Delete(r.watched, i, i+1)
	return true
}

func alive(m *cmap.Map, id ais.NodeID) bool {
	n, ok := m.Node(id)
	return ok && n.State == cmap.Alive
}

func (r *Row) find(id ais.NodeID) *peer {
	for _, p := range r.watched {
		if p.To == id {
			return p
		}
	}
	return nil
}

// ProbedBy notes a probe from a peer, and reports whether to probe that at once: it may have restarted, and cannot
// return while its link counts as broken. A peer that runs but is down has no turn, so its link is tested now.
func (r *Row) ProbedBy(m *cmap.Map, id ais.NodeID) bool {
	if alive(m, r.self) && !alive(m, id) {
		r.Doubt(m, id)
	}
	p := r.find(id)
	if p == nil || !p.broken() || p.calledBack {
		return false
	}
	p.calledBack = true
	return true
}

// Failed notes why a probe got no answer.
func (r *Row) Failed(id ais.NodeID, cause State) {
	if p := r.find(id); p != nil {
		p.State = cause
	}
}

// Answered notes the end of a probe that has found no fault. The timing is zero if nothing was measured.
func (r *Row) Answered(id ais.NodeID, t Timing) {
	p := r.find(id)
	if p == nil {
		return
	}
	p.awaited = false
	p.unanswered = 0
	p.State = Stalled
	if t == (Timing{}) {
		return
	}
	if fastest, ok := r.fastest[id]; !ok || t.Small < fastest {
		r.fastest[id] = t.Small
	}
	late := t.Large > slowTransfer+slowRoundTrips*r.fastest[id]
	bySize := t.Large > 2*t.Small // a busy CPU delays both messages alike
	if late && (bySize || p.slow >= slowAfter) {
		p.slow++
		p.BytesPerSecond = int64(ProbeBytes * time.Second / t.Large)
	} else {
		p.slow = 0
	}
}

// Links returns the links that are broken or slow.
func (r *Row) Links() (links []Link) {
	for _, p := range r.watched {
		l := p.Link
		switch {
		case p.broken():
			l.BytesPerSecond = 0
		case p.slow >= slowAfter:
			l.State = Slow
		default:
			continue
		}
		links = append(links, l)
	}
	return links
}
