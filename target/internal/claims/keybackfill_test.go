package claims

import (
	"slices"

	"github.com/ais/ais/target/internal/uncommitted"
	"github.com/ais/ais/target/replica"
)

// passStage is the next step of a backfill. Requests and the steps of other nodes can come between any two.
type passStage uint8

const (
	noPass passStage = iota
	askAgain
	dropDenied
	catchUp
	finishCopy
	writeClaim
)

// keyPass is a backfill.transfer. A new map or a failure ends it.
type keyPass struct {
	stage     passStage
	source    uint8         // the node that was scanned last
	inSync    bool          // that node
	after     uint8         // the scan began after this stamp
	watermark uint8         // of the source
	have      keyStore      // the rows after that stamp, when they were scanned
	committed [places]uint8 // by any source
	suspects  keyStore      // the rows that are yet to be asked about
	mayLack   bool

	upTo        uint8    // of the next drop
	replacement keyStore // for the dropped rows
}

func (p *play) mayBackfill(n int) bool {
	x := &p.nodes[n]
	if !x.running || x.pass.stage != noPass {
		return false
	}
	v := p.verdict(n)
	return v.Lacks(1<<p.copies) != 0 && v.Unfilled(1<<p.copies) < p.copies
}

// compare is backfill.comparison. A pass can skip it, because other keys of the slot may differ.
func (p *play) compare(n int) {
	if !p.mayBackfill(n) {
		return
	}
	home := p.home()
	for _, peer := range p.members() {
		if n != home && peer != home || !p.inSync(peer) || p.nodes[peer].store.digest() != p.nodes[n].store.digest() {
			continue
		}
		if p.pendingOn(peer)[0] == 0 || !p.has(digestsWaitForPendingWrites) {
			p.raiseWatermark(n, p.nodes[peer].watermark)
			p.nodes[n].pass.stage = writeClaim
			return
		}
	}
}

// startPass scans the sources: transfer.fromHome, or homeCopy.scanSources.
func (p *play) startPass(n int) {
	if !p.mayBackfill(n) {
		return
	}
	x := &p.nodes[n]
	home, serves := p.servingHome()
	sources := []int{home}
	final := serves && p.inSync(home)
	if n == home {
		sources, final = p.witnesses(home)
	}
	if final && len(sources) == 0 { // it is its own witness
		x.pass.stage = writeClaim
		return
	}
	if !final || !serves {
		return
	}
	pass := keyPass{stage: finishCopy}
	if p.verdict(n).Resumes(0, p.copies) {
		pass.after = x.watermark
	}
	pass.have = x.store.listed(pass.after)
	for _, source := range sources {
		if !p.scan(n, source, &pass) {
			return
		}
		if pass.inSync {
			p.findSuspects(n, &pass)
			break
		}
	}
	x.pass = pass
}

// scan is transfer.scan. It fetches the rows that are newer on a source.
func (p *play) scan(n, source int, pass *keyPass) bool {
	from := &p.nodes[source]
	var now, later []row
	for _, x := range from.store.listed(pass.after).byStamp() {
		if x.stamp <= from.watermark {
			pass.committed[x.place()] = max(pass.committed[x.place()], x.stamp)
		}
		switch {
		case !pass.have.note(x):
		case p.isWriting(n, x) && p.has(homesAwaitTheirPendingRows):
			return false
		case uncommitted.Postponed(x.item(), stampOf(from.watermark)):
			later = append(later, x)
		default:
			now = append(now, x)
		}
	}
	if p.tries(completionsAreOneItem) {
		now, later = later, now
	}
	for _, x := range slices.Concat(now, later) {
		if x.stamp > from.watermark && p.has(uncommittedRowsEndLooks) { // transfer.forgetLooks
			p.nodes[n].looked = false
		}
		if !p.copyRow(source, n, x) {
			return false
		}
	}
	pass.source = uint8(source)
	pass.inSync = p.inSync(source)
	pass.watermark = from.watermark
	return true
}

// findSuspects begins transfer.dropUnacknowledged.
func (p *play) findSuspects(n int, pass *keyPass) {
	source := int(pass.source)
	word := p.wordForDrops(source)
	listed := p.nodes[source].store.listed(pass.after)
	for _, x := range pass.have.byStamp() {
		if !p.isOwn(n, x) && uncommitted.Suspect(new(x.item()), stampOf(listed[x.place()].stamp), &word) && p.has(backfillsDropDeniedRows) {
			pass.suspects.note(x)
		}
	}
	pass.mayLack = pass.suspects != keyStore{} || len(word.Pending) > 0 && p.has(pendingWritesCauseACatchUp)
	p.nextSuspect(pass)
}

func (p *play) wordForDrops(source int) replica.Word {
	word := p.word(source)
	if !p.has(pendingRowsStay) {
		word.Pending = nil
	}
	return word
}

func (p *play) nextSuspect(pass *keyPass) {
	pass.upTo = 0
	pass.replacement = keyStore{}
	switch {
	case pass.suspects != keyStore{}:
		pass.stage = askAgain
	case pass.mayLack && p.has(backfillsCatchUp):
		pass.stage = catchUp
	default:
		pass.stage = finishCopy
	}
}

// continuePass takes the next step of a backfill.
func (p *play) continuePass(n int) {
	pass := p.nodes[n].pass
	if pass.stage == noPass || p.waits(n) {
		return
	}
	p.nodes[n].pass = keyPass{} // an interruption ends it
	if p.advance(n, &pass) {
		p.nodes[n].pass = pass
	}
}

// waits reports whether the next step needs the key's latch, or the end of a pending write: transfer.awaitPending.
func (p *play) waits(n int) bool {
	x := &p.nodes[n]
	if n == p.home() {
		return p.writing() && (x.pass.stage == dropDenied || x.pass.stage == finishCopy && !x.pass.inSync)
	}
	if x.pass.stage != catchUp || x.store[uploadPlace].kind != uploadRow || !p.has(catchUpsAwaitPendingWrites) {
		return false
	}
	stored := x.store.listed(0)
	for _, stamp := range p.pendingOn(int(x.pass.source)) {
		if !slices.ContainsFunc(stored[:], func(x row) bool { return x.stamp == stamp }) && stamp != 0 {
			return true
		}
	}
	return false
}

// advance reports whether the pass goes on.
func (p *play) advance(n int, pass *keyPass) bool {
	source := int(pass.source)
	switch pass.stage {
	case askAgain:
		return p.offer(n, source) && p.ask(n, source, pass)
	case dropDenied:
		replaced := p.replace(n, pass.upTo, pass.replacement)
		p.nextSuspect(pass)
		return replaced
	case catchUp:
		tail := keyPass{after: max(pass.after, pass.watermark)}
		tail.have = p.nodes[n].store.listed(tail.after)
		pass.stage = finishCopy
		return p.inSync(source) && p.scan(n, source, &tail)
	case finishCopy:
		return p.finish(n, pass)
	}
	p.claimSlot(n)
	return false
}

// ask is transfer.dropIfUnknown, for the last suspect. So a closing row does not outlast its COMMIT.
func (p *play) ask(n, source int, pass *keyPass) bool {
	rows := p.inOrder(pass.suspects)
	x := rows[len(rows)-1]
	pass.suspects[x.place()] = row{}
	p.nextSuspect(pass)
	if p.denies(source, x) {
		pass.stage = dropDenied
		pass.upTo = p.lastStampOf(n, x)
		pass.replacement = p.named(source)
	}
	return p.inSync(source)
}

// finish is the end of transfer.fromHome, or homeCopy.finish.
func (p *play) finish(n int, pass *keyPass) bool {
	if n == p.home() && p.has(homesReplicateWhatTheyBackfill) {
		for _, x := range p.inOrder(pass.have) {
			if !p.secure(n, x, pass.committed, pass.inSync) {
				return false
			}
		}
	}
	if pass.inSync {
		p.raiseWatermark(n, pass.watermark)
	}
	*pass = keyPass{stage: writeClaim}
	return true
}

// claimSlot is Pass.flush.
func (p *play) claimSlot(n int) {
	if p.nodes[n].ready && p.has(homesReconcileBeforeTheyClaim) && (!p.allMembersRun() || !p.reconcile(n)) {
		return
	}
	v := p.verdict(n)
	p.nodes[n].claim = p.claim(v.Backfilled(0, v.Unfilled(1<<p.copies)))
	p.nodes[n].looked = false
	if p.tries(holdersOfferRows) {
		p.nodes[n].earlier = keyStore{}
	}
	p.step(n, p.cluster.version, false)
}
