package holding

import (
	"github.com/ais/ais"
	"github.com/ais/ais/replica"
)

// Alone reports, for each replica set in a slot's history, whether one disk holds all that the set acknowledged.
func (v *Verdict) Alone(disk int, st *replica.Standing, self ais.NodeID) []bool {
	return v.witness(v.Disks[disk].usable(nil), v.Roles[disk].InSync, st, self, true)
}

// MayHold reports whether a disk has records or a claim for a copy count, or cannot be asked.
func (v *Verdict) MayHold(disk, copies int) bool {
	d := &v.Disks[disk]
	return !d.Readable || d.Held.Has(copies) || d.Claim.spanned().Has(copies)
}

// Backfills reports whether a disk that is to hold a replica is not in sync, and has a source that is not away.
func (v *Verdict) Backfills(inUse Counts, copies int) bool {
	return v.Lacks(inUse).Has(copies) && v.Position.Rank < copies && v.Unfilled(inUse) < copies
}

// Moves reports whether the resilver has yet to bring a replica to another disk.
func (v *Verdict) Moves(copies int) bool {
	for i := range v.Disks {
		aimed, _ := v.assigned(v.Disks[i].Aim)
		if aimed.Has(copies) && !v.Roles[i].Replica.Has(copies) {
			return v.Member.Has(copies)
		}
	}
	return false
}
