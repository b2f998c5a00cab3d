package volume

import (
	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// Damage in what the index covers takes nothing from what the store knows: the rows stay, marks stay, and a read says that it
// is damage. The range is noted with its volume. A record in it is lost: it counts as one that is not here when another copy
// gives it again, and the row then points at the new one (mergeEntry). Until the volume has left nobody lets a tombstone go
// (mayLeave): what cannot be read now may be found by a rebuild. For the same reason a lost record casts no shadow when another
// takes its place, and takes none with it when its volume is vacuumed. Both go by the noted ranges, which outlast the damage.
//
// Damage where the index does not reach, or that an index made anew has found, may hide names: see noteDamage.

// isBad reports whether damage is known in a place.
func (f *file) isBad(p place) bool { return f.data.DamagedAt(p.Off, p.Size) }

// hurt notes damage in a range of a volume.
func (s *Store) hurt(f *file, at span) {
	defer s.volumes.update(f)
	if !f.isBad(place{Off: at.From}) {
		f.mended.Store(false)
	}
	f.data.AddDamage(at)
}

// limitCut writes down how long the volumes were whose files were found too short: an index that is made anew would take what
// is left of such a file for all that there ever was.
func (s *Store) limitCut() error {
	for _, f := range s.volumes.active() {
		row, _ := f.known()
		if !f.cut.Load() || row.Limit > 0 || row.State == StateUnlinking {
			continue
		}
		if err := s.writeSystem(&format.System{Kind: format.SystemLimit, Volume: f.id, Offset: uint64(max(f.toldTo, row.End))}); err != nil {
			return err
		}
	}
	return nil
}

// lost reports whether the record at a place cannot be read any more, so that an equal one elsewhere is better.
func (s *Store) lost(p place) bool {
	if p.Volume.Coded() {
		return s.shards.isLostOrDoubted(p.Volume) || s.inAbsentSet(p)
	}
	f := s.file(p.Volume)
	return f == nil || f.missing.Load() || f.unreadable.Load() || f.isBad(p)
}

// isBad reports whether damage is known at a place in a volume or data shard.
func (s *Store) isBad(p place) bool {
	if p.Volume.Coded() {
		return s.shards.isLost(p.Volume)
	}
	f := s.file(p.Volume)
	return f != nil && f.isBad(p)
}

// shade is the shadow that a record casts once another takes its place. One of a volume that is missing or has no header
// casts one: the file may come back one day.
func (s *Store) shade(p place) uint64 {
	if f := s.file(p.Volume); f != nil && f.missing.Load() || !s.isBad(p) {
		return 1
	}
	return 0
}

// slotsAt are the slots of the records that lie in a range, or lay there, by the volume's table; all slots if it has none. to 0
// is its end.
func (s *Store) slotsAt(d damage) *ais.SlotSet {
	slots := &ais.SlotSet{}
	entries, ok := s.tableOf(d.volume)
	for i := range entries {
		e := &entries[i]
		from := int64(e.Offset64) * format.Align
		switch to := from + int64(e.Size64)*format.Align; {
		case to <= d.from || d.to != 0 && from >= d.to:
		case e.Type != format.TypeSystem:
			slots.Add(e.Slot)
		case !s.opened.Load():
			ok = false // it may have withdrawn the claim of any slot
		}
	}
	if !ok {
		for i := range slots {
			slots[i] = ^uint64(0)
		}
	}
	return slots
}
