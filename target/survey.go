package target

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/tolerance"
)

type slotSurvey struct {
	turn    chan struct{} // holds an item while somebody uses the fields below; a survey pauses, so this is no mutex
	m       *cmap.Map
	version uint64
	classes []int
	listing diskset.Listing
}

// SlotHoldings reports which slots this target holds, and how many objects each bucket has lost here. AddReferences adds
// the coded sets.
func (t *Target) SlotHoldings() *tolerance.Report {
	m, listing := t.surveySlots()
	if m != t.cluster.Load() { // a survey pauses for clients, and one of an older map is incomplete
		m, listing = t.surveySlots()
	}
	r := &tolerance.Report{Node: t.opt.Self, Map: m.Version(), Cut: m.Cut(), Replicas: listing.Replicas, Backlogs: listing.Backlogs,
		Sets: map[ais.BucketID][]ais.SetID{}, Lost: map[ais.BucketID]int{}, Newcomers: t.slots.Newcomers()}
	r.Disks = t.describeDisks(listing) // afterwards: a disk that has just failed is in one of the two
	for _, d := range r.Disks {
		if d.Damaged {
			r.Damaged++
		}
	}
	for _, x := range t.Inspections(0) {
		for _, lost := range x.Lost {
			r.Lost[lost.Bucket]++
		}
	}
	return r
}

func (t *Target) surveySlots() (*cmap.Map, diskset.Listing) {
	y := &t.survey
	y.turn <- struct{}{}
	defer func() { <-y.turn }()
	classes := t.opt.countsInUse(func(b ais.BucketID) uint32 { return 1 << t.opt.Copies(b) })
	m, version := t.cluster.Load(), t.disks.Version()
	if y.m == m && y.version == version && slices.Equal(y.classes, classes) {
		return m, y.listing
	}
	y.m, y.version, y.classes, y.listing = m, version, classes, diskset.Listing{}
	type alike struct {
		view  *diskset.View
		chain *cmap.Group
	}
	for _, class := range classes {
		inventory := t.disks.NewInventory(class)
		known := map[alike][]*ais.SlotSet{}
		for _, slot := range t.scope {
			t.budget.Visit(t.life)
			key := alike{t.disks.View(slot, class), &t.placement(m).Groups(slot, class)[0]}
			lists, ok := known[key]
			if !ok {
				complete := !t.incomplete(t.disks.Replicas(slot, class), class)
				lists = inventory.Lists(key.view, t.standingOf(m, slot, class), complete)
				known[key] = lists
			}
			for _, list := range lists {
				list.Add(slot)
			}
		}
		y.listing.Add(inventory)
	}
	return m, y.listing
}

func (t *Target) describeDisks(listing diskset.Listing) (disks []tolerance.Disk) {
	a := t.disks.Arrangement()
	for _, m := range t.disks.Disks() {
		p := m.Path
		state := p.State()
		d := tolerance.Disk{ID: p.ID, Shares: listing.Shares[p.ID], Offline: !state.Readable() || p.Err() != nil}
		d.Closed = a.ClosedToShards(p)
		d.Drained = d.Offline && m.Drained.Load()
		if st := m.Store(); st != nil {
			d.Damaged = st.InspectionSummary(0).MayLack || t.disks.MayPointIntoFreedSets(m)
		}
		d.Draining = state == mountpath.Disabling || state == mountpath.Detaching
		if missed := a.MissedOf(p.ID); missed != nil {
			d.Missed = missed.Slots.AppendTo(nil)
		}
		disks = append(disks, d)
	}
	return disks
}
