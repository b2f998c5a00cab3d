package claims

import (
	"slices"

	"github.com/ais/ais/target/internal/uncommitted"
	"github.com/ais/ais/target/replica"
)

// servingHome returns the home if it serves requests.
func (p *play) servingHome() (home int, ok bool) {
	home = p.home()
	return home, home >= 0 && p.nodes[home].ready
}

// see checks a reply to a client against all earlier ones.
func (p *play) see(x reply) {
	p.outcomes = p.checker.after(p.outcomes, x)
	if len(p.outcomes.all) == 0 {
		p.fail("no order of the requests explains a reply from %v", x.shown)
	}
}

// readUpload is ListParts, or a repeated completion. Without the object, that gets NoSuchUpload: operation.repeated.
func (p *play) readUpload(s keyStore) {
	if s[closingPlace].kind == completionRow && s[objectPlace].kind != commitRow && p.has(repeatedCompletionsNeedTheObject) {
		s[closingPlace].stamp = 0
	}
	p.see(reply{kind: uploadRead, shown: s})
}

// request begins the next write. Those of an upload first read it.
func (p *play) request(q request) {
	home, ok := p.servingHome()
	if !ok || p.writing() || q >= putPart && !p.lookUp(home) {
		return
	}
	if store := p.nodes[home].store; q >= putPart {
		p.readUpload(store)
		if store[uploadPlace].kind != uploadRow {
			return
		}
	}
	kind := p.nodes[home].store[objectPlace].kind
	absent := kind == noRow || kind == tombstoneRow
	if q == deleteObject && absent && p.inSync(home) { // it needs no tombstone
		p.see(reply{kind: requestBegun, request: q, index: int(p.requests)})
		p.requests++
		p.seeAcknowledged()
		return
	}
	value := firstValue + 1 + p.requests
	w := pendingWrite{home: uint8(home)}
	w.rows[0] = p.stamp([...]row{
		putObject:      {kind: entryRow, value: value},
		deleteObject:   {kind: tombstoneRow},
		putPart:        {kind: partRow, value: value},
		abortUpload:    {kind: abortRow},
		completeUpload: {kind: commitRow, value: value},
	}[q])
	if q == completeUpload {
		w.rows[1] = p.stamp(row{kind: completionRow})
	}
	p.pending = w
	p.see(reply{kind: requestBegun, request: q, index: int(p.requests)})
	p.requests++
}

// deliver has a replica store and confirm the pending write.
func (p *play) deliver(n int) {
	home := int(p.pending.home)
	if !p.writing() || n == home || !p.nodes[n].running || !p.standing().Has(nodeID(n)) || p.pending.confirmed&(1<<n) != 0 {
		return
	}
	if p.inSync(home) {
		p.tell(n, p.nodes[home].watermark)
	}
	if p.refuses(n) {
		return
	}
	p.pending.confirmed |= 1 << n
	p.adopt(n, p.pending.records())
}

// acknowledge ends the pending write, if all replicas confirm it.
func (p *play) acknowledge() {
	if !p.writing() || !p.allMembersRun() || slices.ContainsFunc(p.members(), p.refuses) {
		return
	}
	for _, n := range p.members() {
		p.deliver(n)
	}
	w := p.pending
	home := int(w.home)
	p.pending = pendingWrite{}
	p.adopt(home, w.records())
	p.seeAcknowledged()
	p.tell(home, p.clock)
}

// seeAcknowledged answers the last request.
func (p *play) seeAcknowledged() {
	last := int(p.requests) - 1
	p.see(reply{kind: requestAcknowledged, index: last})
	if p.away.kind != noRow && p.script[last] == deleteObject {
		p.deleted = true
	}
}

// commit is a write of another key, which moves the commit watermark past all stamps so far.
func (p *play) commit() {
	home, ok := p.servingHome()
	if !ok || p.writing() || !p.inSync(home) || !p.allMembersRun() {
		return
	}
	for _, n := range p.members() {
		p.tell(n, p.clock)
	}
}

// read lists the parts and then gets the object. A replica other than the home serves only a committed key.
func (p *play) read(n int) {
	x := &p.nodes[n]
	switch {
	case x.ready:
		if !p.lookUp(n) {
			return
		}
		p.readUpload(x.store)
	case n == p.home() || !p.inSync(n):
		return
	case x.store.listed(x.watermark) != keyStore{} && p.has(replicasServeOnlyCommitted):
		return
	}
	if !x.store[objectPlace].damaged {
		p.see(reply{kind: objectRead, shown: x.store})
	}
}

// takeOver is Target.takeOver.
func (p *play) takeOver() {
	home := p.home()
	if home < 0 || p.nodes[home].ready || !p.allMembersRun() {
		return
	}
	if p.inSync(home) && p.has(takeoverReconciles) && !p.reconcile(home) {
		return
	}
	p.open(home)
	for n := range p.nodeCount {
		if p.tries(takeoversCollectRows) {
			p.offerToHome(n)
		}
	}
}

func (p *play) open(home int) {
	p.nodes[home].ready = true
	p.nodes[home].since = p.clock
}

// isOwn reports whether a home has stamped a row since its takeover.
func (p *play) isOwn(home int, x row) bool {
	return p.nodes[home].ready && x.stamp > p.nodes[home].since
}

// reconcile is Target.mend. It copies the uncommitted rows of the home and of the in-sync replicas to all.
func (p *play) reconcile(home int) bool {
	digest := p.nodes[home].store.digest()
	differs := func(n int) bool { return n != home && (!p.inSync(n) || p.nodes[n].store.digest() != digest) }
	if !slices.ContainsFunc(p.members(), differs) {
		return true
	}
	var found keyStore
	var from [places]int
	for _, n := range p.members() {
		if n != home && (!p.inSync(n) || !p.has(takeoverAsksReplicas)) {
			continue
		}
		for _, x := range p.nodes[n].store.listed(p.nodes[n].watermark) {
			if !p.isOwn(home, x) && found.note(x) {
				from[x.place()] = n
			}
		}
	}
	rows := found.byStamp()
	stages := uncommitted.Stages(itemsOf(rows))
	if !p.has(closingRowsAreCopiedLast) {
		slices.Reverse(stages[:])
	}
	for _, stage := range stages {
		staged := make([]row, len(stage))
		for i, it := range stage {
			staged[i] = rows[slices.IndexFunc(rows, func(x row) bool { return stampOf(x.stamp) == it.Modified })]
			source := from[staged[i].place()]
			if source != home && p.has(uncommittedRowsEndLooks) { // Slot.BetweenWrites
				p.nodes[home].looked = false
			}
			if source != home && p.writing() && p.has(homesReconcileBetweenWrites) || !p.copyRow(source, home, staged[i]) {
				return false
			}
		}
		for _, x := range staged {
			if !p.spread(home, x) {
				return false
			}
		}
	}
	return true
}

// spread copies a row of the home to all replicas.
func (p *play) spread(home int, x row) bool {
	for _, n := range p.members() {
		if !p.nodes[n].running || n != home && !p.copyRow(home, n, x) {
			return false
		}
	}
	return true
}

// restamp is Target.writeAnew. A failure after its first effect ends the home's tenure.
func (p *play) restamp(home int, x row) bool {
	if !p.has(recoveredRowsAreRestamped) {
		return p.spread(home, x)
	}
	return p.writeAnew(home, p.nodes[home].store.records(p.itemOf(home, x)))
}

// writeAnew stores records on the home and on all replicas, with new stamps.
func (p *play) writeAnew(home int, records []row) bool {
	if isDamaged(records) || !p.allMembersRun() {
		return false
	}
	if len(records) == 0 {
		return true
	}
	for i := range records {
		records[i] = p.stamp(records[i])
	}
	if x := records[0]; x.kind == tombstoneRow || x.kind == entryRow && x.value != firstValue { // the first is committed
		p.see(reply{kind: objectRestamped})
	}
	tenure := p.nodes[home]
	p.resign(home)
	p.adopt(home, records)
	p.spread(home, records[0])
	p.nodes[home].ready = true
	p.nodes[home].looked = tenure.looked
	p.nodes[home].since = tenure.since
	return true
}

// witnesses returns the nodes that a home asks, in order, and whether their answers are final. The last may be in sync.
func (p *play) witnesses(home int) (asked []int, final bool) {
	self := nodeID(home)
	q := replica.NewInquiry(p.standing())
	q.Answer(self, p.verdict(home).say(p.copies).all)
	for !q.Final() {
		next := -1
		for _, id := range slices.Backward(q.Ask(self)) {
			if n := int(id) - 1; p.nodes[n].running && !slices.Contains(asked, n) {
				next = n
			}
		}
		if next < 0 {
			return nil, false
		}
		asked = append(asked, next)
		q.Answer(nodeID(next), p.verdict(next).say(p.copies).all)
	}
	return asked, true
}

// lookUp is Target.look. It reports whether the home may answer from its store.
func (p *play) lookUp(home int) bool {
	x := &p.nodes[home]
	if x.looked || p.inSync(home) {
		return true
	}
	sources, final := p.witnesses(home)
	if !final || p.writing() { // a write holds the key's latch
		return false
	}
	inSync := slices.IndexFunc(sources, p.inSync)
	if inSync >= 0 {
		sources = sources[inSync : inSync+1]
		if !p.dropStale(home, sources[0]) {
			return false
		}
	}
	best := p.named(home)
	from := [places]int{home, home, home, home}
	var committed [places]uint8
	if p.has(committedRowsKeepTheirStamps) {
		sources = append(sources, home)
	}
	for _, n := range sources {
		for _, theirs := range p.named(n).byStamp() {
			if best.note(theirs) {
				from[theirs.place()] = n
			}
			if theirs.stamp <= p.nodes[n].watermark {
				committed[theirs.place()] = max(committed[theirs.place()], theirs.stamp)
			}
		}
	}
	for _, found := range p.inOrder(best) {
		if !p.copyRow(from[found.place()], home, found) {
			return false
		}
		if p.has(readsReplicateWhatTheyFind) && !p.secure(home, found, committed, inSync >= 0) {
			return false
		}
	}
	x.looked = true
	return true
}

// secure gives all replicas a row that the home has found, unless they are known to have it.
func (p *play) secure(home int, x row, committed [places]uint8, sourceInSync bool) bool {
	switch {
	case x.stamp <= committed[x.place()] || p.isOwn(home, x):
		return true
	case sourceInSync:
		return p.spread(home, x)
	}
	return p.restamp(home, x)
}

// dropStale is looking.dropStale.
func (p *play) dropStale(home, source int) bool {
	if !p.offer(home, source) {
		return false
	}
	upTo := uint8(0)
	for _, x := range p.named(home).byStamp() {
		if !p.isOwn(home, x) && p.denies(source, x) {
			upTo = x.stamp
		}
	}
	return upTo == 0 || !p.has(readsDropDeniedRows) || p.replace(home, upTo, p.named(source))
}

func (p *play) denies(source int, x row) bool {
	held := p.held(source)
	held.Word = p.wordForDrops(source)
	looksReplaced := x.closes() && p.nodes[source].store[uploadPlace].stamp > x.stamp
	return uncommitted.Denies(held, new(x.item())) && (!looksReplaced || p.has(noUploadReplacesAClosingRow))
}

// replace is Store.DropName. The new records become durable before the floor.
func (p *play) replace(n int, upTo uint8, by keyStore) bool {
	records := by.byStamp()
	if isDamaged(records) {
		return false
	}
	s := p.nodes[n].store
	p.adopt(n, records)
	s.drop(upTo)
	p.nodes[n].hidden.drop(upTo)
	for _, x := range slices.Concat(p.nodes[n].hidden.byStamp(), records) {
		p.storeRow(&s, x)
	}
	p.put(n, s)
	return true
}
