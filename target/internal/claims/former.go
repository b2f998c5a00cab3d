package claims

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/replica"
)

// A former replica may drop a slot before the map settles, once the slot alone meets the conditions for that. It then
// stands as if it had lost the records: it is no witness, and waives.

// former returns the counts for which the node is neither a replica nor due to become one again when it is alive. They
// include every lower count, because a bucket can be converted to one.
func (f *Facts) former() Counts {
	return All.Without(Above(f.Position.Rank)).Without(f.member())
}

// Releasable returns the counts in use whose replicas must all have replaced this node before it drops anything. It
// returns None if there is nothing to drop. converting are the counts between which records are being moved.
func (v *Verdict) Releasable(inUse, converting Counts) Counts {
	former := v.former().Intersect(inUse)
	splitsBucket := former.Overlaps(converting) && !former.HasAll(converting)
	newGeneration := v.Map.Everyone() != nil // any node may have the only copy
	if splitsBucket || newGeneration || !former.Overlaps(v.held()) {
		return None
	}
	return former
}

// WasComplete reports whether a disk claims all writes up to some map. None does once the node has dropped the slot.
func (f *Facts) WasComplete(copies int) bool {
	return slices.ContainsFunc(f.appendUsable(nil), func(s Span) bool { return s.Complete && s.Counts.Has(copies) })
}

// Successors returns the nodes that replace a former replica, or false if they are fewer than the copies.
func Successors(st *replica.Standing) ([]ais.NodeID, bool) {
	return st.Group(), len(st.Group()) == st.Copies
}

// Replaces reports whether the node is a complete replica in its own right. A stand-in would not await a lost disk for
// the older records.
func (v *Verdict) Replaces(copies int) bool {
	return v.Full.Has(copies) && v.Position.Rank < copies
}
