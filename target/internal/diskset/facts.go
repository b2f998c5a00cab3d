package diskset

import (
	"encoding/binary"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
	"github.com/ais/ais/target/replica"
)

// stored is what the store and the identity of one disk say about a slot.
type stored struct {
	volume.LedgerEntry
	position  int
	aim       int
	marked    claims.Marked  // invariant: zero if there is a claim
	doubted   claims.Counts  // see volume.Doubts
	returning bool           // the disk has missed writes, and its claim does not say so
	lostAt    replica.Moment // invariant: 0 unless it is returning and its records are needed
}

func (x *stored) hasClaim() bool { return x.Claim != "" }

// lastDamaged returns the last map whose writes damage may have taken.
func (x *stored) lastDamaged() replica.Moment {
	if x.IntactFrom == 0 {
		return claims.Forever
	}
	return replica.Moment(x.IntactFrom - 1)
}

func (st *state) read(d *Disk, slot ais.Slot) stored {
	a := st.arrangement
	var x stored
	x.position = st.capPosition(a.LayoutOf(slot).Position(slot, d.Path.ID))
	x.aim = x.position
	if len(a.Earlier) > 0 {
		x.aim = st.capPosition(a.Aim.Position(slot, d.Path.ID))
	}
	store := d.lastOpen.Load()
	if store == nil {
		return x
	}
	x.LedgerEntry = store.Ledger().Entry(slot)
	x.doubted = claims.All.Intersect(claims.Counts(store.Doubts().Counts(slot)))
	x.returning = st.returning(d)
	if x.hasClaim() && !x.returning {
		return x
	}

	restored := st.lastRestore(d)
	loss := a.MissedOf(d.Path.ID)
	if loss != nil && loss.Slots.Has(slot) {
		x.returning = true
		// A later settled map allowed tombstones to be purged, and a later restore has undone what the disk claims.
		lostAt := replica.Moment(loss.Since)
		if lostAt >= st.settled() && lostAt > restored && lostAt != claims.Forever {
			x.lostAt = lostAt
		}
	}
	if !x.hasClaim() {
		x.marked = claims.Marked{
			Copy:     readMark(store, slot),
			Unused:   st.unused,
			Returned: x.returning,
			Lost:     st.lastLoss(slot),
			Restored: restored,
		}
	}
	return x
}

// capPosition maps all positions that are too late for any role to one, so that more slots share a view.
func (st *state) capPosition(position int) int {
	if position == claims.Unplaced {
		return position
	}
	return min(position, st.most)
}

// readMark reads the in-sync mark of an earlier release.
func readMark(store *volume.Store, slot ais.Slot) replica.Copy {
	mark, _ := store.Mark(slot)
	return replica.Copy{
		Whole: replica.Moment(mark.Version),
		Above: mark.Above,
		Doubt: mark.Doubt,
		Since: replica.Moment(store.Since(slot)),
	}
}

// facts returns the input of package claims for one slot.
func (st *state) facts(position *cmap.Position, awaited bool, disks []stored) claims.Facts {
	f := claims.Facts{Map: st.m, Position: position, Most: st.most, Awaited: awaited, Outside: st.outside, Disks: slices.Clone(st.common)}
	for i, x := range disks {
		d := &f.Disks[i]
		d.Position = x.position
		d.Aim = x.aim
		d.Held = claims.Counts(x.Counts)
		d.Claim = x.trueClaim(&f, d)
		d.Claim = f.Lapsed(d)

		// A read sees a bucket's records of all counts, so outdated records affect every count that the bucket has had.
		affected := st.buckets.Converted(d.Outdated()).Without(d.Claim.Current)
		d.Held = d.Held.Union(affected)
	}
	for _, x := range disks {
		if x.doubted != claims.None {
			f.Doubted = f.Doubted.Union(f.AbsentUpTo(x.lastDamaged()).Intersect(x.doubted))
		}
	}
	return f
}

// trueClaim returns the stored claim, less what damage or an absence has made untrue since it was written.
func (x *stored) trueClaim(f *claims.Facts, d *claims.Disk) claims.Claim {
	claim := claims.Decode(x.Claim)
	if !x.hasClaim() && d.Readable {
		claim = claims.Migrate(f, d, x.marked)
		claim.Damage = x.Damage // the mark allows for it
	}
	claim = claim.Damaged(x.Damage, replica.Moment(x.IntactFrom))
	if x.returning {
		needed := x.lostAt != 0
		claim = claim.Returned(needed, x.lostAt)
	}
	return claim
}

// viewKey encodes the facts that can differ between the slots of one state. It is never stored.
type viewKey []byte

func (k viewKey) withPosition(p *cmap.Position, disks int) viewKey {
	k = k.with(uint64(p.Rank), uint64(p.BestRank), uint64(p.Settled), uint64(len(p.Periods)))
	for _, period := range p.Periods {
		k = k.with(uint64(period.Version), uint64(period.Place), uint64(period.Other), uint64(period.Fewest))
		k = k.withFlag(period.Empty)
	}
	for j := range min(disks, len(p.Local)) {
		k = k.with(uint64(p.Local[j]), uint64(p.Lasting[j]))
	}
	return k
}

func (k viewKey) withDisk(x *stored) viewKey {
	k = k.with(uint64(x.position), uint64(x.aim), uint64(x.Counts), uint64(x.Damage), uint64(x.lostAt))
	k = k.withFlag(x.returning).with(uint64(x.doubted))
	k = k.with(uint64(len(x.Claim)))
	if x.hasClaim() {
		return append(k, x.Claim...)
	}
	k = k.with(uint64(x.marked.Whole), uint64(x.marked.Above), uint64(x.marked.Since), uint64(x.marked.Lost))
	return k.withFlag(x.marked.Doubt)
}

func (k viewKey) with(numbers ...uint64) viewKey {
	for _, n := range numbers {
		k = binary.AppendUvarint(k, n)
	}
	return k
}

func (k viewKey) withFlag(flag bool) viewKey {
	if flag {
		return append(k, 1)
	}
	return append(k, 0)
}
