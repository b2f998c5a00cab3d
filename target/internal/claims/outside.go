package claims

import (
	"slices"

	"github.com/ais/ais/cmap"
)

// A map that settles without a node proves that the others had its records then, but not that they still have them when
// it returns. So the node drops nothing. Its records become outdated, like those of a disk that returns:
//
//	C is out, and the map settles on A and B   C withdraws its claims, and its slots are dormant
//	C returns to a slot's replica set          A is a witness: C removes what A lacks, and backfills the rest
//	or A and B have died                       reads fail until both are forgotten, and then C's records are used
//	a map settles with C                       C drops the slots that it assigns to others

// Dormant reports whether a slot's outdated records cannot be checked yet. The node has been in none of its replica sets
// since the settled map, so the replicas still purge tombstones, and a check would not stay true.
func (f *Facts) Dormant() bool {
	wasReplica := func(p cmap.Period) bool { return p.Place < f.Most }
	return f.Outside && f.Map.Cut() == f.Map.Settled() && !slices.ContainsFunc(f.Position.Periods, wasReplica)
}

// Lapsed returns the claim of a disk, less what an absence of its node has made untrue.
func (f *Facts) Lapsed(d *Disk) Claim {
	settledOver := f.Outside && d.Unsettled && d.Held != None
	missesDeletes := f.Dormant() && d.Held.Overlaps(d.Claim.Current)
	if settledOver || missesDeletes {
		return d.Claim.withdrawn(All)
	}
	return d.Claim
}
