package tolerance

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// exposure finds the data that depends on a Removal.
type exposure struct {
	assessor *Assessor
	removal  Removal
	// running counts all targets that answered, and staying leaves out the other nodes in maintenance. Data is
	// unavailable if either loses it. Only running decides on a loss, because a node in maintenance keeps its data.
	running, staying comparison

	shards  Shards             // those on the removal
	damaged map[ais.SetID]bool // the sets of which it has a damaged shard
	unseen  bool               // a part of the removal is out of service, and may hold any shard
	failed  bool               // and its slots count, so it may hold the intact copy of a damaged object
	byCount map[int]exposedSlots
}

type exposedSlots struct {
	unavailable, lost int
	unreadable        int // without the removal, whether that holds anything of them or not
}

// comparison is a survey with and without a removal.
type comparison struct {
	before, after             Survey
	shardsBefore, shardsAfter Shards
}

func newExposure(a *Assessor, s Survey, x Removal) *exposure {
	e := &exposure{assessor: a, removal: x, shards: Shards{}, damaged: map[ais.SetID]bool{}, byCount: map[int]exposedSlots{}}
	e.unseen, e.failed = s.unseen(x)
	for _, r := range s.Reports {
		for _, d := range r.Disks {
			if !x.hasDisk(r.Node, d) {
				continue
			}
			e.shards.add(r.Node, d)
			for _, v := range d.DamagedShards {
				set, _ := v.Shard()
				e.damaged[set] = true
			}
		}
	}
	e.running = e.compare(s)
	e.staying = e.compare(s.staying(x.involved()...))
	return e
}

func (e *exposure) compare(s Survey) comparison {
	c := comparison{before: s, after: s.without(e.removal), shardsBefore: Locate(s.Reports)}
	c.shardsAfter = Locate(c.after.Reports)
	for v := range e.shards {
		delete(c.shardsAfter, v) // a second copy is the rest of a move, and may be removed at any moment
	}
	return c
}

// of returns the parts of a bucket that depend on the removal.
func (e *exposure) of(b Spec) (unavailable, lost Harm) {
	slots, known := e.byCount[b.Copies]
	if !known {
		slots = e.slots(b.Copies)
		e.byCount[b.Copies] = slots
	}
	unavailable.Slots = slots.unavailable
	lost.Slots = slots.lost
	if stale := e.running.staleReplicas(b); len(stale) > 0 {
		lost.Slots = e.lostSlots(e.running.after.except(stale), b.Copies)
	}
	sets := SetsOf(e.running.before.Reports, b.ID)
	rest := e.running.before.Rest
	coded := b.Policy.Data > 0 || len(sets) > 0 || len(e.running.before.codes(b.ID)) > 0
	if coded && (e.unseen || len(e.shards) > 0 || len(e.damaged) > 0 || rest != nil) {
		lost.Slots = max(lost.Slots, slots.unreadable) // their entries may point into sets that no report names
	}
	for _, set := range sets {
		if e.running.breaks(set) || e.staying.breaks(set) {
			unavailable.Sets += rest.weight(set)
		}
		mayHold := e.unseen || len(e.shards.locations(set)) > 0 || e.damaged[set]
		if mayHold && !e.running.shardsAfter.readable(set) {
			lost.Sets += rest.weight(set)
		}
	}
	if e.failed {
		for _, r := range e.running.after.Reports {
			lost.Objects = max(lost.Objects, r.Lost[b.ID])
		}
	}
	return unavailable, lost
}

// staleReplicas returns the targets that point into an unreadable set which some replica does not use. That one may have
// the only intact copy: a disk that goes back unnoticed keeps its stamps, but its sets may have been freed.
func (c comparison) staleReplicas(b Spec) map[ais.NodeID]bool {
	referrers := map[ais.SetID][]ais.NodeID{}
	for _, r := range c.before.Reports {
		for _, set := range r.Sets[b.ID] {
			if !c.shardsBefore.readable(set) {
				referrers[set] = append(referrers[set], r.Node)
			}
		}
	}
	stale := map[ais.NodeID]bool{}
	for _, nodes := range referrers {
		if len(nodes) >= b.Copies {
			continue
		}
		for _, id := range nodes {
			stale[id] = true
		}
	}
	return stale
}

func (c comparison) breaks(set ais.SetID) bool {
	return c.shardsBefore.readable(set) && !c.shardsAfter.readable(set)
}

func (e *exposure) slots(copies int) (exposed exposedSlots) {
	mayHold := e.mayHold(copies)
	var unavailable ais.SlotSet
	for _, c := range []comparison{e.running, e.staying} {
		already := e.assessor.ofSlots(c.before, copies).slots
		if c.before.nothingAway() {
			already = &ais.SlotSet{} // their replicas are catching up, which a stop would interrupt
		}
		for slot := range e.assessor.ofSlots(c.after.undamaged(), copies).slots.All() {
			if !already.Has(slot) && mayHold(slot) {
				unavailable.Add(slot)
			}
		}
	}
	exposed.unavailable = unavailable.Count()
	exposed.unreadable = e.assessor.ofSlots(e.running.after, copies).Unreadable
	exposed.lost = e.lostSlots(e.running.after, copies)
	return exposed
}

// lostSlots counts the slots that the removal may hold, and that the rest of the cluster cannot restore.
func (e *exposure) lostSlots(rest Survey, copies int) (lost int) {
	mayHold := e.mayHold(copies)
	for slot := range e.assessor.ofSlots(rest.undamaged(), copies).slots.All() {
		if mayHold(slot) {
			lost++
		}
	}
	return lost
}

// mayHold returns a function that reports whether the removal may hold any write of a slot.
func (e *exposure) mayHold(copies int) func(ais.Slot) bool {
	s := e.running.before
	onDisks := map[ais.NodeID]*ais.SlotSet{}
	for _, r := range s.Reports {
		if len(e.removal.Disks[r.Node]) > 0 {
			onDisks[r.Node] = r.slotsOn(e.removal.Disks[r.Node], copies)
		}
	}
	placement := cmap.NewMemo(s.Map, 0)
	return func(slot ais.Slot) bool {
		for _, set := range placement.Groups(slot, copies) {
			for _, id := range set.Nodes {
				if e.removal.hasNode(id) || onDisks[id] != nil && onDisks[id].Has(slot) {
					return true
				}
			}
		}
		return false
	}
}

// slotsOn returns the slots of which some disks may hold writes.
func (r *Report) slotsOn(disks []ais.MountpathID, copies int) *ais.SlotSet {
	slots := &ais.SlotSet{}
	for _, d := range r.Disks {
		if !slices.Contains(disks, d.ID) {
			continue
		}
		addSlots(slots, readSlots(d.Missed))
		if d.Offline && !d.Drained {
			for _, other := range r.Disks { // nothing was missed when it left, if its mirror failed only later
				addSlots(slots, readSlots(other.Missed))
			}
		}
		for _, share := range d.Shares {
			if share.Copies == copies {
				addSlots(slots, readSlots(share.Slots))
			}
		}
	}
	return slots
}
