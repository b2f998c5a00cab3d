package holding

import (
	"math/bits"
	"slices"

	"github.com/ais/ais/replica"
)

// Occasion is what Step needs to know beside the facts.
type Occasion struct {
	InUse Counts         // the copy counts that buckets have, read after the map was
	Next  replica.Moment // the node has accepted no write under this map or a later one
	// Report: the node is about to report that it is in sync. The history may then be shortened, so each disk that is in
	// sync must first say so in its claim.
	Report bool
	// Verified: the resilver has read the records of the in-sync disk, and repaired them.
	Verified bool
}

// Effect is what one disk must do, in this order, each part durably: write Before if there is a Drop, drop, and write
// After. A crash may end it after any part.
type Effect struct {
	Before Claim
	Drop   Counts // the records of buckets that have only these counts; All drops the slot
	After  Claim
	// Verify: outdated records stay only because their replacement is not verified.
	Verify bool
}

// Step returns what each disk must do to agree with the map and the order of the disks. It can be repeated at any time.
func Step(f Facts, o Occasion) []Effect {
	f.Disks = slices.Clone(f.Disks)
	effects := make([]Effect, len(f.Disks))
	for i := range f.Disks {
		d := &f.Disks[i]
		if effects[i].Before = d.Claim; d.Readable && d.Unsettled {
			// Other nodes have had these records since the settled map, and may have purged their tombstones.
			effects[i].drop(d, All&^Above(f.Position.Settled))
		}
	}
	v := Judge(f)
	for i := range f.Disks {
		if d := f.Disks[i]; d.Readable {
			v.release(&effects[i], &d, o)
			if d.Held == 0 && effects[i].Drop != 0 && v.Member&o.InUse&d.Claim.Open() == 0 {
				effects[i].Drop, d.Claim = All, d.Claim.withdrawn(All)
				effects[i].Before = d.Claim
			}
			effects[i].After = v.extend(&d, o)
		} else {
			effects[i].After = d.Claim
		}
	}
	return effects
}

// drop withdraws the claim for some counts and drops their records, if the disk has any.
func (e *Effect) drop(d *Disk, counts Counts) {
	if d.Held == 0 || (d.Held|d.Rewritten)&counts == 0 {
		return
	}
	d.Claim, d.Held = d.Claim.withdrawn(counts), d.Held&^counts
	e.Before, e.Drop = d.Claim, e.Drop|counts
}

// release takes from a disk what it is not assigned, once the assigned disks have it.
func (v *Verdict) release(e *Effect, d *Disk, o Occasion) {
	_, writes := v.assigned(d.Position)
	_, coming := v.assigned(d.Aim)
	for i, r := range v.Roles { // the copy to another disk may find damage that only this disk can repair
		aimed, _ := v.assigned(v.Disks[i].Aim)
		coming |= aimed &^ r.InSync & v.Member & o.InUse
	}
	var unverified Counts
	if d.Position == Unplaced && !o.Verified { // a returned disk may have the last intact copy
		unverified = d.outdated() & v.Member & o.InUse &^ coming
	}
	if writes != 0 { // a bucket could be converted to one of these counts, and would find its outdated records here
		coming = 0
	}
	replaced := (v.Full | v.surplus() | All&^o.InUse) &^ writes
	// A bucket that is converted is read with its lower count, so a disk that stays open for one keeps all higher ones.
	replaced &^= Above(bits.TrailingZeros32(uint32(d.Claim.Open()&o.InUse&^replaced)) - 1)
	// A disk that gets no writes misses deletes, whose tombstones are purged once the node is in sync.
	d.Claim = d.Claim.withdrawn(replaced | v.InSync&^writes&^d.Claim.Open())
	e.Verify = replaced&unverified != 0
	e.drop(d, replaced&^coming&^unverified)
}

// extend opens a disk for the counts that it is assigned, and claims what is known without a backfill.
func (v *Verdict) extend(d *Disk, o Occasion) Claim {
	_, writes := v.assigned(d.Position)
	d.Claim = d.Claim.with(Span{Counts: writes &^ d.Claim.Open(), From: o.Next, To: Forever})
	d.Claim.Current |= (writes | All&^o.InUse) &^ d.Held
	inSync, complete := v.inSync(d), Counts(0)
	if o.Report {
		complete = inSync
	}
	// No write has a count that no bucket has. But a bucket may be converted to it, and is then read with the lower count
	// at first, and with its records of both counts.
	for place := len(v.Position.Local) - 1; place >= 0 && d.outdated() == 0 && Above(place)&o.InUse&^inSync == 0; place-- {
		complete |= Above(place) & v.Member & writes &^ inSync
	}
	return d.Claim.with(Span{Counts: complete, Complete: true, To: v.moment(v.Map.Version()) - 1})
}

// Backfilled returns the claim of a disk after a backfill under the map of the facts, for the counts above a place. The
// facts must not have changed since the backfill began.
func (v *Verdict) Backfilled(disk, above int) Claim {
	counts, now := v.Roles[disk].Replica&v.Member&Above(above)&^v.Roles[disk].InSync, v.moment(v.Map.Version())
	return v.Disks[disk].Claim.Checked(counts).with(Span{Counts: counts, Complete: true, To: now}, Span{Counts: counts, From: now + 1, To: Forever})
}
