package facts

import (
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// Loss is what was lost with a volume: marks of the slots that are older are void, and only what came under
// Version or a later map is sure to be here.
type Loss struct {
	Volume  ais.VolumeID
	LSN     ais.LSN
	Version ais.MapVersion
	Slots   *ais.SlotSet
}

// learnLoss takes a loss that is on disk into memory.
func (t *Table) learnLoss(l *Loss) (gone []Record) {
	if old := t.losses[l.Volume]; old == nil || old.LSN < l.LSN {
		t.losses[l.Volume] = l
	}
	t.pending = slices.DeleteFunc(t.pending, func(p *Loss) bool { return p.Volume == l.Volume && p.LSN <= l.LSN })
	return t.voidMarks(l.Slots, l.LSN)
}

func (t *Table) allLosses() []*Loss {
	return append(slices.Collect(maps.Values(t.losses)), t.pending...)
}

// Opened ends recovery, with the losses that it has found. They count at once. UnwrittenLoss returns their records.
func (t *Table) Opened(found []*Loss) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.pending = append(t.pending, found...)
	for _, l := range t.allLosses() {
		t.lossAtOpen = max(t.lossAtOpen, l.LSN)
	}
}

// UnwrittenLoss returns the next loss record that is due, or nil. It includes all that was lost of its volume before, and
// stays due until it is applied.
func (t *Table) UnwrittenLoss() *format.System {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if len(t.pending) == 0 {
		return nil
	}
	y := &format.System{Kind: format.SystemLoss, Volume: t.pending[0].Volume, Slots: &ais.SlotSet{}}
	if old := t.losses[y.Volume]; old != nil {
		*y.Slots = *old.Slots
	}
	for _, l := range t.pending {
		if l.Volume == y.Volume {
			y.LSN = max(y.LSN, l.LSN)
			y.Version = max(y.Version, l.Version)
			addSlots(y.Slots, l.Slots)
		}
	}
	return y
}

// HasLossRecord reports whether the loss of a volume is durable.
func (t *Table) HasLossRecord(volume ais.VolumeID) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.losses[volume] != nil
}

// LossesAfter adds to slots those of the losses after an LSN that were known when the store had opened. It returns the LSN
// of the last loss, or after if that is higher.
func (t *Table) LossesAfter(after ais.LSN, slots *ais.SlotSet) ais.LSN {
	t.mu.RLock()
	defer t.mu.RUnlock()
	last := after
	for _, l := range t.allLosses() {
		last = max(last, l.LSN)
		if after < l.LSN && l.LSN <= t.lossAtOpen {
			addSlots(slots, l.Slots)
		}
	}
	return last
}

// Since returns the map version from which on nothing that came of a slot was lost or given up.
func (t *Table) Since(slot ais.Slot) ais.MapVersion {
	t.mu.RLock()
	defer t.mu.RUnlock()
	v := t.made
	if f := t.floors.get(slot); f != nil {
		v = max(v, f.version)
	}
	for _, l := range t.losses {
		if l.Slots.Has(slot) {
			v = max(v, l.Version)
		}
	}
	for _, l := range t.pending {
		if l.Slots.Has(slot) {
			v = max(v, l.Version)
		}
	}
	return v
}

func addSlots(to, from *ais.SlotSet) {
	for i, word := range from {
		to[i] |= word
	}
}
