package diskservice

import (
	"maps"
	"math"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target"
)

// An object and all its parts are in one slot, so a few large objects can fill a filesystem while the others are empty.
// Moving such a heavy slot would only fill another one. It stays, and counts like the data of another program: the
// filesystem gives up its other slots. That evens out the filesystems, so a slot stays heavy until it has itself shrunk.

const (
	// A slot is heavy if it has more than 1/heavyPart of its filesystem, and heavyTimes as much as the node's average slot.
	heavyPart  = 100
	heavyTimes = 16
	// heavyLead is how much fuller than the emptiest filesystem, of 1, another must be before its slots are measured.
	heavyLead = 0.25
)

// heavySlots is the last measurement of each filesystem that is much fuller than another, or has heavy slots.
type heavySlots map[string]heavyLoad

type heavyLoad struct {
	live  float64 // of the filesystem, when it was measured
	bytes float64
	slots []ais.Slot
}

// setApart takes the heavy slots out of the filesystems, and returns them in order. measure reads the index, so it is
// called again only once a filesystem's data has changed by the size of a heavy slot.
func (h heavySlots) setApart(all map[string]slotSpace, measure func(filesystem string) (map[ais.Slot]int64, error)) (slots []ais.Slot, _ error) {
	var total slotSpace
	emptiest := math.Inf(1)
	for _, f := range all {
		total.add(f)
		emptiest = min(emptiest, f.live/f.usable)
	}
	for id, f := range all {
		load, known := h[id]
		leads := f.live/f.usable >= emptiest+heavyLead
		if f.foreign || !leads && len(load.slots) == 0 {
			delete(h, id)
			continue
		}
		if !known || math.Abs(f.live-load.live) > f.usable/heavyPart {
			bytes, err := measure(id)
			if err != nil {
				return nil, err
			}
			load = weighSlots(bytes, max(f.usable/heavyPart, heavyTimes*total.live/ais.Slots), load.slots)
			load.live = f.live
			h[id] = load
		}
		if load.bytes == 0 {
			continue
		}
		f.live = max(0, f.live-load.bytes)
		f.room = max(0, f.room-load.bytes)
		f.foreign = true
		all[id] = f
		slots = append(slots, load.slots...)
	}
	slices.Sort(slots)
	return slices.Compact(slots), nil
}

// weighSlots keeps the slots that were heavy down to half of the limit. The limit follows the node's data, in which a
// slot counts twice while it moves.
func weighSlots(bytes map[ais.Slot]int64, heavyAbove float64, before []ais.Slot) (load heavyLoad) {
	for _, slot := range slices.Sorted(maps.Keys(bytes)) {
		size := float64(bytes[slot])
		if size > heavyAbove || size > heavyAbove/2 && slices.Contains(before, slot) {
			load.bytes += size
			load.slots = append(load.slots, slot)
		}
	}
	return load
}

// slotBytes measures the slots of a filesystem.
func (s *Service) slotBytes(t *target.Target, filesystem string) (map[ais.Slot]int64, error) {
	sum := map[ais.Slot]int64{}
	stores := t.Stores()
	for _, p := range s.Disks.Paths() {
		if stores[p.ID] == nil || p.Filesystem() != filesystem {
			continue
		}
		bytes, err := t.SlotBytes(stores[p.ID])
		if err != nil {
			return nil, err
		}
		for slot, size := range bytes {
			sum[slot] += size
		}
	}
	return sum, nil
}
