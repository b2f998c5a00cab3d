package claims

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
)

// The files key*_test.go are a second enumeration. It has one key and one disk for each node, but splits writes,
// takeovers and backfills into their steps. Maps, claims and witnesses are the real ones, as in the first.

// keyNode is one target.
type keyNode struct {
	claim     *Claim
	store     keyStore
	watermark uint8
	settled   uint8    // the settled map that its disk has applied
	hidden    keyStore // only for partsStayUntilCommitted
	earlier   keyStore // the store before its last change, if the family loses writes

	// A crash loses the rest.
	running   bool
	cutOff    bool  // it is not running, but will return without a restart
	ready     bool  // it is the home, and has taken the slot over
	looked    bool  // its store has the result of a get-from-neighbor
	since     uint8 // the clock at the takeover
	started   uint8 // the map version of its start, while some peer is unchecked
	unchecked uint8 // a bit for each peer with which it has not compared its last writes
	pass      keyPass
}

// pendingWrite has its stamps, but its home does not list it yet.
type pendingWrite struct {
	rows      [2]row // a completion has two
	home      uint8
	confirmed uint8 // a bit for each other replica
}

func (w *pendingWrite) records() []row {
	if w.rows[1].kind == noRow {
		return w.rows[:1]
	}
	return w.rows[:]
}

// keyWorld is a state of the enumeration.
type keyWorld struct {
	nodes     [sizeMax]keyNode
	cluster   *cluster
	outcomes  *outcomes
	pending   pendingWrite
	clock     uint8 // the last stamp. A new home's stamps exceed all earlier ones, so one clock serves all nodes
	requests  uint8 // begun so far
	faults    uint8
	restarted uint8 // the map version of the last restart, only for holdersOfferRows
	hopeless  bool  // a fault has followed damage, so the key may need an operator
	away      row   // on a disk that is out of service, only for tornWrites
	deleted   bool  // a delete was acknowledged since that disk left
}

// The stamps with which a trace begins.
const (
	objectStamp = iota + 1
	uploadStamp
	partStamp
)

// play changes a keyWorld as the targets do, one durable effect at a time.
type play struct {
	keyWorld
	*keySearch
	interrupted []keyWorld // after each effect of the present step, had the step failed there
}

func (p *play) begin() {
	r := &run{tables: p.tables}
	r.begin(shape{nodes: p.nodeCount, disks: 1, copies: p.copies})
	p.cluster = r.cluster
	p.clock = partStamp
	p.outcomes = p.checker.of([]outcome{{object: firstValue, part: firstValue}})
	for n := range p.nodeCount {
		d := r.nodes[n].disks[0]
		p.nodes[n] = keyNode{claim: d.claim, settled: d.settled, running: true}
	}
	for _, n := range p.members() {
		x := &p.nodes[n]
		x.store.adopt(row{kind: entryRow, stamp: objectStamp, value: firstValue})
		x.store.adopt(row{kind: uploadRow, stamp: uploadStamp})
		x.store.adopt(row{kind: partRow, stamp: partStamp, value: firstValue})
		x.watermark = partStamp
	}
	p.open(p.home())
}

func (p *play) fail(format string, args ...any) { panic(violation(fmt.Sprintf(format, args...))) }

func (p *play) standing() *replica.Standing { return p.cluster.standings[p.copies] }

// home is -1 if no node is alive.
func (p *play) home() int { return int(p.standing().Home()) - 1 }

func (p *play) members() []int {
	members := make([]int, 0, sizeMax)
	for _, id := range p.standing().Group() {
		members = append(members, int(id)-1)
	}
	return members
}

func (p *play) allMembersRun() bool {
	return !slices.ContainsFunc(p.standing().Group(), func(id ais.NodeID) bool { return !p.nodes[id-1].running })
}

func (p *play) writing() bool { return p.pending.rows[0].kind != noRow }

func (p *play) isWriting(n int, x row) bool {
	return int(p.pending.home) == n && slices.Contains(p.pending.records(), x)
}

func (p *play) verdict(n int) *view {
	x := &p.nodes[n]
	k := viewKey{cluster: p.cluster, node: uint8(n), inUse: 1 << p.copies}
	k.claims[0] = x.claim
	if x.store != (keyStore{}) {
		k.disks[0].held = k.inUse
	}
	if x.settled < p.cluster.settled {
		k.disks[0].unsettled = 1
	}
	return p.view(k)
}

// inSync reports whether a node answers that it is in sync.
func (p *play) inSync(n int) bool { return p.nodes[n].running && p.verdict(n).InSync.Has(p.copies) }

// word is Target.word.
func (p *play) word(n int) replica.Word {
	w := replica.Word{Whole: p.inSync(n), Stable: stampOf(p.nodes[n].watermark)}
	for _, stamp := range p.pendingOn(n) {
		if stamp != 0 {
			w.Pending = append(w.Pending, stampOf(stamp))
		}
	}
	return w
}

// pendingOn returns the stamps that a node reports as pending.
func (p *play) pendingOn(n int) [2]uint8 {
	first := p.pending.rows[0].stamp
	second := p.pending.rows[1].stamp
	switch {
	case int(p.pending.home) != n:
		return [2]uint8{}
	case !p.has(allStampsArePending):
		return [2]uint8{max(first, second)}
	}
	return [2]uint8{first, second}
}

// held is a node's answer to a get-from-neighbor.
func (p *play) held(n int) *replica.Held {
	return &replica.Held{Word: p.word(n), Items: itemsOf(p.named(n).byStamp())}
}

// named is Store.NameItems.
func (p *play) named(n int) keyStore {
	s := p.nodes[n].store.listed(0)
	if s[uploadPlace].kind == noRow && !p.has(partsAreFoundWithoutTheirUpload) {
		s[partPlace] = row{}
	}
	return s
}

// put makes a new content of a store durable.
func (p *play) put(n int, s keyStore) {
	x := &p.nodes[n]
	if x.store == s {
		return
	}
	if p.kinds&(lostWrites|unconfirmedLosses|tornWrites) != 0 {
		x.earlier = x.store
	}
	x.store = s
	if p.faults < p.faultsMax {
		p.interrupted = append(p.interrupted, p.keyWorld)
	}
}

func (p *play) adopt(n int, records []row) {
	s := p.nodes[n].store
	for _, x := range records {
		p.storeRow(&s, x)
	}
	p.hide(n, records)
	p.put(n, s)
}

// copyRow copies an item to a node, and reports whether the source could read it.
func (p *play) copyRow(from, to int, x row) bool {
	records := p.itemRecords(from, x)
	if isDamaged(records) {
		return false
	}
	p.adopt(to, records)
	return true
}

func isDamaged(records []row) bool {
	return slices.ContainsFunc(records, func(x row) bool { return x.damaged })
}

func (p *play) stamp(x row) row {
	p.clock++
	x.stamp = p.clock
	x.under = p.cluster.version
	return x
}

func (p *play) raiseWatermark(n int, to uint8) {
	x := &p.nodes[n]
	x.watermark = max(x.watermark, to)
	if closing := x.store[closingPlace]; closing.kind != noRow && closing.stamp <= x.watermark {
		x.hidden = keyStore{}
	}
}

// tell offers a replica the commit watermark.
func (p *play) tell(n int, watermark uint8) {
	if p.nodes[n].running && p.verdict(n).TakesWatermark(0, p.copies) {
		p.raiseWatermark(n, watermark)
	}
}

// step runs Step for a node that has accepted no write under a map later than last.
func (p *play) step(n int, last uint8, report bool) {
	x := &p.nodes[n]
	e := p.effects(p.verdict(n), Occasion{InUse: 1 << p.copies, Next: moment(last + 1), Report: report})[0]
	if e.drop.Has(p.copies) {
		x.store = keyStore{}
		x.hidden = keyStore{}
		x.earlier = keyStore{}
		x.watermark = 0
	}
	x.claim = e.after
	x.settled = p.cluster.settled
}

// command changes the map, and reports whether the primary accepts that. All running nodes apply it at once.
func (p *play) command(c change) bool {
	next := p.changed(p.cluster, c)
	if next == nil {
		return false
	}
	old := p.cluster
	before := p.standing()
	p.cluster = next
	if !slices.Equal(before.Group(), p.standing().Group()) && p.has(confirmationsEndWithTheSet) {
		p.pending.confirmed = 0
	}
	for n := range p.nodeCount {
		if n != p.home() {
			p.resign(n)
		}
		p.nodes[n].pass = keyPass{}
		if p.nodes[n].running {
			p.step(n, old.version, false)
		}
	}
	return true
}

// resign ends a node's time as the home. Its pending write stays in its store, with an unknown outcome.
func (p *play) resign(n int) {
	if p.writing() && int(p.pending.home) == n {
		w := p.pending
		p.pending = pendingWrite{}
		p.adopt(n, w.records())
	}
	x := &p.nodes[n]
	x.ready = false
	x.looked = false
	x.since = 0
}

// settle lets all nodes report, and the primary settle the map or trim the history.
func (p *play) settle() {
	m := p.cluster.Map
	var alive []int
	for n := range p.nodeCount {
		if x, _ := m.Node(nodeID(n)); x.State == cmap.Alive {
			alive = append(alive, n)
		}
	}
	behind := func(n int) bool { return !p.nodes[n].running || p.verdict(n).Lacks(1<<p.copies) != 0 }
	if m.Settled() == m.Version() || len(alive) == 0 || slices.ContainsFunc(alive, behind) || p.changed(p.cluster, change{verb: "settle"}) == nil {
		return
	}
	if slices.ContainsFunc(alive, p.mustOffer) {
		return
	}
	for _, n := range alive {
		p.step(n, p.cluster.version, true)
	}
	p.command(change{verb: "settle"})
}

func (w *keyWorld) describe(copies int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "      map %d, history %v", w.cluster.version, w.cluster.standings[copies].Chain)
	if w.pending.rows[0].kind != noRow {
		fmt.Fprintf(&b, ", pending %v", w.pending.records())
	}
	for n, x := range w.nodes {
		if x.claim != nil {
			fmt.Fprintf(&b, "\n      node %d: running %v, %v, watermark %d, %s", n+1, x.running, x.store, x.watermark, claimText(x.claim))
		}
	}
	return b.String() + "\n"
}
