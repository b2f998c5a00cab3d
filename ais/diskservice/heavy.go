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
// filesystem gives up its other slots.

const (
	// A slot is heavy if it has more than 1/heavyPart of its filesystem, and heavyTimes as much as the node's average slot.
	heavyPart  = 100
	heavyTimes = 16
	// heavyLead is how much fuller than the emptiest filesystem, of 1, another must be before its slots are measured.
	heavyLead = 0.25
)

// heavySlots is the last measurement of each filesystem that is much fuller than another.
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
		if f.foreign || f.live/f.usable < emptiest+heavyLead {
			delete(h, id)
			continue
		}
		load, known := h[id]
		if !known || math.Abs(f.live-load.live) > f.usable/heavyPart {
			bytes, err := measure(id)
			if err != nil {
				return nil, err
			}
			load = weighSlots(bytes, max(f.usable/heavyPart, heavyTimes*total.live/ais.Slots))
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

func weighSlots(bytes map[ais.Slot]int64, heavyAbove float64) (load heavyLoad) {
	for _, slot := range slices.Sorted(maps.Keys(bytes)) {
		if size := float64(bytes[slot]); size > heavyAbove {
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
