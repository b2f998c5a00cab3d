package volume

import (
	"context"
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/facts"
)

// Mark says of a slot that it is whole here as of a map version, for all counts of copies above Above.
type Mark struct {
	Version ais.MapVersion
	Above   uint8
	// Doubt: it was whole as of that map, and has lost nothing since, but it may hold what was never acknowledged. It is
	// compared with others before it counts as whole.
	Doubt bool
}

// markDoubt is the bit of Doubt beside Above, as a record has it.
const markDoubt = 0x80

// Mark gives the mark of a slot; ok is false if it is not whole here. A mark takes the place of the one before, and dies
// with GiveUp of the slot and with damage to what the store holds of it.
func (s *Store) Mark(slot ais.Slot) (m Mark, ok bool) {
	x, ok := s.facts.Mark(slot)
	return Mark{Version: x.Version, Above: x.Above &^ markDoubt, Doubt: x.Above&markDoubt != 0}, ok
}

// Since is the map version from which on nothing that came of the slot was lost here: that at which the store
// was made, at which the slot was given up, or the one after that under which damage was found.
func (s *Store) Since(slot ais.Slot) ais.MapVersion {
	return s.facts.Since(slot)
}

// LastSettled is the newest settled map of which SetSettled has returned; 0: none.
func (s *Store) LastSettled() ais.MapVersion {
	return s.facts.Settled()
}

// SetSettled notes durably that all that a settled map gives up has been given up. An older one than is known
// changes nothing.
func (s *Store) SetSettled(ctx context.Context, v ais.MapVersion) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	if v <= s.LastSettled() {
		return nil
	}
	return s.writeSystem(&format.System{Kind: format.SystemSettled, Version: v})
}

// damage is a range of a volume that was found bad: to 0 is to its end.
type damage struct {
	volume   ais.VolumeID
	from, to int64
}

// noteDamage accounts for what an event says was found. The slots of which records may have been there that no index tells
// of are whole no more. While the store is being opened that waits until all else is known; what is damaged later the index
// covers. A failed write or sync is no damage: it cuts off only records whose writers get the error.
func (s *Store) noteDamage(e *Event) {
	d := damage{volume: e.Volume, from: e.Offset}
	switch {
	case e.Volume.Coded():
		return // who keeps the shards mends them
	case e.Kind == EventMissing || e.Kind == EventDamage && e.Offset == 0:
	case e.Kind == EventDamage && e.Bytes > 0:
		d.to = e.Offset + e.Bytes
	case e.Kind == EventDamage || e.Kind == EventCorruptRead:
		d.to = e.Offset + 1 // one record
	default:
		return
	}
	if f := s.file(d.volume); s.opened.Load() {
		if f != nil && d.to > 0 {
			s.hurt(f, span{d.from, d.to})
			if size, err := s.opt.FS.Stat(f.path); err == nil {
				if row, _ := f.known(); size < row.End { // nothing of what lay behind can be read either
					s.hurt(f, span{size, row.End})
				}
			}
		}
		return
	}
	s.damageMu.Lock()
	defer s.damageMu.Unlock()
	s.damaged[d] = true
}

// judgeDamage ends the opening of a store: what was found bad, where the index does not tell what was there, voids marks.
// A loss record does not say where the damage lay, so a rebuild cannot tell old damage from new, and counts both.
func (s *Store) judgeDamage() error {
	if err := s.keepUnrecorded(); err != nil {
		return err
	}
	s.damageMu.Lock()
	found := slices.Collect(maps.Keys(s.damaged))
	unrecorded := maps.Clone(s.unrecorded)
	s.damageMu.Unlock()
	losses := map[ais.VolumeID]*facts.Loss{}
	for _, d := range found {
		if !unrecorded[d] {
			if f := s.file(d.volume); f != nil && d.to > 0 {
				s.hurt(f, span{d.from, d.to})
			}
			continue
		}
		l := s.lossOf(d)
		if earlier := losses[d.volume]; earlier != nil {
			for i, word := range earlier.Slots {
				l.Slots[i] |= word
			}
		}
		if l.Slots.Count() > 0 {
			losses[d.volume] = l
		}
	}
	var byVolume []*facts.Loss
	for _, id := range slices.Sorted(maps.Keys(losses)) {
		byVolume = append(byVolume, losses[id])
	}
	s.facts.Opened(byVolume)
	s.opened.Store(true)
	return nil
}

// lossOf is what is lost with a damaged range: the slots of the records there, if the volume's table says
// so, else all slots.
func (s *Store) lossOf(d damage) *facts.Loss {
	now := max(s.opt.MapVersion, s.opt.Clock.now())
	return &facts.Loss{Volume: d.volume, LSN: s.opt.Clock.LSN(), Version: now + 1, Slots: s.slotsAt(d)}
}

// tableOf gives the table of a volume's records: from its footer, or from memory while it is being filled.
func (s *Store) tableOf(id ais.VolumeID) ([]format.FooterEntry, bool) {
	f := s.file(id)
	if f == nil || f.unreadable.Load() || f.missing.Load() {
		return nil, false
	}
	entries, live := f.data.Table()
	if live {
		return entries, true
	}
	entries, err := f.readFooter()
	return entries, err == nil && entries != nil
}

// writeLosses makes what was found durable: the newest of a volume with all that was lost of it before.
func (s *Store) writeLosses() error {
	for y := s.facts.UnwrittenLoss(); y != nil; y = s.facts.UnwrittenLoss() {
		if err := s.writeSystem(y); err != nil {
			return err
		}
	}
	return s.dropUnrecorded()
}

// writeMade notes the map version at which the store was taken into use, once.
func (s *Store) writeMade() error {
	y := s.facts.UnwrittenMade()
	if y == nil {
		return nil
	}
	return s.writeSystem(y)
}
