package diskset

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
)

// A record that a returning disk has and a witness lacks must leave the store, because it may have been deleted. But the
// witness may also have lost it: damage to its last write before a crash looks like a torn write. So the object is
// withheld first, unless there is evidence that it was deleted or replaced:
//
//   - The witness has a tombstone or a newer record of the version.
//   - The disk itself has agreed to a purge up to the record's stamp. All replicas then had the record for a minute, and
//     they notice any later loss of it.
//
// For example, disks A and B get x at 12:00 and y at 13:00, and B leaves at once. Its last purge covers x. If A lacks
// both when B returns, x was deleted and is dropped, and y is withheld.
//
// It must not be served instead, even if no tombstone was ever purged: a delete of a key that the home lacks writes none.

// withhold keeps the objects among some items of a disk, of which a witness has neither a tombstone nor a newer record.
func (v *View) withhold(ctx context.Context, opt *Options, disk int, slot ais.Slot, items []volume.Item) error {
	store := v.store(disk)
	for _, it := range slices.Backward(items) { // the newest are the likeliest to be lost, and the room may run out
		wasOnAllReplicas := store.Ledger().Purged(slot, it.Modified)
		if it.Kind != volume.ItemEntry || wasOnAllReplicas || !opt.Buckets.Withholds(it.Bucket) {
			continue
		}
		if err := v.disk(disk).withheld.Keep(ctx, store, &it, opt.Node.HoldersAnswer, opt.Logger); err != nil {
			return err
		}
	}
	return nil
}

// WithholdDenied precedes the drop of items that an in-sync replica lacks. It does nothing for a disk that has stayed in
// service: a replica that starts compares its last writes with that disk, so the items were never acknowledged.
func (s *Set) WithholdDenied(ctx context.Context, store *volume.Store, slot ais.Slot, copies int, items ...volume.Item) error {
	v := s.View(slot, copies)
	disk := slices.Index(v.state.stores, store)
	if disk < 0 {
		return ais.Errorf(ais.Unavailable, "the mountpaths have changed")
	}
	if v.Resumes(disk, copies) {
		return nil
	}
	return v.withhold(ctx, s.opt, disk, slot, items)
}

// withholdReplaced precedes a move that drops the outdated records of a slot. The disks that are in sync are the witness.
func (m *move) withholdReplaced(ctx context.Context, opt *Options) error {
	v := m.view
	suspects, err := v.itemsOn(m.slot, func(disk int) bool { return v.Disks[disk].Outdated() != claims.None })
	if err != nil {
		return err
	}
	witnessed, err := v.itemsOn(m.slot, func(disk int) bool { return v.Roles[disk].InSync.Overlaps(v.InSync) })
	if err != nil {
		return err
	}
	witness := newestOf(slices.Concat(witnessed...))
	for disk, items := range suspects {
		unexplained := slices.DeleteFunc(items, func(it volume.Item) bool {
			return !v.InSync.Has(opt.Buckets.CountOf(&it)) || !witness.lacks(&it)
		})
		if err := v.withhold(ctx, opt, disk, m.slot, unexplained); err != nil {
			return err
		}
	}
	return nil
}

// itemsOn lists some disks, by disk. It includes their items of all copy counts, because a bucket may have been converted.
func (v *View) itemsOn(slot ais.Slot, wanted func(disk int) bool) ([][]volume.Item, error) {
	byDisk := make([][]volume.Item, len(v.Disks))
	for i, d := range v.Disks {
		if !wanted(i) {
			continue
		}
		for copies := 1; copies <= ais.CopiesMax; copies++ {
			if !d.Held.Has(copies) {
				continue
			}
			items, err := Items(v.store(i), slot, copies, ais.Stamp{})
			if err != nil {
				return nil, err
			}
			byDisk[i] = append(byDisk[i], items...)
		}
	}
	return byDisk, nil
}

// OutdatedOn reports whether a disk has outdated records of a slot that await a check or a resilver. Those of a copy
// count that is not in use do not: they may be tombstones that only a purge removes.
func (s *Set) OutdatedOn(d *Disk, slot ais.Slot) bool {
	v := s.View(slot, 1)
	disk := slices.Index(v.state.live, d)
	if disk < 0 {
		return true
	}
	outdated := v.Disks[disk].Outdated()
	return outdated != claims.None && outdated.Overlaps(s.opt.Buckets.InUse())
}

// EraseWithheld removes the withheld objects of a mountpath.
func (s *Set) EraseWithheld(ctx context.Context, id ais.MountpathID) error {
	d, err := s.views.layout().member(id)
	if err != nil {
		return err
	}
	return d.withheld.Erase(ctx)
}

// AbsentSinceStart counts the lost disks whose stores this process has never opened.
func (s *Set) AbsentSinceStart() (disks int) {
	l := s.views.layout()
	for _, d := range l.disks {
		if l.arrangement.StateOf(d.Path) == mountpath.Lost && d.lastOpen.Load() == nil {
			disks++
		}
	}
	return disks
}
