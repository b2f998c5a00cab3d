package backfill

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// comparison finds the slots that need no transfer, because no other node has held them or because an in-sync replica
// has the same digests.
type comparison struct {
	opt *Options
	m   *cmap.Map
}

func (c comparison) same(ctx context.Context, slots *ais.SlotSet) *ais.SlotSet {
	counts := c.opt.Buckets.Counts()
	most := max(1, countSet(counts).Highest())
	byNode := map[ais.NodeID][]ais.Slot{}
	same := &ais.SlotSet{}
	for slot := range slots.All() {
		c.opt.Budget.Visit(ctx)
		if c.completeOnAllDisks(slot, counts) {
			same.Add(slot)
			continue
		}
		st := c.opt.Cluster.Standing(c.m, slot, most)
		for _, id := range st.Group() {
			oneIsHome := st.Home() == c.opt.Self || st.Home() == id
			if id != c.opt.Self && oneIsHome {
				byNode[id] = append(byNode[id], slot)
			}
		}
	}
	for id, shared := range byNode {
		c.compareWith(ctx, id, shared, same)
	}
	return same
}

// completeOnAllDisks reports whether a slot needs neither another node nor a copy between the local disks.
func (c comparison) completeOnAllDisks(slot ais.Slot, counts []int) bool {
	for _, copies := range counts {
		v := c.opt.Disks.View(slot, copies)
		st := c.opt.Cluster.Standing(c.m, slot, copies)
		if !st.Has(c.opt.Self) {
			continue
		}
		lead := v.LeadDisk(copies).Store()
		if !c.isOwnWitness(v, st, lead) || !c.disksAgree(v, st, lead) {
			return false
		}
	}
	return true
}

// needsNoSource reports whether the local disks together have all that this target is to hold of a copy count.
func (c comparison) needsNoSource(slot ais.Slot, copies int) bool {
	v := c.opt.Disks.View(slot, copies)
	st := c.opt.Cluster.Standing(c.m, slot, copies)
	return !st.Has(c.opt.Self) || c.isOwnWitness(v, st, v.LeadDisk(copies).Store())
}

// isOwnWitness reports whether this target has no node to ask, and no record to restamp.
func (c comparison) isOwnWitness(v *diskset.View, st *replica.Standing, lead *volume.Store) bool {
	if st.Home() != c.opt.Self || lead == nil { // the home decides on what was never acknowledged
		return false
	}
	inquiry := neighbor.NewInquiry(v, st, c.opt.Self)
	if inquiry.Next(nil) != 0 || !inquiry.Final() {
		return false
	}
	return !c.opt.Home.NeedsNewStamps(lead, st.Slot, st.Copies)
}

func (c comparison) disksAgree(v *diskset.View, st *replica.Standing, lead *volume.Store) bool {
	for _, store := range v.Readers(st.Copies) {
		if !diskset.Alike(lead, store, st.Slot, st.Copies) {
			return false
		}
	}
	for _, d := range c.opt.Disks.Replicas(st.Slot, st.Copies) {
		if !diskset.Alike(lead, d.Store(), st.Slot, st.Copies) {
			return false
		}
	}
	return true
}

// compareWith adds to same the slots for which a node is in sync and has the same digests.
func (c comparison) compareWith(ctx context.Context, id ais.NodeID, slots []ais.Slot, same *ais.SlotSet) {
	counts := c.opt.Buckets.Counts()
	for batch := range slices.Chunk(slots, neighbor.BulkSlots) {
		c.opt.Budget.Yield(ctx)
		batch, answered := c.withoutPending(ctx, id, batch)
		if !answered {
			return
		}
		call, cancel := context.WithTimeout(ctx, neighbor.StateTimeout)
		reply, err := neighbor.Ask(call, c.opt.Peers.States, id, &replica.States{Map: c.m.Version(), Slots: neighbor.SetOf(batch)})
		cancel()
		if err != nil || reply.Map != c.m.Version() {
			return
		}
		theirs := map[ais.Slot][]replica.SlotState{}
		for _, state := range reply.States {
			theirs[state.Slot] = append(theirs[state.Slot], state)
		}
		for _, slot := range batch {
			if !reply.Lacking.Has(slot) && c.holdsSame(slot, counts, id, theirs[slot]) {
				same.Add(slot)
				c.adoptWatermarks(slot, id, theirs[slot])
			}
		}
	}
}

// withoutPending leaves out the slots in which a node, as their home, may have pending writes. Its digests omit those,
// so equal digests would not show that one is missing here: see catchUp. It must precede the request for the digests.
func (c comparison) withoutPending(ctx context.Context, id ais.NodeID, slots []ais.Slot) (left []ais.Slot, answered bool) {
	most := max(1, countSet(c.opt.Buckets.Counts()).Highest())
	isHome := func(slot ais.Slot) bool { return c.opt.Cluster.Standing(c.m, slot, most).Home() == id }
	questions := neighbor.Questions{}
	for _, slot := range slots {
		if isHome(slot) {
			questions.Add(id, most, slot)
		}
	}
	answers := c.opt.Neighbors.Words(ctx, c.m, questions)
	answered = len(questions) == 0
	for _, slot := range slots {
		word, told := answers.Word(id, most, slot)
		answered = answered || told
		if !isHome(slot) || told && len(word.Pending) == 0 {
			left = append(left, slot)
		}
	}
	return left, answered
}

// holdsSame reports whether each local replica has the digests of a node, for the copy counts that it is to hold.
func (c comparison) holdsSame(slot ais.Slot, counts []int, id ais.NodeID, theirs []replica.SlotState) bool {
	for _, copies := range counts {
		if !c.opt.Cluster.Standing(c.m, slot, copies).Has(c.opt.Self) {
			continue
		}
		if !slices.Contains(c.m.Group(slot, copies), id) {
			return false // it is in sync without holding anything of this count
		}
		want := neighbor.StateOf(theirs, copies)
		for _, d := range c.opt.Disks.Replicas(slot, copies) {
			store := d.Store()
			if store == nil {
				return false
			}
			digest := store.SlotDigest(slot, uint8(copies))
			if digest.Sum != want.Sum || digest.Count != want.Count {
				return false
			}
		}
	}
	return true
}

// adoptWatermarks takes the commit watermarks of a slot from its home, which has the same records. The home sends them
// once under each map, and this replica has ignored them if it was not in sync then. A home takes those of an in-sync
// replica, or its reconciliation would send every record that it has just copied.
func (c comparison) adoptWatermarks(slot ais.Slot, from ais.NodeID, states []replica.SlotState) {
	for _, state := range states {
		copies := int(state.Copies)
		members := c.m.Group(slot, copies)
		if !slices.Contains(members, from) || !slices.Contains(members, c.opt.Self) {
			continue
		}
		oneIsHome := members[0] == from || members[0] == c.opt.Self
		if oneIsHome && slices.Contains(c.opt.Buckets.Counts(), copies) {
			setWatermark(c.opt.Disks.Replicas(slot, copies), slot, copies, state.Stable)
		}
	}
}

func setWatermark(disks []*diskset.Disk, slot ais.Slot, copies int, to ais.Stamp) {
	for _, d := range disks {
		if store := d.Store(); store != nil && !to.IsZero() {
			store.SetStable(slot, uint8(copies), to)
		}
	}
}
