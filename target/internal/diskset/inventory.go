package diskset

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/redundancy/tolerance"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/holding"
)

// Inventory sorts the slots of one copy count by how the disks hold them, for a tolerance.Report.
type Inventory struct {
	self   ais.NodeID
	copies int
	inUse  holding.Counts

	replicas            slotLists // by tolerance.Replicas.Disks
	shares              map[ais.MountpathID]slotLists
	fetch, mirror, move ais.SlotSet
}

type slotLists map[string]*ais.SlotSet

func (l slotLists) of(key []byte) *ais.SlotSet {
	if l[string(key)] == nil {
		l[string(key)] = &ais.SlotSet{}
	}
	return l[string(key)]
}

// NewInventory returns an empty inventory for a copy count.
func (s *Set) NewInventory(copies int) *Inventory {
	return &Inventory{self: s.opt.Self, copies: copies, inUse: s.opt.Buckets.InUse(), replicas: slotLists{}, shares: map[ais.MountpathID]slotLists{}}
}

// Lists returns the lists to which the caller must add each slot with this view and history. Unless its stores are
// complete, the node vouches for none of the slot.
func (in *Inventory) Lists(v *View, st *replica.Standing, complete bool) (lists []*ais.SlotSet) {
	if !slices.ContainsFunc(st.Chain, func(g cmap.Group) bool { return slices.Contains(g.Nodes, in.self) }) {
		return nil
	}
	if complete {
		disks := v.Redundancy(st, in.self)
		if slices.Min(disks) == slices.Max(disks) {
			disks = disks[:1]
		}
		lists = append(lists, in.replicas.of(disks))
	}
	for i, parts := range in.parts(v, st) {
		if slices.Max(parts) == 0 {
			continue
		}
		id := v.state.live[i].Path.ID
		if in.shares[id] == nil {
			in.shares[id] = slotLists{}
		}
		lists = append(lists, in.shares[id].of(parts))
	}
	switch {
	case !v.Backfills(in.inUse, in.copies):
	case v.InSync.Has(in.copies):
		lists = append(lists, &in.mirror)
	default:
		lists = append(lists, &in.fetch)
	}
	if v.Moves(in.copies) {
		lists = append(lists, &in.move)
	}
	return lists
}

// parts returns tolerance.Share.Parts for each disk of a view.
func (in *Inventory) parts(v *View, st *replica.Standing) [][]byte {
	parts := make([][]byte, len(v.Disks))
	whole := make([]bool, len(st.Chain))
	for i := range parts {
		parts[i] = make([]byte, len(st.Chain))
		for set, alone := range v.Alone(i, st, in.self) {
			if alone {
				parts[i][set] = tolerance.Whole
				whole[set] = true
			}
		}
	}
	for i := range parts {
		for set := range whole {
			if !whole[set] && v.MayHold(i, in.copies) {
				parts[i][set] = tolerance.Some
			}
		}
	}
	return parts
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
		l.Replicas = append(l.Replicas, tolerance.Replicas{Copies: in.copies, Disks: []byte(disks), Slots: slots.AppendTo(nil)})
	}
	if l.Shares == nil {
		l.Shares = map[ais.MountpathID][]tolerance.Share{}
	}
	for id, lists := range in.shares {
		for parts, slots := range lists {
			l.Shares[id] = append(l.Shares[id], tolerance.Share{Copies: in.copies, Parts: []byte(parts), Slots: slots.AppendTo(nil)})
		}
	}
	l.Backlogs = append(l.Backlogs, tolerance.Backlog{Copies: in.copies,
		Fetch: in.fetch.AppendTo(nil), Mirror: in.mirror.AppendTo(nil), Move: in.move.AppendTo(nil)})
}
