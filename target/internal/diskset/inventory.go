package diskset

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/claims"
	"github.com/ais/ais/target/replica"
	"github.com/ais/ais/target/tolerance"
)

// Inventory sorts the slots of one copy count by how the disks hold them, for a tolerance.Report.
type Inventory struct {
	self   ais.NodeID
	copies int
	inUse  claims.Counts

	replicas slotGroups[string] // by tolerance.Replicas.Disks
	shares   slotGroups[share]
	fetch    ais.SlotSet // to be backfilled from another node
	mirror   ais.SlotSet // to be backfilled from another disk. Invariant: disjoint from fetch
	move     ais.SlotSet // to be moved by the resilver
}

// share is what one disk holds of a slot.
type share struct {
	disk  ais.MountpathID
	parts string // tolerance.Share.Parts
}

// NewInventory returns an empty inventory for a copy count.
func (s *Set) NewInventory(copies int) *Inventory {
	return &Inventory{
		self:     s.opt.Self,
		copies:   copies,
		inUse:    s.opt.Buckets.InUse(),
		replicas: slotGroups[string]{},
		shares:   slotGroups[share]{},
	}
}

// Lists returns the lists to which the caller must add each slot with this view and history. Unless its stores are
// complete, the node vouches for none of the slot.
func (in *Inventory) Lists(v *View, st *replica.Standing, complete bool) []*ais.SlotSet {
	wasReplica := slices.ContainsFunc(st.Chain, func(set cmap.Group) bool { return slices.Contains(set.Nodes, in.self) })
	if !wasReplica {
		return nil
	}
	var lists []*ais.SlotSet
	if complete {
		disks := v.Redundancy(st, in.self)
		if slices.Min(disks) == slices.Max(disks) {
			disks = disks[:1] // one number stands for all replica sets
		}
		lists = append(lists, in.replicas.of(string(disks)))
	}
	for i, parts := range in.parts(v, st) {
		if slices.Max(parts) != 0 {
			lists = append(lists, in.shares.of(share{disk: v.disk(i).Path.ID, parts: string(parts)}))
		}
	}
	if v.Backfills(in.inUse, in.copies) {
		if v.InSync.Has(in.copies) {
			lists = append(lists, &in.mirror)
		} else {
			lists = append(lists, &in.fetch)
		}
	}
	if v.Moves(in.copies) {
		lists = append(lists, &in.move)
	}
	return lists
}

// parts returns tolerance.Share.Parts for each disk of a view.
func (in *Inventory) parts(v *View, st *replica.Standing) [][]byte {
	parts := make([][]byte, len(v.Disks))
	onOneDisk := make([]bool, len(st.Chain))
	for i := range parts {
		parts[i] = make([]byte, len(st.Chain))
		for set, alone := range v.Alone(i, st, in.self) {
			if alone {
				parts[i][set] = tolerance.Whole
				onOneDisk[set] = true
			}
		}
	}
	// Where no disk has all writes of a replica set, each that may have some is needed.
	for i := range parts {
		for set := range st.Chain {
			if !onOneDisk[set] && v.MayHold(i, in.copies) {
				parts[i][set] = tolerance.Some
			}
		}
	}
	for set := range st.Chain {
		in.markArrivals(v, parts, set)
	}
	return parts
}

// markArrivals marks the disks that are to replace a whole copy of a replica set.
func (in *Inventory) markArrivals(v *View, parts [][]byte, set int) {
	leaves := false
	for i := range parts {
		if parts[i][set] == tolerance.Whole && v.Yields(i).Has(in.copies) {
			leaves = true
		}
	}
	for i := range parts {
		if leaves && v.Gains(i).Has(in.copies) {
			parts[i][set] = tolerance.Arriving
		}
	}
}

// Listing is the inventories of all copy counts in the form of a report.
type Listing struct {
	Replicas []tolerance.Replicas
	Backlogs []tolerance.Backlog
	Shares   map[ais.MountpathID][]tolerance.Share
}

// Add adds a finished inventory.
func (l *Listing) Add(in *Inventory) {
	for disks, slots := range in.replicas {
		entry := tolerance.Replicas{Copies: in.copies, Disks: []byte(disks), Slots: slots.AppendTo(nil)}
		l.Replicas = append(l.Replicas, entry)
	}
	if l.Shares == nil {
		l.Shares = map[ais.MountpathID][]tolerance.Share{}
	}
	for key, slots := range in.shares {
		entry := tolerance.Share{Copies: in.copies, Parts: []byte(key.parts), Slots: slots.AppendTo(nil)}
		l.Shares[key.disk] = append(l.Shares[key.disk], entry)
	}
	l.Backlogs = append(l.Backlogs, tolerance.Backlog{
		Copies: in.copies,
		Fetch:  in.fetch.AppendTo(nil),
		Mirror: in.mirror.AppendTo(nil),
		Move:   in.move.AppendTo(nil),
	})
}
