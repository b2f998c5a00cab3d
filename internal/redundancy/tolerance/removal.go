package tolerance

import (
	"maps"
	"slices"

	"github.com/ais/ais"
)

// Removal is a set of nodes and disks. The zero value is empty.
type Removal struct {
	Nodes []ais.NodeID
	Disks map[ais.NodeID][]ais.MountpathID
	// Temporary says that they will return, so that Impact.Lost may leave out sets that only a full count would show.
	Temporary bool
}

// Empty reports whether nothing is removed.
func (x Removal) Empty() bool { return len(x.Nodes) == 0 && len(x.Disks) == 0 }

func (x Removal) hasNode(id ais.NodeID) bool { return slices.Contains(x.Nodes, id) }

func (x Removal) hasDisk(node ais.NodeID, d Disk) bool {
	return x.hasNode(node) || slices.Contains(x.Disks[node], d.ID)
}

// involved returns the nodes that are removed, or lose a disk.
func (x Removal) involved() []ais.NodeID {
	return slices.AppendSeq(slices.Clone(x.Nodes), maps.Keys(x.Disks))
}

// widened adds the nodes that cannot be told from their removed disks: one that loses its last disk exits, and one that
// is silent or older has not said what each disk holds.
func (x Removal) widened(s Survey) Removal {
	wide := Removal{Nodes: slices.Clone(x.Nodes), Disks: x.Disks, Temporary: x.Temporary}
	for id := range x.Disks {
		stays := func(d Disk) bool { return !d.Offline && !x.hasDisk(id, d) }
		if r := s.report(id); r == nil || r.Older || !slices.ContainsFunc(r.Disks, stays) {
			wide.Nodes = append(wide.Nodes, id)
		}
	}
	return wide
}

// unseen reports whether a part of a removal is out of service, and may hold any shard. failed says that its slots count too.
func (s Survey) unseen(x Removal) (unseen, failed bool) {
	for _, t := range s.Map.Targets() {
		if x.hasNode(t.ID) && s.report(t.ID) == nil {
			unseen = true
			failed = failed || !s.replaced(t)
		}
	}
	for _, r := range s.Reports {
		for _, d := range r.Disks {
			if x.hasDisk(r.Node, d) {
				failed = failed || d.Offline && !d.Drained
				unseen = unseen || r.Older
			}
		}
	}
	return unseen || failed, failed
}

// without returns the survey as it would be after a removal.
func (s Survey) without(x Removal) Survey {
	return s.edit(func(r *Report) *Report {
		if x.hasNode(r.Node) {
			return nil
		}
		if removed := x.Disks[r.Node]; len(removed) > 0 {
			return r.withoutDisks(removed)
		}
		return r
	})
}

func (r *Report) withoutDisks(removed []ais.MountpathID) *Report {
	next := *r
	next.Disks = nil
	next.Replicas = nil
	var gone, left []decodedShare
	for _, d := range r.Disks {
		if slices.Contains(removed, d.ID) {
			gone = appendShares(gone, d)
			if d.Damaged {
				next.Damaged--
			}
			continue
		}
		left = appendShares(left, d)
		next.Disks = append(next.Disks, d)
	}
	for _, x := range r.Replicas {
		byDisks := map[string]*ais.SlotSet{}
		for slot := range readSlots(x.Slots).All() {
			disks := string(disksLeft(x, slot, gone, left))
			if byDisks[disks] == nil {
				byDisks[disks] = &ais.SlotSet{}
			}
			byDisks[disks].Add(slot)
		}
		for _, disks := range slices.Sorted(maps.Keys(byDisks)) {
			next.Replicas = append(next.Replicas, Replicas{Copies: x.Copies, Disks: []byte(disks), Slots: byDisks[disks].AppendTo(nil)})
		}
	}
	return &next
}

type decodedShare struct {
	copies int
	parts  []byte
	slots  *ais.SlotSet
}

func appendShares(all []decodedShare, d Disk) []decodedShare {
	for _, share := range d.Shares {
		all = append(all, decodedShare{share.Copies, share.Parts, readSlots(share.Slots)})
	}
	return all
}

func (s decodedShare) has(copies int, slot ais.Slot) bool {
	return s.copies == copies && s.slots.Has(slot)
}

// disksLeft returns Replicas.Disks for one slot. Where a removed disk had a part, only whole copies still count, and not
// those that are moving to it.
func disksLeft(x Replicas, slot ais.Slot, gone, left []decodedShare) []byte {
	disks := x.Disks
	for _, share := range gone {
		if !share.has(x.Copies, slot) {
			continue
		}
		before := disks
		disks = make([]byte, len(share.parts))
		for set, part := range share.parts {
			disks[set] = before[set%len(before)]
			if part != 0 {
				whole := countParts(left, Whole, x.Copies, slot, set)
				moving := countParts(gone, Arriving, x.Copies, slot, set)
				disks[set] = min(disks[set], whole-min(whole, moving))
			}
		}
	}
	return disks
}

func countParts(shares []decodedShare, part byte, copies int, slot ais.Slot, set int) (count byte) {
	for _, share := range shares {
		if share.has(copies, slot) && share.parts[set] == part {
			count++
		}
	}
	return count
}
