package claims

import (
	"slices"
	"testing"
)

// proposal is a set of rules that the product does not have, and that were meant to replace some of its own.
type proposal uint8

const (
	// A node that may have forgotten a row cannot deny it. Any restart since the row's stamp counts, because a backfill
	// passes a loss on. The holder offers the row to the home before any drop, also that of a settled map. A restart
	// causes a takeover, and a backfill counts only once a tick covers it. This is to replace lastWritesAreChecked.
	holdersOfferRows proposal = 1 << iota
	// In addition, a takeover collects such rows from every node that runs.
	takeoversCollectRows

	// Each of these three is to replace catchUpRules.
	partsStayUntilCommitted // a closing row only hides its upload, until the commit watermark has passed it
	laterPartsAreStored     // it neither removes nor hides a part with a later stamp
	partsAreRefused         // a backfilling replica does not confirm the part until it has dropped the closing row

	// A completion's closing row is copied and dropped with the key's object. This is to replace closingRowsAreCopiedLast.
	completionsAreOneItem

	// All replicas get a row that only a returning disk has, if its stamp is above those of all purged tombstones. This
	// enumeration purges none, which is the best case for the rule.
	unpurgedRowsReturn
)

const catchUpRules = backfillsCatchUp | pendingWritesCauseACatchUp | catchUpsAwaitPendingWrites | digestsWaitForPendingWrites

func (f keyFamily) tries(x proposal) bool { return f.with&x != 0 }

func (f keyFamily) trying(x proposal) keyFamily {
	f.with = x
	return f
}

func (f keyFamily) replacing(rules rule, by proposal) keyFamily {
	f.without = rules
	return f.trying(by)
}

// A restarted node serves the old value before any holder has a reason to offer the new one.
func TestOffersCannotReplaceTheCheckOfLastWrites(t *testing.T) {
	lost := on(2, 2, putObject).under(2, cutOffs|unconfirmedLosses)
	unread := on(2, 2, putObject).under(1, lostWrites)
	wantNoCounterexample(t, lost, unread.replacing(lastWritesAreChecked, holdersOfferRows))
	wantCounterexamples(t, map[string]removal{
		"offers":                {lastWritesAreChecked, lost.trying(holdersOfferRows)},
		"offers and collection": {lastWritesAreChecked, lost.trying(holdersOfferRows | takeoversCollectRows)},
	})
}

// This design is safe, but needs no fewer rules than it replaces.
func TestHiddenUploadsCouldReplaceTheCatchUp(t *testing.T) {
	const rules = catchUpRules | closingRowsAreCopiedLast
	const by = partsStayUntilCommitted | completionsAreOneItem
	wantNoCounterexample(t,
		on(2, 2, abortUpload, putPart).under(2, crashes).replacing(rules, by),
		on(2, 2, completeUpload).under(2, crashes).replacing(rules, by),
		on(3, 3, completeUpload, putPart).replacing(rules, by),
	)
}

func TestSimplerRulesCannotReplaceTheCatchUp(t *testing.T) {
	wantCounterexamples(t, map[string]removal{
		"one replica keeps a part":                  {catchUpRules, on(3, 3, completeUpload, putPart).trying(laterPartsAreStored)},
		"a part and a backfill wait for each other": {catchUpRules, on(2, 2, abortUpload, putPart).under(2, crashes).trying(partsAreRefused)},
	})
}

// The home lacks the key, so the last delete writes no tombstone, and nothing shows that the returning row is deleted.
func TestUnpurgedRowsCannotReturn(t *testing.T) {
	deleted := on(2, 2, deleteObject, putObject, deleteObject).under(1, tornWrites)
	wantNoCounterexample(t,
		deleted,
		on(2, 2, deleteObject, putObject).under(1, tornWrites).trying(unpurgedRowsReturn),
		on(2, 2, putObject, deleteObject).under(1, tornWrites).trying(unpurgedRowsReturn),
	)
	wantCounterexamples(t, map[string]removal{"a deleted object returns": {in: deleted.trying(unpurgedRowsReturn)}})
}

// undeniable returns a row that an in-sync source lacks and may have forgotten, and that the home could write again.
func (p *play) undeniable(holder, source int) (_ row, found bool) {
	if !p.tries(holdersOfferRows) {
		return row{}, false
	}
	closed := p.nodes[source].store[closingPlace].kind != noRow
	for _, x := range p.named(holder).inOrder() {
		switch {
		case x.under >= p.restarted, x.damaged:
		case x.kind == completionRow: // it goes with its COMMIT
		case closed && x.kind != entryRow && x.kind != tombstoneRow:
		case !p.isOwn(holder, x) && p.denies(source, x):
			return x, true
		}
	}
	return row{}, false
}

// offer has the home restamp all undeniable rows, and reports whether none is left.
func (p *play) offer(holder, source int) bool {
	for {
		x, found := p.undeniable(holder, source)
		if !found {
			return true
		}
		home, serves := p.servingHome()
		if !serves || p.writing() || !p.writeAnew(home, p.nodes[holder].store.records(x)) {
			return false
		}
	}
}

// offerToHome is the offer of a node that does not backfill.
func (p *play) offerToHome(n int) bool {
	return !p.nodes[n].running || p.home() < 0 || p.offer(n, p.home())
}

// mustOffer reports whether a node has rows that keep the map from settling.
func (p *play) mustOffer(n int) bool {
	_, found := p.undeniable(n, p.home())
	return found
}

// storeRow is keyStore.adopt under the proposals.
func (p *play) storeRow(s *keyStore, x row) {
	part := s[partPlace]
	if x.kind == partRow && x.stamp > part.stamp {
		part = x
	}
	s.adopt(x)
	closing := s[closingPlace]
	if !p.tries(laterPartsAreStored) || closing.stamp == 0 {
		return
	}
	s[partPlace] = row{}
	if part.stamp > closing.stamp {
		s[partPlace] = part
	}
}

// hide keeps the newest rows of an upload aside, where a closing row does not remove them.
func (p *play) hide(n int, records []row) {
	for _, x := range records {
		if p.tries(partsStayUntilCommitted) && (x.kind == uploadRow || x.kind == partRow) {
			p.nodes[n].hidden.note(x)
		}
	}
}

// refuses reports whether a replica will not confirm the pending write.
func (p *play) refuses(n int) bool {
	closed := p.nodes[n].store[closingPlace].kind != noRow
	return p.tries(partsAreRefused) && p.pending.rows[0].kind == partRow && closed && !p.inSync(n) && n != p.home()
}

// itemRecords is keyStore.records under the proposals.
func (p *play) itemRecords(n int, x row) []row {
	s := p.nodes[n].store
	records := s.records(x)
	if p.tries(completionsAreOneItem) && x.kind == completionRow && len(records) > 0 {
		return slices.Insert(records, 0, s[objectPlace])
	}
	return records
}

// itemOf returns the row with which another is restamped.
func (p *play) itemOf(n int, x row) row {
	s := p.nodes[n].store
	if p.tries(completionsAreOneItem) && x.kind == completionRow && s[closingPlace] == x && s[objectPlace].kind == commitRow {
		return s[objectPlace]
	}
	return x
}

// lastStampOf returns the floor that drops a row.
func (p *play) lastStampOf(n int, x row) uint8 {
	closing := p.nodes[n].store[closingPlace]
	if p.tries(completionsAreOneItem) && x.kind == commitRow && closing.stamp == x.stamp+1 {
		return closing.stamp
	}
	return x.stamp
}

// inOrder is keyStore.inOrder. For completionsAreOneItem it is the worst order instead, with the closing row first.
func (p *play) inOrder(s keyStore) []row {
	rows := s.inOrder()
	if closing := s[closingPlace]; p.tries(completionsAreOneItem) && closing.kind != noRow {
		return slices.Insert(rows[:len(rows)-1], 0, closing)
	}
	return rows
}
