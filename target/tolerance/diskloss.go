package tolerance

import (
	"maps"
	"slices"

	"github.com/ais/ais"
)

// diskLoss recounts the copies that one node has of its slots, without some of its disks.
//
// A slot has a history of replica sets, and a period is an index into that history. The writes of each period are counted
// separately. Invariant: all shares of one slot and copy count have one part for each period.
type diskLoss struct{ gone, left diskShares }

// split divides slots that the node held alike by how it holds them after the loss.
func (l diskLoss) split(before Replicas) (after []Replicas) {
	byDisks := map[string]*ais.SlotSet{}
	for slot := range readSlots(before.Slots).All() {
		disks := string(l.disksLeft(before, slot))
		if byDisks[disks] == nil {
			byDisks[disks] = &ais.SlotSet{}
		}
		byDisks[disks].Add(slot)
	}
	for _, disks := range slices.Sorted(maps.Keys(byDisks)) {
		after = append(after, Replicas{Copies: before.Copies, Disks: []byte(disks), Slots: byDisks[disks].AppendTo(nil)})
	}
	return after
}

// disksLeft returns Replicas.Disks for one slot. No count grows.
func (l diskLoss) disksLeft(before Replicas, slot ais.Slot) []byte {
	gone := l.gone.of(before.Copies, slot)
	if len(gone) == 0 {
		return before.Disks
	}
	left := l.left.of(before.Copies, slot)
	periods := len(gone[0])
	disks := make([]byte, periods)
	for period := range periods {
		disks[period] = before.disksIn(period)
		if !gone.anyIn(period) {
			continue
		}
		// A copy in parts may have needed a removed disk, so only whole copies still count.
		whole := left.count(Whole, period)
		// One that is moving to a removed disk may leave its present disk at any moment.
		moving := gone.count(Arriving, period)
		staying := max(whole-moving, 0)
		disks[period] = min(disks[period], byte(staying))
	}
	return disks
}

// disksIn returns the element of Disks for a period.
func (r Replicas) disksIn(period int) byte {
	if len(r.Disks) == 1 { // it stands for all periods
		return r.Disks[0]
	}
	return r.Disks[period]
}

// diskShares are the shares of some disks. Invariant: a disk has at most one for a slot and copy count.
type diskShares []decodedShare

type decodedShare struct {
	copies int
	parts  []byte
	slots  *ais.SlotSet
}

func (s *diskShares) add(d Disk) {
	for _, share := range d.Shares {
		*s = append(*s, decodedShare{copies: share.Copies, parts: share.Parts, slots: readSlots(share.Slots)})
	}
}

func (s diskShares) of(copies int, slot ais.Slot) (parts slotParts) {
	for _, share := range s {
		if share.copies == copies && share.slots.Has(slot) {
			parts = append(parts, share.parts)
		}
	}
	return parts
}

// slotParts has the Share.Parts of each disk that has a share of one slot.
type slotParts [][]byte

// anyIn reports whether a disk has, or is getting, any writes of a period.
func (p slotParts) anyIn(period int) bool {
	return slices.ContainsFunc(p, func(ofDisk []byte) bool { return ofDisk[period] != 0 })
}

// count returns how many disks have a certain part of a period.
func (p slotParts) count(part byte, period int) (disks int) {
	for _, ofDisk := range p {
		if ofDisk[period] == part {
			disks++
		}
	}
	return disks
}
