package volume

import (
	"github.com/ais/ais"
	"github.com/ais/ais/volume/format"
)

// markDoubt is the bit of Doubt beside Above, as a record has it.
const markDoubt = 0x80

// learnMarks takes marks into memory, but of slots that were given up or damaged after them.
func (t *systemState) learnMarks(y *format.System, record ais.LSN) (gone [][]byte, keep bool) {
	l := t.marks.take(fact{record: record, lsn: record, version: y.Version, above: y.Above}, y.Slots.All(), func(slot ais.Slot) bool {
		if f := t.floors.get(slot); f != nil && f.lsn > record {
			return false
		}
		for _, x := range t.losses {
			if x.lsn > record && x.slots.Has(slot) {
				return false
			}
		}
		return true
	})
	return factKeys(nil, without(l, record), format.SystemMarks), t.marks.has(record)
}

// voidMarks drops the marks of slots that were made before an LSN, and gives the keys of the records that say
// nothing any more.
func (t *systemState) voidMarks(slots *ais.SlotSet, before ais.LSN) [][]byte {
	var l []ais.LSN
	for slot := range slots.All() {
		if f := t.marks.get(slot); f != nil && f.lsn < before {
			l = t.marks.drop(slot, l)
		}
	}
	return factKeys(nil, l, format.SystemMarks)
}

// mark is Mark for a caller that holds systemMu.
func (s *Store) mark(slot ais.Slot) (m Mark, ok bool) {
	f := s.system.marks.get(slot)
	if f == nil {
		return Mark{}, false
	}
	for _, l := range s.system.pending {
		if f.lsn < l.lsn && l.slots.Has(slot) {
			return Mark{}, false
		}
	}
	return Mark{Version: f.version, Above: f.above &^ markDoubt, Doubt: f.above&markDoubt != 0}, true
}

func (t *systemState) learnClaims(y *format.System, record ais.LSN) (gone [][]byte, keep bool) {
	replaced := t.ledger.take(fact{record: record, lsn: record, claim: y.Claim}, y.Slots.All(), nil)
	return factKeys(nil, without(replaced, record), format.SystemClaims), t.ledger.has(record)
}

func (t *systemState) learnPurges(l []format.Purge, record ais.LSN) (gone [][]byte, keep bool) {
	var records []ais.LSN
	for i := range l {
		records = append(records, t.purges.take(fact{record: record, lsn: record, upTo: l[i].UpTo}, slotRange(l[i].From, l[i].To), nil)...)
	}
	return factKeys(gone, without(records, record), format.SystemPurge, format.SystemPurges), t.purges.has(record)
}

// purgeable reports whether the purge of a tombstone is agreed.
func (s *Store) purgeable(slot ais.Slot, modified ais.Stamp) bool {
	s.systemMu.RLock()
	defer s.systemMu.RUnlock()
	p := s.system.purges.get(slot)
	return p != nil && modified.Compare(p.upTo) <= 0
}
