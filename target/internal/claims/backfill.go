package claims

import (
	"slices"

	"github.com/ais/ais/target/replica"
)

// Lacks returns the counts in use for which a disk that is to hold a replica is not in sync.
func (v *Verdict) Lacks(inUse Counts) Counts { return v.Member.Intersect(inUse).Without(v.Full) }

// Unfilled returns the highest copy count in use that is not backfilled here, or 0. Either the node only stands in for
// one that is down, or no other node has had the records of an awaited disk, or the keys in doubt.
func (v *Verdict) Unfilled(inUse Counts) int {
	noSource := v.Doubted
	if v.Awaited {
		noSource = v.Missing
	}
	for _, p := range v.Position.Periods {
		noSource = noSource.Without(Above(p.Other))
	}
	standIn := None
	if v.Map.Everyone() == nil {
		standIn = v.Member.Without(Above(v.Position.Rank))
	}
	notInSync := inUse.Without(v.InSync)
	return noSource.Union(standIn).Intersect(notInSync).Highest()
}

// Backfills reports whether a disk that is to hold a replica is not in sync, and has a source that is not away.
func (v *Verdict) Backfills(inUse Counts, copies int) bool {
	return v.Lacks(inUse).Has(copies) && v.Position.Rank < copies && v.Unfilled(inUse) < copies
}

// Resumes reports whether a disk has all records up to its commit watermark, so that a backfill can start there. One that
// was out of service is compared in full: it may have come back in an earlier state.
func (v *Verdict) Resumes(disk, copies int) bool {
	spans := slices.DeleteFunc(v.Disks[disk].usable(), func(s Span) bool { return !s.Counts.Has(copies) })
	for _, s := range spans {
		unbroken := slices.ContainsFunc(spans, func(next Span) bool { return next.open() && next.From == s.To+1 })
		reachesSettled := s.To+1 >= v.moment(v.Map.Settled())
		sameGeneration := s.To.Generation() == v.Map.Generation()
		if s.Complete && unbroken && reachesSettled && sameGeneration {
			return true
		}
	}
	return false
}

// TakesWatermark reports whether the commit watermark of a disk may advance. The node must be in sync, and the
// watermark must not pass records that the disk lacks if a backfill could start there.
func (v *Verdict) TakesWatermark(disk, copies int) bool {
	return v.Roles[disk].Write.Has(copies) && v.InSync.Has(copies) && !v.lags(disk, copies)
}

// lags reports whether a disk is not in sync, and its claim lets a backfill start at its watermark.
func (v *Verdict) lags(disk, copies int) bool {
	return !v.Roles[disk].InSync.Has(copies) && v.Resumes(disk, copies)
}

// Backfilled returns the claim of a disk after a backfill under the map of the facts, for the counts above a place. The
// facts must not have changed since the backfill began.
func (v *Verdict) Backfilled(disk, above int) Claim {
	fetched := v.Member.Intersect(Above(above))
	filled := v.Roles[disk].Lacks().Intersect(fetched)
	now := v.moment(v.Map.Version())
	claim := v.Disks[disk].Claim.Checked(filled)
	return claim.with(completeSpan(filled, now), openSpan(filled, now+1))
}

// Behind returns the first map of the writes that a disk stands in for but does not claim, although the lead does. It
// returns 0 if there are none.
func (v *Verdict) Behind(disk, copies int) replica.Moment {
	d := &v.Disks[disk]
	assigned := v.assigned(d.Position)
	standIn := assigned.writes.Without(assigned.replicas)
	if !standIn.Has(copies) || !d.Claim.Open().Has(copies) || v.Outdated.Has(copies) {
		return 0
	}
	lead := v.Lead(copies)
	if v.lags(lead, copies) {
		return 0 // with the lead's claim, a backfill would resume at this disk's watermark
	}
	ownSpans := d.usable()
	leadSpans := v.Disks[lead].usable()
	for i := range v.Position.Periods {
		p := &v.Position.Periods[i]
		owed := Above(p.Place).Intersect(standsIn(d.Position, p))
		onlyOnLead := v.coversPeriod(leadSpans, i).Without(v.coversPeriod(ownSpans, i))
		if owed.Has(copies) && onlyOnLead.Has(copies) {
			return v.moment(p.Version)
		}
	}
	return 0
}
