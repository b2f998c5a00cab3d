package restore

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
)

// history is the placement history of a slot for one copy count.
type history struct {
	generation ais.Generation
	sets       []cmap.Group
}

func historyOf(m *cmap.Map, k slotKey) history {
	return history{m.Generation(), m.Groups(k.Slot, int(k.Copies))}
}

func momentOf(s ais.Stamp) replica.Moment {
	return replica.MomentOf(ais.Generation(s.Generation()), ais.MapVersion(s.MapVersion()))
}

// throughout reports whether ok holds for every replica set from the map of a stamp to a later map. A write keeps its
// stamp when the set changes under it, so any of those sets may be the one that acknowledged it. The first set stands
// for all earlier ones, because its members were in sync.
func (h history) throughout(from ais.Stamp, to ais.MapVersion, ok func(set int) bool) bool {
	for i, set := range h.sets {
		ended := i+1 < len(h.sets) && replica.MomentOf(h.generation, h.sets[i+1].Version) <= momentOf(from)
		if ended || i > 0 && set.Version > to {
			continue
		}
		if set.Version == 0 || !ok(i) { // version 0 lists all targets, whatever they hold
			return false
		}
	}
	return true
}

// setOf returns the replica set under which a record was stamped, or -1 if the history does not tell.
func (h history) setOf(s ais.Stamp) int {
	for i, set := range slices.Backward(h.sets) {
		if set.Version != 0 && replica.MomentOf(h.generation, set.Version) <= momentOf(s) {
			return i
		}
	}
	return -1
}

// together reports whether two nodes were in one replica set.
func (h history) together(a, b ais.NodeID) bool {
	return slices.ContainsFunc(h.sets, func(set cmap.Group) bool { return slices.Contains(set.Nodes, a) && slices.Contains(set.Nodes, b) })
}

// confirm derives a confirmation from a replica's newest record and its commit watermark under a map. It also returns
// the nodes that must have stored the record.
func (h history) confirm(k slotKey, newest, watermark ais.Stamp, under ais.MapVersion) (confirmation, []ais.NodeID) {
	c := confirmation{Key: k, Stamp: newest, Map: under, Exact: true}
	if watermark.Less(newest) {
		c.Stamp, c.Exact = watermark, false
	}
	if c.Stamp.IsZero() || ais.Generation(c.Stamp.Generation()) != h.generation {
		return c, nil
	}
	return c, slices.DeleteFunc(slices.Clone(h.sets[len(h.sets)-1].Nodes), func(id ais.NodeID) bool {
		return !h.throughout(c.Stamp, under, func(i int) bool { return slices.Contains(h.sets[i].Nodes, id) })
	})
}

// claim is what a target says about its replica of a slot.
type claim struct {
	history
	witness []bool // for each replica set: it holds all that the set acknowledged
	inSync  bool
	trimmed bool // it has kept its records since the settled map, but the history was trimmed while it was away
}

// covers reports whether the replica claims a record that was committed under a map.
func (c claim) covers(record ais.Stamp, committed ais.MapVersion) bool {
	return c.throughout(record, committed, func(i int) bool { return c.witness[i] })
}

// sawPurges reports whether the replica had every tombstone that was purged. Any other replica may hold deleted
// records without harm, because it drops or compares them before it counts as in sync.
func (c claim) sawPurges() bool {
	return c.sets[0].Version != 0 && (c.witness[0] || c.trimmed)
}

// suspect reports whether a confirmation is a reason to compare records, and after which stamp. A replica that is
// behind is compared in full. One that is not can still lack a record above its watermark, because records arrive out
// of order; unless it is in sync, its backfill fetches those.
func (c claim) suspect(at position, confirmed confirmation) (after ais.Stamp, ok bool) {
	if at.Frontier.Less(confirmed.Stamp) {
		return ais.Stamp{}, c.sawPurges() || c.covers(confirmed.Stamp, confirmed.Map)
	}
	return at.Watermark, c.inSync && at.Watermark.Less(confirmed.Stamp)
}

// mustHold reports whether the replica must hold a record of its peer, or a newer one. Up to its watermark it may have
// purged the newer one. A trimmed history no longer shows when the replica was away, so only the confirmed record counts.
func (c claim) mustHold(theirs record, at position, confirmed confirmation) bool {
	claimed := c.covers(theirs.Stamp, confirmed.Map) || c.trimmed && theirs.Stamp == confirmed.Stamp
	return claimed && at.Watermark.Less(theirs.Stamp) && !confirmed.Stamp.Less(theirs.Stamp)
}

// mayHaveLost reports whether the replica must give up a claim if it lacks a record of a witness. If the peer is in
// sync, a takeover copies the record instead. No tombstone for it can have been purged: the peer has those of the
// record's own replica set, and none is purged while the history has a later one.
func (c claim) mayHaveLost(theirs record, peer ais.NodeID, peerInSync bool) bool {
	without := func(set cmap.Group) bool { return !slices.Contains(set.Nodes, peer) }
	i := c.setOf(theirs.Stamp)
	return i >= 0 && c.witness[i] && !without(c.sets[i]) && (!peerInSync || slices.ContainsFunc(c.sets, without))
}

// copiedFrom reports whether a replica claims a replica set through a backfill, and a peer was in that set.
func (c claim) copiedFrom(set int, self, peer ais.NodeID) bool {
	nodes := c.sets[set].Nodes
	return c.witness[set] && c.sets[set].Version != 0 && !slices.Contains(nodes, self) && slices.Contains(nodes, peer)
}

// lacks reports whether a record is missing from those that a target has of the same name.
func lacks(mine []record, theirs record) bool {
	upload := theirs.Key
	upload.Part = 0
	outdated := false
	for _, r := range mine {
		if r.Key == theirs.Key && !r.Stamp.Less(theirs.Stamp) || r.Key == upload && r.Deleted && theirs.Key.Part != 0 {
			return false
		}
		outdated = outdated || r.Key == theirs.Key && !r.Deleted
	}
	return outdated || !theirs.Deleted // each replica purges its tombstones on its own
}

// missedDelete reports whether a record proves that the replica has lost a tombstone, given that the peer has nothing
// under the record's key. The record must be known as committed on both: otherwise it may never have been acknowledged.
func (c claim) missedDelete(mine record, at position, confirmed confirmation, peerWatermark ais.Stamp) bool {
	committed := at.Watermark
	if c.inSync { // a takeover copies the records of an in-sync replica before any watermark passes them
		committed = at.Frontier
	}
	return c.sawPurges() && at.Frontier.Less(confirmed.Stamp) && !mine.Deleted && mine.Key.Part == 0 &&
		!committed.Less(mine.Stamp) && !peerWatermark.Less(mine.Stamp)
}
