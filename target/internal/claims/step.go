package claims

import (
	"slices"

	"github.com/ais/ais/target/replica"
)

// Occasion is what Step needs to know beside the facts.
type Occasion struct {
	InUse Counts         // the copy counts that buckets have, read after the map was
	Next  replica.Moment // the node has accepted no write under this map or a later one
	// Report: the node is about to report that it is in sync. The history may then be trimmed, so each disk that is in
	// sync must first say so in its claim.
	Report bool
	// Verified: the resilver has read the records of the in-sync disk, and repaired them.
	Verified bool
	// Replaced: under the map of the facts, Verdict.Replaces holds on every node of Successors.
	Replaced bool
}

func (o Occasion) unused() Counts { return All.Without(o.InUse) }

// Effect is what one disk must do, in this order, each part durably: write Before if there is a Drop, drop, and write
// After. A crash may end it after any part.
type Effect struct {
	Before Claim  // invariant: it claims nothing for the counts in Drop
	Drop   Counts // the records of buckets that have only these counts; All drops the slot
	After  Claim
	// Verify: outdated records stay only because their replacement is not verified.
	Verify bool
}

// DropsClaimed reports whether the effect breaks its invariant, so that a crash would leave a claim without records.
func (e *Effect) DropsClaimed() bool {
	claimed := e.Before.Current.Union(e.Before.spanned())
	return e.Drop.Overlaps(claimed)
}

// Step returns what each disk must do to agree with the map and the order of the disks. It can be repeated at any time.
func Step(f Facts, o Occasion) []Effect {
	f.Disks = slices.Clone(f.Disks)
	effects := make([]Effect, len(f.Disks))

	// Other nodes have had these records since the settled map, and may have purged their tombstones. A node that
	// was out keeps them as outdated ones: see Lapsed.
	settledElsewhere := All.Without(Above(f.Position.Settled))
	for i := range f.Disks {
		d := &f.Disks[i]
		effects[i].Before = d.Claim
		if d.Readable && d.Unsettled && !f.Outside {
			effects[i].drop(d, settledElsewhere)
		}
		if d.Readable && o.Replaced {
			effects[i].drop(d, f.former())
		}
	}

	// Each disk is changed in a copy, so no disk's effect relies on another's, which may fail.
	v := Judge(f)
	for i, d := range f.Disks {
		e := &effects[i]
		if d.Readable {
			v.release(e, &d, o)
			v.dropEmptySlot(e, &d, o)
			v.extend(&d, o)
		}
		e.After = d.Claim
	}
	return effects
}

// Droppable returns, for each disk, the further counts that Step would drop if they were in Disk.Rewritten. It leaves out
// those above the disk's records, because a disk gives up lower counts first.
func Droppable(f Facts, o Occasion) []Counts {
	actual := Step(f, o)
	f.Disks = slices.Clone(f.Disks)
	for i := range f.Disks {
		d := &f.Disks[i]
		d.Rewritten = All.Without(AtLeast(max(1, d.Held.Highest())))
	}
	droppable := make([]Counts, len(f.Disks))
	for i, e := range Step(f, o) {
		droppable[i] = e.Drop.Without(actual[i].Drop).Intersect(f.Disks[i].Rewritten)
	}
	return droppable
}

// drop withdraws the claim for some counts and drops their records, if the disk has any.
func (e *Effect) drop(d *Disk, counts Counts) {
	mayHold := d.Held.Union(d.Rewritten)
	if d.Held == None || !mayHold.Overlaps(counts) {
		return
	}
	d.Claim = d.Claim.withdrawn(counts)
	e.Before = d.Claim
	d.Held = d.Held.Without(counts)
	e.Drop = e.Drop.Union(counts)
}

// release takes from a disk what it is not assigned, once the assigned disks have it.
func (v *Verdict) release(e *Effect, d *Disk, o Occasion) {
	writes := v.assigned(d.Position).writes
	released := v.released(d, o)

	// Records can outlast their claim for two reasons. Both depend on the claim as it is before this step.
	keptForMove := v.moving(d, o)
	unverified := None
	if !o.Verified {
		served := v.Member.Intersect(o.InUse)
		unverified = d.spare().Intersect(served).Without(keptForMove)
	}
	if writes != None {
		// A bucket could be converted to one of these counts, and would find its outdated records here.
		keptForMove = None
	}
	kept := keptForMove.Union(unverified)

	// A disk that gets no writes misses deletes, whose tombstones are purged once the node is in sync.
	missesDeletes := v.InSync.Without(writes).Without(d.Claim.Open())
	d.Claim = d.Claim.withdrawn(released.Union(missesDeletes))
	e.Verify = released.Overlaps(unverified)
	e.drop(d, released.Without(kept))
}

// released returns the counts for which the node no longer needs a disk.
func (v *Verdict) released(d *Disk, o Occasion) Counts {
	dispensable := v.Full.Union(v.surplus()).Union(o.unused())
	released := dispensable.Without(v.assigned(d.Position).writes)

	// A bucket that is converted is read with its lower count, so a disk that stays open for one keeps all higher ones.
	staysOpen := d.Claim.Open().Intersect(o.InUse).Without(released)
	if staysOpen != None {
		released = released.Without(AtLeast(staysOpen.lowest()))
	}
	return released
}

// moving returns the counts that the resilver is to bring to a disk, or has yet to copy to any other. Such a copy may
// find damage that only this disk can repair.
func (v *Verdict) moving(d *Disk, o Occasion) Counts {
	served := v.Member.Intersect(o.InUse)
	moving := v.assigned(d.Aim).writes
	for i, role := range v.Roles {
		toCopy := v.assigned(v.Disks[i].Aim).replicas.Without(role.InSync)
		moving = moving.Union(toCopy.Intersect(served))
	}
	return moving
}

// dropEmptySlot widens a drop to the whole slot, if it leaves no record and no write can arrive meanwhile.
func (v *Verdict) dropEmptySlot(e *Effect, d *Disk, o Occasion) {
	emptied := e.Drop != None && d.Held == None
	getsWrites := d.Claim.Open().Overlaps(v.Member.Intersect(o.InUse))
	if emptied && !getsWrites {
		d.Claim = d.Claim.withdrawn(All)
		e.Before = d.Claim
		e.Drop = All
	}
}

// extend opens a disk for the counts that it is assigned, and claims what is known without a backfill.
func (v *Verdict) extend(d *Disk, o Occasion) {
	writes := v.assigned(d.Position).writes
	notOpen := writes.Without(d.Claim.Open())
	d.Claim = d.Claim.with(openSpan(notOpen, o.Next))

	// Where there are no records, none is outdated.
	empty := writes.Union(o.unused()).Without(d.Held)
	d.Claim = d.Claim.Checked(empty)

	inSync := v.inSync(d)
	complete := None
	if d.Outdated() == None {
		complete = unwritten(o.InUse, inSync).Intersect(v.Member).Intersect(writes)
	}
	if o.Report {
		complete = complete.Union(inSync)
	}
	previousMap := v.moment(v.Map.Version()) - 1
	d.Claim = d.Claim.with(completeSpan(complete, previousMap))
}

// unwritten returns the further counts that a disk may claim because no bucket has them, and so no write. A bucket may
// be converted to one, and is then read with the lower count at first, and with its records of both counts. So the disk
// must be in sync for every higher count in use.
func unwritten(inUse, inSync Counts) Counts {
	highestBehind := inUse.Without(inSync).Highest()
	return Above(highestBehind).Without(inSync)
}
