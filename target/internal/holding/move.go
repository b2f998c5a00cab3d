package holding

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
// backfill then brings it what the other disks have.
func (v *Verdict) Plan(inUse Counts) (transfers []Transfer, ok bool) {
	unchanged, returned, held := true, false, Counts(0)
	for i := range v.Disks {
		d := &v.Disks[i]
		replicas, writes := v.assigned(d.Aim)
		replicasNow, writesNow := v.assigned(d.Position)
		if !d.Readable || d.Unsettled {
			return nil, false
		}
		unchanged = unchanged && replicas == replicasNow && writes == writesNow
		returned = returned || d.Aim == 0 && d.Claim.spanned()&^d.Claim.Open()&inUse != 0
		held |= d.Held
	}
	if unchanged {
		return nil, true
	}
	for _, p := range v.Position.Periods {
		held |= Above(p.Place)
	}
	if held&inUse&^v.surplus()&^v.InSync != 0 {
		return nil, returned
	}
	for to := range v.Disks {
		for copies := 1; copies <= ais.CopiesMax; copies++ {
			from, claim := v.source(to, copies), v.Disks[to].Claim
			if from < 0 {
				continue
			}
			exact := !claim.Open().Has(copies)
			if exact && (claim.Current & inUse).Has(copies) {
				return nil, false // Step withdraws that claim first
			}
			i := slices.IndexFunc(transfers, func(t Transfer) bool { return t.From == from && t.To == to && t.Exact == exact })
			if i < 0 {
				i, transfers = len(transfers), append(transfers, Transfer{From: from, To: to, Exact: exact})
			}
			transfers[i].Counts |= 1 << copies
		}
	}
	return transfers, true
}

// source returns the disk from which another gets a copy count for its position in the aim, or -1.
func (v *Verdict) source(to, copies int) int {
	aim := v.Disks[to].Aim
	switch replicas, writes := v.assigned(aim); {
	case !(v.InSync & writes &^ v.Roles[to].InSync).Has(copies):
	case replicas.Has(copies):
		return v.Lead(copies)
	case !v.Roles[to].Write.Has(copies): // it is to stand in for an absent node, in place of the disk that does now
		from := slices.IndexFunc(v.Disks, func(d Disk) bool { return d.Position == aim && (d.Claim.Open() & d.Claim.Current).Has(copies) })
		if from >= 0 && !v.lags(from, copies) {
			return from
		}
	}
	return -1
}

// Replaced returns the counts that are in sync, and of which a disk has outdated records. The move drops those, so their
// replacement must be verified first: one of them may be the last intact copy.
func (v *Verdict) Replaced() (counts Counts) {
	for i := range v.Disks {
		counts |= v.Disks[i].outdated()
	}
	return counts & v.InSync
}

// Leaves reports whether a disk holds a replica now, and none in the aim.
func (v *Verdict) Leaves(disk int) bool {
	replicas, _ := v.assigned(v.Disks[disk].Aim)
	return (v.Roles[disk].Replica &^ replicas).Has(v.Most)
}

// Clean returns the effect that makes a disk ready for its exact transfers.
func (v *Verdict) Clean(disk int, transfers []Transfer) Effect {
	d, counts := v.Disks[disk], Counts(0)
	for _, t := range transfers {
		if t.To == disk && t.Exact {
			counts |= t.Counts
		}
	}
	if v.Roles[disk].Write == 0 && d.Held&d.Claim.Current&^counts == 0 && counts != 0 {
		counts = All
	}
	e := Effect{}
	e.drop(&d, counts)
	e.After = d.Claim
	return e
}
