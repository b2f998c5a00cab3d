package restorecheck

import "github.com/ais/ais"

// confirm derives a confirmation from a replica's newest record and its commit watermark under a map.
func confirm(k slotKey, newest, watermark ais.Stamp, under ais.MapVersion) confirmation {
	if watermark.Less(newest) {
		return confirmation{Key: k, Stamp: watermark, Map: under}
	}
	return confirmation{Key: k, Stamp: newest, Map: under, Exact: true}
}

// confirmers returns the nodes that must have stored the record of a confirmation.
func (h history) confirmers(c confirmation) (ids []ais.NodeID) {
	if c.Stamp.IsZero() || generationOf(c.Stamp) != h.generation {
		return nil
	}
	current := h.sets[len(h.sets)-1]
	for _, id := range current.Nodes {
		stayed := h.throughout(c.Stamp, c.Map, func(set int) bool { return h.member(set, id) })
		if stayed {
			ids = append(ids, id)
		}
	}
	return ids
}

// gap is where a slot was at a start, and where a peer remembers it. A gap alone proves nothing: a crash undoes the
// last watermarks, and the newest record may have been a tombstone that is purged. The proof is always a record.
type gap struct {
	at        position
	confirmed confirmation
}

// open reports whether the peer remembers more than the replica knew as committed.
func (g gap) open() bool { return g.at.Watermark.Less(g.confirmed.Stamp) }

// behind reports whether the peer remembers more than the replica had at all.
func (g gap) behind() bool { return g.at.Frontier.Less(g.confirmed.Stamp) }

// contains reports whether a stamp is in the gap. An earlier record may have been deleted and its tombstone purged.
// A later one may never have been acknowledged.
func (g gap) contains(s ais.Stamp) bool {
	return g.at.Watermark.Less(s) && !g.confirmed.Stamp.Less(s)
}

// toCompare returns the records that the peer must list. A replica that is behind needs all, for missedDelete.
func (g gap) toCompare() logRange {
	if g.behind() {
		return logRange{Key: g.at.Key}
	}
	return logRange{Key: g.at.Key, After: g.at.Watermark}
}

// suspect reports whether an open gap is a reason to compare records.
func (c claim) suspect(g gap) bool {
	if generationOf(g.confirmed.Stamp) != c.generation {
		return false
	}
	if g.behind() || c.split {
		return c.sawPurges() || c.covers(g.confirmed.Stamp, g.confirmed.Map)
	}
	// Records arrive out of order, so one below the newest can be lost. Any other replica backfills those anyway.
	return c.inSync
}

// mustHold reports whether the replica must hold a record of its peer, or a newer one.
func (c claim) mustHold(theirs record, g gap) bool {
	if !g.contains(theirs.Stamp) {
		return false
	}
	// A trimmed history no longer shows when the replica was away, so only the confirmed record itself counts.
	if c.trimmed && theirs.Stamp == g.confirmed.Stamp {
		return true
	}
	return c.covers(theirs.Stamp, g.confirmed.Map)
}

// missedDelete reports whether a record proves that the replica has lost a tombstone, given that the peer has nothing
// under the record's key.
func (c claim) missedDelete(mine record, g gap, peerWatermark ais.Stamp) bool {
	if !c.sawPurges() || !g.behind() {
		return false
	}
	if mine.Deleted || mine.Key.Part != 0 { // these go without a tombstone of their own
		return false
	}
	committed := g.at.Watermark
	if c.inSync { // a takeover copies the records of an in-sync replica before any watermark passes them
		committed = g.at.Frontier
	}
	// Unless both know the record as committed, the peer may never have had it.
	committedHere := !committed.Less(mine.Stamp)
	committedThere := !peerWatermark.Less(mine.Stamp)
	return committedHere && committedThere
}
