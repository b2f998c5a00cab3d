package diskset

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/claims"
)

// leftovers are the records that disks may hold under a copy count from before a conversion. A disk that was restored
// keeps them until a backfill, which never comes if the node leaves the replica set first. Their store counts them for
// the old count, so the facts of a view do not show that they must go with the new one.
type leftovers []leftover

// leftover is the slots in which one disk has objects or uploads of one converted bucket.
type leftover struct {
	disk   int
	copies int
	slots  *ais.SlotSet
}

// findLeftovers reads the indexes for the slots in which a leftover would be dropped now. It notes in failed the disks
// that cannot tell.
func findLeftovers(st *state, byView map[*View][]ais.Slot, o claims.Occasion, failed []error) leftovers {
	if st.buckets.Converted(claims.All) == claims.None {
		return nil
	}
	suspects := suspectSlots(byView, o)
	var found leftovers
	for disk, store := range st.stores {
		for bucket, copies := range st.buckets.EverConverted(st.m.Settled(), st.latestRecord(disk)) {
			among := suspects[diskCount{disk: disk, copies: copies}]
			if among == nil {
				continue
			}
			slots, err := store.SlotsWith(bucket, among)
			if err != nil {
				failed[disk] = err
				break
			}
			if slots.Count() > 0 {
				found = append(found, leftover{disk: disk, copies: copies, slots: slots})
			}
		}
	}
	return found
}

type diskCount struct{ disk, copies int }

// suspectSlots returns, for each disk and count, the slots in which the disk would drop that count if it had leftovers.
// Invariant: each of those disks has an open store, because no other drops anything.
func suspectSlots(byView map[*View][]ais.Slot, o claims.Occasion) slotGroups[diskCount] {
	suspects := slotGroups[diskCount]{}
	for v, slots := range byView {
		for disk, counts := range claims.Droppable(v.Facts, o) {
			for copies := 1; copies <= counts.Highest(); copies++ {
				if counts.Has(copies) {
					suspects.add(diskCount{disk: disk, copies: copies}, slots)
				}
			}
		}
	}
	return suspects
}

// stepGroup is slots for which claims.Step has the same input.
type stepGroup struct {
	facts claims.Facts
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

func (l leftovers) addedTo(f claims.Facts, slot ais.Slot) claims.Facts {
	f.Disks = slices.Clone(f.Disks)
	for _, x := range l {
		if x.slots.Has(slot) {
			d := &f.Disks[x.disk]
			d.Rewritten = d.Rewritten.Union(claims.Only(x.copies))
		}
	}
	return f
}

func sameRewritten(a, b claims.Disk) bool { return a.Rewritten == b.Rewritten }
