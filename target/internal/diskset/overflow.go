package diskset

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target/internal/claims"
)

// A node that has lost a disk gives other nodes what does not fit on the rest. That is impossible if every node has a copy
// of everything. A repair that fills the node then stops all writes of the cluster, and still leaves some data without its
// copy, so no bucket survives more than before. Such a repair waits for a new disk, as it would for a dead node.
//
// For example, three nodes have two disks of 10 TB each, and hold 12 TB in three copies. One disk dies, and its 6 TB do not
// fit into the 4 TB that its neighbour has left. Clients get those 4 TB.
//
// The node must not go down instead. The others would then write each new object to a second disk, until it has caught up.

// Overflow returns an error of kind Exhausted if the slots that a lost disk has left lacking can go to no other node, and
// would not fit here. The estimate can be too high, so it ends when the disk is detached.
func (s *Set) Overflow() error {
	st := s.views.current()
	inUse := s.opt.Buckets.InUse()
	if !st.awaitsNewDisk(inUse) {
		return nil
	}
	lacking := &ais.SlotSet{}
	for _, slot := range s.opt.Scope {
		if !st.view(slot).InSync.HasAll(inUse) {
			lacking.Add(slot)
		}
	}
	buckets := s.opt.Buckets.Within(claims.All, st.m.Settled(), st.m.Version())
	bySlot := map[ais.Slot]int64{}
	roomOn := map[string]int64{}
	var live int64
	for d, store := range s.Serving() {
		for _, bucket := range buckets {
			if store.SlotBytes(bucket, func(slot ais.Slot, bytes int64) { bySlot[slot] += bytes }) != nil {
				return nil // the store has stopped, and the pass will find that out
			}
		}
		live += store.Stats().Live
		if st.arrangement.TakesSlots(d.Path) {
			roomOn[d.Path.Filesystem()] = max(0, store.Space().RoomToFinish())
		}
	}
	var room int64
	for _, bytes := range roomOn {
		room += bytes
	}
	needed := int64(lackingPart(bySlot, lacking) * float64(live))
	if needed <= room {
		return nil
	}
	return ais.NounErrorf(ais.Exhausted, ais.NounSpace,
		"waiting for space: the data of a lost disk needs about %d MiB, and the other disks leave their %d MiB to clients until it is replaced", needed>>20, room>>20)
}

// awaitsNewDisk reports whether a disk is lost, and each object has a copy on every other node, of which two or more are alive.
func (st *state) awaitsNewDisk(inUse claims.Counts) bool {
	members := st.m.Members()
	lost := func(p *mountpath.Path) bool { return st.arrangement.StateOf(p) == mountpath.Lost }
	away := func(n *cmap.Node) bool { return n.State != cmap.Alive }
	if len(members) < 3 || len(members) > ais.CopiesMax || slices.ContainsFunc(members, away) {
		return false
	}
	return claims.AtLeast(len(members)).HasAll(inUse) && slices.ContainsFunc(st.arrangement.Paths, lost)
}

// lackingPart estimates what some slots lack, as a part of the bytes in all slots. It takes them to be as large as the
// other slots that are not empty. They already have what was written since the loss.
func lackingPart(bySlot map[ais.Slot]int64, lacking *ais.SlotSet) float64 {
	var inLacking, inComplete, complete float64
	for slot, bytes := range bySlot {
		if lacking.Has(slot) {
			inLacking += float64(bytes)
		} else if bytes > 0 {
			inComplete += float64(bytes)
			complete++
		}
	}
	if complete == 0 {
		return 0
	}
	due := float64(lacking.Count()) * inComplete / complete
	return max(0, due-inLacking) / (inLacking + inComplete)
}
