package restorecheck

import "github.com/ais/ais"

// claim is what a target says about its replica of a slot.
type claim struct {
	history
	self    ais.NodeID
	witness []bool // for each replica set: it holds all that the set acknowledged
	inSync  bool
	split   bool // see storeSet.split
	trimmed bool // it has kept its records since the settled map, but the history was trimmed while it was away
}

// claims reports whether the replica says that it holds all writes of a replica set.
func (c claim) claims(set int) bool { return c.witness[set] && !c.placeholder(set) }

// covers reports whether the replica claims a record that was committed under a map.
func (c claim) covers(record ais.Stamp, committed ais.MapVersion) bool {
	return c.throughout(record, committed, func(set int) bool { return c.witness[set] })
}

// sawPurges reports whether the replica had every tombstone that was purged. Any other replica may hold deleted
// records without harm, because it drops or compares them before it counts as in sync.
func (c claim) sawPurges() bool {
	return !c.placeholder(0) && (c.witness[0] || c.trimmed)
}

// lacks reports whether a record is missing from those that a target has of the same name.
func lacks(mine []record, theirs record) bool {
	holdsOlderValue := false
	for _, r := range mine {
		if r.standsFor(theirs) {
			return false
		}
		if r.Key == theirs.Key && !r.Deleted {
			holdsOlderValue = true
		}
	}
	if theirs.Deleted {
		return holdsOlderValue // each replica purges its tombstones on its own
	}
	return true
}

// standsFor reports whether a replica that has r needs no other: r is the same, is newer, or closes the part's upload.
func (r record) standsFor(other record) bool {
	if r.Key == other.Key {
		return !r.Stamp.Less(other.Stamp)
	}
	upload := other.Key
	upload.Part = 0
	return r.Key == upload && r.Deleted
}
