package claims

import (
	"slices"

	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/uncommitted"
)

// keyFaults is a set of kinds of faults.
type keyFaults uint8

const (
	crashes           keyFaults = 1 << iota
	cutOffs                     // the node returns without a restart
	lostWatermarks              // a crash sets the watermark back to before the upload
	lostWrites                  // a crash loses the last synced records
	unconfirmedLosses           // the last fault loses a new write, while all nodes run and a replica backfills. Reads go on
	unreadableRows              // a record that was never acknowledged is damaged
	markedOut                   // an absent node is replaced. This does not count as a fault
	tornWrites                  // the home loses an acknowledged put as torn, while the other copies are on disks that leave service
)

// stop ends a node's work. The map does not show that yet.
func (p *play) stop(n int) {
	p.resign(n)
	p.nodes[n].running = false
	p.nodes[n].pass = keyPass{}
}

func (p *play) cutOff(n int) {
	p.stop(n)
	p.nodes[n].cutOff = true
}

// crashEarly stops a home before its own copy of the pending write is durable.
func (p *play) crashEarly(n int) {
	if p.writing() && int(p.pending.home) == n {
		p.pending = pendingWrite{}
		p.stop(n)
	}
}

func (p *play) loseWatermark(n int) {
	if p.nodes[n].watermark > objectStamp {
		p.stop(n)
		p.nodes[n].watermark = objectStamp
	}
}

// loseWrite stops a node whose disk has ignored a sync. The watermark was not saved any sooner than the records.
func (p *play) loseWrite(n int) {
	x := &p.nodes[n]
	if x.earlier == (keyStore{}) {
		return
	}
	p.stop(n)
	for place, lost := range x.store {
		if lost != x.earlier[place] && lost.stamp != 0 {
			x.watermark = min(x.watermark, lost.stamp-1)
		}
	}
	x.store = x.earlier
	x.earlier = keyStore{}
}

// loseUnconfirmedWrite is loseWrite where only the check of the last writes can help, and has all that it needs.
func (p *play) loseUnconfirmedWrite(n int) {
	stopped := func(x keyNode) bool { return !x.running }
	backfills := func(peer int) bool { return peer != n && !p.inSync(peer) }
	switch {
	case p.faults+1 < p.faultsMax, slices.ContainsFunc(p.nodes[:p.nodeCount], stopped):
	case p.writing(), p.nodes[n].store[objectPlace].under != p.cluster.version:
	case slices.ContainsFunc(p.members(), backfills):
		p.loseWrite(n)
	}
}

// tear cuts the power of the home just after a put. The other nodes have refilled their lost disks from it, so clients
// see the earlier value.
func (p *play) tear(n int) {
	put := p.nodes[n].store[objectPlace]
	if n != p.home() || p.writing() || put.kind != entryRow || put.value == firstValue {
		return
	}
	p.stop(n)
	for _, member := range p.members() {
		x := &p.nodes[member]
		x.store = x.earlier
		x.watermark = min(x.watermark, put.stamp-1)
	}
	p.away = put
	p.outcomes = p.checker.of([]outcome{{object: p.nodes[n].store[objectPlace].value, part: firstValue}})
}

// returnDisk brings back the row that tear has taken. Clients may see it again, unless they have deleted the key since.
func (p *play) returnDisk() {
	home, serves := p.servingHome()
	if p.away.kind == noRow || !serves || !p.inSync(home) || p.writing() || !p.allMembersRun() {
		return
	}
	put := p.away
	p.away = row{}
	replaced := p.nodes[home].store[objectPlace].stamp > put.stamp
	if replaced || !p.tries(unpurgedRowsReturn) {
		return
	}
	p.writeAnew(home, []row{put})
	if !p.deleted {
		p.outcomes = p.checker.of([]outcome{{object: put.value, part: firstValue}})
	}
}

func (p *play) damage(n int) {
	x := &p.nodes[n].store[objectPlace]
	if x.kind == entryRow && !p.writing() && p.inSyncPeerLacks(n, *x) {
		x.damaged = true
	}
}

func (p *play) inSyncPeerLacks(n int, x row) bool {
	return slices.ContainsFunc(p.members(), func(peer int) bool {
		return peer != n && p.inSync(peer) && !uncommitted.HasAsNew(p.held(peer).Items, new(x.item()))
	})
}

// repair fetches a damaged row from another replica. If none has it, Target.withoutUnacknowledged follows.
func (p *play) repair(n int) {
	x := p.nodes[n].store[objectPlace]
	if !x.damaged || !p.nodes[n].running {
		return
	}
	for _, peer := range p.members() {
		if p.nodes[peer].running && p.nodes[peer].store[objectPlace].stamp == x.stamp && p.copyRow(peer, n, x) {
			return
		}
	}
	if x.stamp > p.nodes[n].watermark && p.inSync(n) && p.inSyncPeerLacks(n, x) && p.has(unreadableRowsCostTheClaim) {
		p.doubt(n, p.cluster.version)
	}
}

func (p *play) doubt(n int, version uint8) {
	x := &p.nodes[n]
	x.claim = p.claim(x.claim.Doubted(1<<p.copies, moment(version)))
	x.pass = keyPass{}
	x.looked = false
}

// mark changes the state of a node that does not run.
func (p *play) mark(n int, state cmap.State) {
	if x, _ := p.cluster.Map.Node(nodeID(n)); !p.nodes[n].running && x.State != cmap.Out && x.State != state {
		p.command(change{"set", n, state})
	}
}

// start brings a node back. After a restart it compares its last writes with those of each peer, as soon as both run.
func (p *play) start(n int) {
	x := &p.nodes[n]
	if x.running {
		return
	}
	x.running = true
	p.step(n, p.cluster.version, false)
	if !x.cutOff && p.tries(holdersOfferRows) {
		p.restarted = p.cluster.version + 1
		if home, serves := p.servingHome(); serves {
			p.resign(home)
		}
	}
	if !x.cutOff && (p.has(lastWritesAreChecked) || p.tries(holdersOfferRows)) {
		x.started = p.cluster.version + 1
		x.unchecked = (1<<p.nodeCount - 1) &^ (1 << n)
	}
	for peer := range p.nodeCount {
		p.checkLastWrites(n, peer, x.cutOff)
		p.checkLastWrites(peer, n, true)
	}
	if !x.cutOff && p.has(confirmationsEndWithTheSet) {
		p.pending.confirmed &^= 1 << n
	}
	x.cutOff = false
	if !p.command(change{"set", n, cmap.Alive}) {
		p.command(change{verb: "touch"})
	}
}

// checkLastWrites is restore.lastCheck. A node that is late has served without the peer, and leaves nothing to a takeover.
func (p *play) checkLastWrites(n, peer int, late bool) {
	x := &p.nodes[n]
	if x.unchecked&(1<<peer) == 0 || !x.running || !p.nodes[peer].running {
		return
	}
	mine := p.held(n).Items
	for _, theirs := range p.nodes[peer].store.listed(x.watermark).byStamp() {
		version, member := p.atStake(n, peer, theirs)
		confirmed := theirs.stamp <= p.nodes[peer].watermark // the product then even takes all records for outdated
		leftToTakeover := member && !late && !confirmed && p.inSync(peer)
		checked := confirmed || p.has(lastWritesAreChecked)
		if version != 0 && checked && !leftToTakeover && !uncommitted.HasAsNew(mine, new(theirs.item())) {
			p.doubtWithHeirs(n, version)
		}
	}
	x.unchecked &^= 1 << peer
	if x.unchecked == 0 {
		x.started = 0
	}
}

// atStake returns the map that a node must stop claiming if it lacks a row of a peer, or 0. member reports whether the
// node was in that map's replica set.
func (p *play) atStake(n, peer int, theirs row) (version uint8, member bool) {
	chain := p.standing().Chain
	set := p.setAt(theirs.under)
	both := func(s cmap.Group) bool {
		return slices.Contains(s.Nodes, nodeID(n)) && slices.Contains(s.Nodes, nodeID(peer))
	}
	shared := set + slices.IndexFunc(chain[set:], both)
	claims := p.verdict(n).say(p.copies).all
	peerClaims := p.verdict(peer).say(p.copies).all
	member = slices.Contains(chain[set].Nodes, nodeID(n))
	switch {
	case !claims[set]:
		return 0, member
	case !member && peerClaims[set] && slices.Contains(chain[set].Nodes, nodeID(peer)): // it has backfilled the set
		return uint8(chain[set].Version), member
	case !member, shared < set, !claims[shared], !peerClaims[shared]:
		return 0, member
	case theirs.under < uint8(chain[set].Version), theirs.under >= p.nodes[n].started:
		return 0, member
	}
	return max(theirs.under, uint8(chain[shared].Version)), member
}

// setAt returns the index of a map's replica set in the history.
func (p *play) setAt(version uint8) (set int) {
	for i, s := range p.standing().Chain {
		if uint8(s.Version) <= version {
			set = i
		}
	}
	return set
}

// doubtWithHeirs also tells the nodes that became replicas later, and may have backfilled the map from this one.
func (p *play) doubtWithHeirs(n int, version uint8) {
	p.doubt(n, version)
	sets := p.standing().Chain[p.setAt(version):]
	for heir := range p.nodeCount {
		isMember := func(s cmap.Group) bool { return slices.Contains(s.Nodes, nodeID(heir)) }
		if p.nodes[heir].running && !isMember(sets[0]) && slices.ContainsFunc(sets, isMember) {
			p.doubt(heir, version)
		}
	}
}
