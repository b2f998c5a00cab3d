package diskset

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
)

// supply ends the doubts of a disk whose copy lacked a volume, as far as the other disks of that copy were in sync. The
// restore withdraws all claims, after which no disk is a witness. So this has to come first, and reads the stored claims.
//
// The lost volume may have had a tombstone that the other disks have purged. So the disk also drops what they lack, or the
// backfill would bring a deleted object back.
type supply struct {
	opt *Options
	st  *state
}

func (s supply) run(ctx context.Context, v *views) error {
	for _, d := range s.st.live {
		store, err := d.Serving()
		if err != nil || store.Shortfall() == nil || store.Doubts().Count() == 0 {
			continue
		}
		supplied := map[ais.Slot]uint32{}
		for _, slot := range s.opt.Scope {
			counts, err := s.slot(ctx, store, slot)
			if err != nil {
				return err
			}
			supplied[slot] = uint32(counts)
		}
		if err := store.Doubts().Narrow(uint32(s.opt.Buckets.InUse()), supplied); err != nil {
			return err
		}
		v.rearrange()
	}
	return nil
}

// slot returns the copy counts for which other disks have all of a slot.
func (s supply) slot(ctx context.Context, lacking *volume.Store, slot ais.Slot) (supplied claims.Counts, _ error) {
	if !lacking.Doubts().Has(slot) {
		return claims.None, nil
	}
	held := claims.Counts(lacking.Ledger().Entry(slot).Counts)
	for _, d := range s.st.live {
		source, err := d.Serving()
		if err != nil || source.Doubts().Has(slot) || s.st.arrangement.MissedOf(d.Path.ID) != nil {
			continue
		}
		entry := source.Ledger().Entry(slot)
		claim := claims.Decode(entry.Claim)
		if entry.Damage > claim.Damage {
			continue
		}
		gained := claim.Unbroken().Without(supplied)
		for copies := 1; copies <= ais.CopiesMax; copies++ {
			if !gained.Intersect(held).Has(copies) {
				continue
			}
			if err := dropUnwitnessed(ctx, lacking, source, slot, copies); err != nil {
				return claims.None, err
			}
		}
		supplied = supplied.Union(gained)
	}
	return supplied, nil
}

// dropUnwitnessed drops the items of which a witness has no record at all.
func dropUnwitnessed(ctx context.Context, store, witness *volume.Store, slot ais.Slot, copies int) error {
	suspects, err := itemsWithout(store, witness, slot, copies, ais.Stamp{})
	if err != nil {
		return err
	}
	for _, it := range slices.DeleteFunc(suspects, isDeletion) {
		theirs, err := witness.ItemsLike(it)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(theirs, func(other volume.Item) bool { return keyOf(&other) == keyOf(&it) }) {
			continue
		}
		if err := store.DropName(ctx, it.Bucket, it.Name, it.Modified, nil); err != nil {
			return err
		}
	}
	return nil
}
