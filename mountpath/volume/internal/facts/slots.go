package facts

import (
	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// Mark says that a slot is in sync as of a map version.
type Mark struct {
	Version ais.MapVersion
	Above   uint8 // as in format.System
}

// Claim is the target's claim for a slot, and the damage that may contradict it.
type Claim struct {
	Text       string         // empty if none was ever written
	Damage     ais.LSN        // of the last loss in the slot, or 0
	IntactFrom ais.MapVersion // what arrived under this map or a later one was not lost
}

// learnMarks takes marks into memory, but of slots that were given up or damaged after them.
func (t *Table) learnMarks(y *format.System, record ais.LSN) (gone []Record, keep bool) {
	l := t.marks.take(fact{record: record, lsn: record, version: y.Version, above: y.Above}, y.Slots.All(), func(slot ais.Slot) bool {
		if f := t.floors.get(slot); f != nil && f.lsn > record {
			return false
		}
		for _, x := range t.losses {
			if x.LSN > record && x.Slots.Has(slot) {
				return false
			}
		}
		return true
	})
	return appendRecords(nil, without(l, record), format.SystemMarks), t.marks.has(record)
}

// voidMarks drops the marks of slots that were made before an LSN, and gives the records that say
// nothing any more.
func (t *Table) voidMarks(slots *ais.SlotSet, before ais.LSN) []Record {
	var l []ais.LSN
	for slot := range slots.All() {
		if f := t.marks.get(slot); f != nil && f.lsn < before {
			l = t.marks.drop(slot, l)
		}
	}
	return appendRecords(nil, l, format.SystemMarks)
}

// Mark returns the mark of a slot, unless a floor or a loss has voided it.
func (t *Table) Mark(slot ais.Slot) (m Mark, ok bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.mark(slot)
}

func (t *Table) mark(slot ais.Slot) (m Mark, ok bool) {
	f := t.marks.get(slot)
	if f == nil {
		return Mark{}, false
	}
	for _, l := range t.pending {
		if f.lsn < l.LSN && l.Slots.Has(slot) {
			return Mark{}, false
		}
	}
	return Mark{Version: f.version, Above: f.above}, true
}

func (t *Table) learnClaims(y *format.System, record ais.LSN) (gone []Record, keep bool) {
	replaced := t.ledger.take(fact{record: record, lsn: record, claim: y.Claim}, y.Slots.All(), nil)
	return appendRecords(nil, without(replaced, record), format.SystemClaims), t.ledger.has(record)
}

// Claim returns the newest claim for a slot.
func (t *Table) Claim(slot ais.Slot) (c Claim) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if f := t.ledger.get(slot); f != nil {
		c.Text = f.claim
	}
	if len(t.losses)+len(t.pending) == 0 {
		return c
	}
	for _, l := range t.allLosses() {
		if l.Slots.Has(slot) {
			c.Damage = max(c.Damage, l.LSN)
			c.IntactFrom = max(c.IntactFrom, l.Version)
		}
	}
	return c
}

func (t *Table) learnPurges(l []format.Purge, record ais.LSN) (gone []Record, keep bool) {
	var records []ais.LSN
	for i := range l {
		records = append(records, t.purges.take(fact{record: record, lsn: record, upTo: l[i].UpTo}, slotRange(l[i].From, l[i].To), nil)...)
	}
	return appendRecords(gone, without(records, record), format.SystemPurge, format.SystemPurges), t.purges.has(record)
}

// Purgeable reports whether the purge of a tombstone is agreed.
func (t *Table) Purgeable(slot ais.Slot, modified ais.Stamp) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	p := t.purges.get(slot)
	return p != nil && modified.Compare(p.upTo) <= 0
}

// PurgedTo returns the stamp up to which purges are agreed in all of some slots.
func (t *Table) PurgedTo(slots *ais.SlotSet) ais.Stamp {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.purges.least(slots)
}
