package restorecheck

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/replica"
)

// A target claims a replica set because it was a member, or because it has backfilled the set. Either way it may have
// lost the last records, and the set's members have them. These rules say whom it asks, what that peer lists, and which
// claim a missing record costs.

// together reports whether two nodes were in one replica set.
func (h history) together(a, b ais.NodeID) bool {
	_, ok := h.firstShared(0, a, b)
	return ok
}

// firstShared returns the first replica set, from one on, that two nodes were in. A write keeps its stamp when the set
// changes under it, so that is the first one that can have acknowledged a record of set from with both nodes.
func (h history) firstShared(from int, a, b ais.NodeID) (set int, ok bool) {
	for set := from; set < len(h.sets); set++ {
		if h.member(set, a) && h.member(set, b) {
			return set, true
		}
	}
	return 0, false
}

// backfilledFrom reports whether the replica claims a set that a peer was in, and that it was not in itself.
func (c claim) backfilledFrom(peer ais.NodeID) bool {
	for set := range c.sets {
		if c.claims(set) && c.member(set, peer) && !c.member(set, c.self) {
			return true
		}
	}
	return false
}

// lags reports whether the replica's newest record must stand in for its watermark.
func (c claim) lags() bool { return !c.inSync && !c.split }

// writtenUpTo returns the stamp after which the caller may have lost writes that it got as a member. A replica that is
// not in sync has no useful watermark, so only its newest record counts.
func (q question) writtenUpTo() ais.Stamp {
	if q.Lagging {
		return q.At.Frontier
	}
	return q.At.Watermark
}

// offers reports whether the replica lists its records of a set for a caller, and after which stamp.
func (c claim) offers(set int, caller ais.NodeID, q question) (after ais.Stamp, ok bool) {
	if c.member(set, caller) {
		shared, met := c.firstShared(set, caller, c.self)
		return later(q.writtenUpTo(), c.floor(set)), met && c.claims(shared)
	}
	after = q.At.Watermark
	if set > 0 { // a backfill of the first set has copied all earlier records too
		after = later(after, c.floor(set))
	}
	return after, c.claims(set) && q.Backfilled
}

// atStake returns the map that the replica must stop claiming if it lacks a record that a peer has offered. Writes of
// map before and later ones may still be under way.
//
// No tombstone for the record can have been purged: the peer has those of the set that it shared with this replica, and
// none is purged while the history has another one.
func (c claim) atStake(theirs ais.Stamp, peer ais.NodeID, before ais.MapVersion) (replica.Moment, bool) {
	written := momentOf(theirs)
	set := c.setAt(written)
	shared, met := c.firstShared(set, c.self, peer)
	switch {
	case !c.claims(set):
		return 0, false
	case !c.member(set, c.self): // a backfill has copied the set as a whole
		return c.began(set), c.member(set, peer)
	case !met, !c.claims(shared):
		return 0, false
	case written < c.began(set): // older than the history, and so left to the confirmations
		return 0, false
	case mapOf(theirs) >= before:
		return 0, false
	}
	return max(written, c.began(shared)), true // never an earlier map, whose other witnesses may be away
}

// leftToTakeover reports whether the replica keeps its claim although it lacks a record, because the peer is in sync.
// After an ordinary power loss each replica can have a record that the other lacks. If both gave up their claims, the slot
// would need every node of its history to answer.
func (c claim) leftToTakeover(record ais.Stamp, peer ais.NodeID, theirs tail) bool {
	peerInSync := theirs.InSync && (theirs.Current || !c.everAbsent(peer))
	return peerInSync && c.member(c.setAt(momentOf(record)), c.self)
}

// heirs returns the nodes that became replicas after a map. They can claim that map only through a backfill.
func (h history) heirs(doubted replica.Moment) (ids []ais.NodeID) {
	var members []ais.NodeID // none if the map is older than the history
	first := h.setAt(doubted)
	if h.began(first) <= doubted {
		members = h.sets[first].Nodes
	}
	for _, set := range h.sets[first:] {
		for _, id := range set.Nodes {
			if !slices.Contains(members, id) && !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
	}
	return ids
}
