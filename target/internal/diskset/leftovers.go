package diskset

import (
	"iter"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/holding"
)

// leftovers are the objects that disks may hold under a copy count from before a conversion. A disk that was restored
// keeps them until a backfill, which never comes if the node leaves the replica set first. Their store counts them for
// the old count, so the facts of a view do not show that they must go with the new one.
type leftovers []leftover

// leftover is the slots in which one disk has objects of one bucket that now has fewer copies.
type leftover struct {
	disk   int
	copies int
	slots  *ais.SlotSet
}

// findLeftovers reads an index only where a view says that the disk has records, but none with the bucket's count. It
// notes in failed the disks that cannot tell.
func findLeftovers(st *state, views iter.Seq[*View], failed []error) leftovers {
	var found leftovers
	for disk, store := range st.stores {
		if store == nil {
			continue
		}
		unheld := unheldCounts(views, disk)
		for bucket, copies := range st.buckets.Lowered(st.m.Settled(), st.latestRecord(disk)) {
			if !unheld.Has(copies) {
				continue
			}
			slots, err := store.SlotsWith(bucket)
			if err != nil {
				failed[disk] = err
				break
			}
			found = append(found, leftover{disk: disk, copies: copies, slots: slots})
		}
	}
	return found
}

// unheldCounts returns the counts that a disk lacks in some view in which it has records of a higher one.
func unheldCounts(views iter.Seq[*View], disk int) holding.Counts {
	unheld := holding.None
	for v := range views {
		held := v.Disks[disk].Held
		lower := holding.All.Without(holding.Above(held.Highest()))
		unheld = unheld.Union(lower.Without(held))
	}
	return unheld
}

// stepGroup is slots for which holding.Step has the same input.
type stepGroup struct {
	facts holding.Facts
	slots []ais.Slot
}

// split divides slots that share a view by their leftovers, and adds those to the facts.
func (l leftovers) split(v *View, slots []ais.Slot) []stepGroup {
	if len(l) == 0 {
		return []stepGroup{{facts: v.Facts, slots: slots}}
	}
	var groups []stepGroup
	for _, slot := range slots {
		facts := l.addedTo(v.Facts, slot)
		i := slices.IndexFunc(groups, func(g stepGroup) bool { return slices.EqualFunc(g.facts.Disks, facts.Disks, sameRewritten) })
		if i < 0 {
			i = len(groups)
			groups = append(groups, stepGroup{facts: facts})
		}
		groups[i].slots = append(groups[i].slots, slot)
	}
	return groups
}

func (l leftovers) addedTo(f holding.Facts, slot ais.Slot) holding.Facts {
	f.Disks = slices.Clone(f.Disks)
	for _, x := range l {
		if x.slots.Has(slot) {
			d := &f.Disks[x.disk]
			d.Rewritten = d.Rewritten.Union(holding.Only(x.copies))
		}
	}
	return f
}

func sameRewritten(a, b holding.Disk) bool { return a.Rewritten == b.Rewritten }
