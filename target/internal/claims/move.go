package claims

import (
	"slices"

	"github.com/ais/ais"
)

// Transfer is one copy of a resilver. The destination then takes the claim of the source (Claim.Copied).
type Transfer struct {
	From, To int
	Counts   Counts
	// Exact: the destination gets no writes yet. Its outdated records must be dropped first, and in the end it must equal
	// the source.
	Exact bool
}

// Plan returns what must be copied before the slot's order of disks becomes the aim, or false if the slot must wait for
// a backfill or a settled map. A disk that has returned with needed records takes its position without a copy; the
// backfill then brings it what the other disks have. A slot that is yet to be backfilled switches likewise, because it may
// not fit where it is.
func (v *Verdict) Plan(inUse Counts) (transfers []Transfer, ok bool) {
	notReady := func(d Disk) bool { return !d.Readable || d.Unsettled }
	reassigned := func(d Disk) bool { return v.assigned(d.Aim) != v.assigned(d.Position) }
	switch {
	case slices.ContainsFunc(v.Disks, notReady):
		return nil, false
	case !slices.ContainsFunc(v.Disks, reassigned):
		return nil, v.replacesSpares(inUse)
	case !v.InSync.HasAll(v.toPreserve(inUse)):
		return nil, v.firstDiskReturned(inUse) || v.backfillsAll(inUse)
	default:
		return v.transfers(inUse)
	}
}

// replacesSpares reports whether Replaced includes all spare records, so that the move verifies their replacement.
func (v *Verdict) replacesSpares(inUse Counts) bool {
	served := v.Member.Intersect(inUse)
	for i := range v.Disks {
		d := &v.Disks[i]
		replaced := d.Outdated().Intersect(v.InSync)
		if !replaced.HasAll(d.spare().Intersect(served)) {
			return false
		}
	}
	return true
}

// toPreserve returns the counts in use for which the node may have acknowledged writes.
func (v *Verdict) toPreserve(inUse Counts) Counts {
	counts := v.held()
	for _, p := range v.Position.Periods {
		counts = counts.Union(Above(p.Place))
	}
	return counts.Intersect(inUse).Without(v.surplus())
}

// firstDiskReturned reports whether the first disk of the aim claims earlier writes, and gets no new ones.
func (v *Verdict) firstDiskReturned(inUse Counts) bool {
	return slices.ContainsFunc(v.Disks, func(d Disk) bool {
		closed := d.Claim.spanned().Without(d.Claim.Open())
		return d.Aim == 0 && closed.Overlaps(inUse)
	})
}

// backfillsAll reports whether the node has no in-sync or outdated records, and backfills every count that it lacks.
func (v *Verdict) backfillsAll(inUse Counts) bool {
	behind := v.Member.Intersect(inUse).Without(v.InSync)
	outdated := slices.ContainsFunc(v.Disks, func(d Disk) bool { return d.Outdated() != None })
	if behind == None || outdated || v.InSync.Overlaps(v.held()) {
		return false
	}
	return v.Backfills(inUse, behind.lowest())
}

// transfers is Plan for a slot that is in sync.
func (v *Verdict) transfers(inUse Counts) (transfers []Transfer, ok bool) {
	for to := range v.Disks {
		claim := v.Disks[to].Claim
		for copies := 1; copies <= ais.CopiesMax; copies++ {
			from := v.source(to, copies)
			if from == noDisk {
				continue
			}
			exact := !claim.Open().Has(copies)
			if exact && claim.Current.Has(copies) && inUse.Has(copies) {
				return nil, false // Step withdraws that claim first
			}
			transfers = addTransfer(transfers, Transfer{From: from, To: to, Counts: Only(copies), Exact: exact})
		}
	}
	return transfers, true
}

// addTransfer joins transfers that differ only in their counts.
func addTransfer(transfers []Transfer, next Transfer) []Transfer {
	for i, t := range transfers {
		if t.From == next.From && t.To == next.To && t.Exact == next.Exact {
			transfers[i].Counts = t.Counts.Union(next.Counts)
			return transfers
		}
	}
	return append(transfers, next)
}

// source returns the disk from which another gets a copy count for its position in the aim, or noDisk.
func (v *Verdict) source(to, copies int) int {
	aim := v.Disks[to].Aim
	aimed := v.assigned(aim)
	wanted := aimed.writes.Without(v.Roles[to].InSync)
	if !wanted.Has(copies) || !v.InSync.Has(copies) {
		return noDisk
	}
	if aimed.replicas.Has(copies) {
		return v.Lead(copies)
	}

	// It is to stand in for an absent node. Unless it does so already, it takes over from the disk in that position.
	if v.Roles[to].Write.Has(copies) {
		return noDisk
	}
	from := slices.IndexFunc(v.Disks, func(d Disk) bool {
		return d.Position == aim && d.Claim.Open().Has(copies) && d.Claim.Current.Has(copies)
	})
	if from < 0 || v.lags(from, copies) {
		return noDisk
	}
	return from
}

// Replaced returns the counts that are in sync, and of which a disk has outdated records. The move drops those, so their
// replacement must be verified first: one of them may be the last intact copy.
func (v *Verdict) Replaced() Counts {
	outdated := None
	for i := range v.Disks {
		outdated = outdated.Union(v.Disks[i].Outdated())
	}
	return outdated.Intersect(v.InSync)
}

// Clean returns the effect that makes a disk ready for its exact transfers.
func (v *Verdict) Clean(disk int, transfers []Transfer) Effect {
	counts := None
	for _, t := range transfers {
		if t.To == disk && t.Exact {
			counts = counts.Union(t.Counts)
		}
	}
	d := v.Disks[disk]
	usable := d.Held.Intersect(d.Claim.Current)
	keepsNothing := v.Roles[disk].Write == None && counts.HasAll(usable)
	if counts != None && keepsNothing {
		counts = All
	}
	var e Effect
	e.drop(&d, counts)
	e.After = d.Claim
	return e
}

// Transferred returns the claim of a disk once all transfers are complete.
func (v *Verdict) Transferred(disk int, transfers []Transfer) Claim {
	claim := v.Disks[disk].Claim
	for _, t := range transfers {
		if t.To == disk {
			claim = claim.Copied(v.Disks[t.From].Claim, t.Counts)
		}
	}
	return claim
}

// Leaves reports whether a disk holds a replica now, and none in the aim.
func (v *Verdict) Leaves(disk int) bool { return v.Yields(disk).Has(v.Most) }

// Gains returns the counts of which a disk holds a replica in the aim, and none now.
func (v *Verdict) Gains(disk int) Counts {
	return v.assigned(v.Disks[disk].Aim).replicas.Without(v.Roles[disk].Replica)
}

// Yields returns the counts of which a disk holds a replica now, and none in the aim.
func (v *Verdict) Yields(disk int) Counts {
	return v.Roles[disk].Replica.Without(v.assigned(v.Disks[disk].Aim).replicas)
}

// Moves reports whether the resilver has yet to bring a replica to another disk.
func (v *Verdict) Moves(copies int) bool {
	if !v.Member.Has(copies) {
		return false
	}
	for i := range v.Roles {
		if v.Gains(i).Has(copies) {
			return true
		}
	}
	return false
}
