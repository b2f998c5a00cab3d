package facts

import (
	"testing"

	"github.com/ais/ais"
)

// 65,536 marks in memory are a table of numbers and one fact a record.
func TestFactsAreCompact(t *testing.T) {
	var f bySlot
	all := slotRange(0, ais.Slots-1)
	var gone []ais.LSN
	for lsn := ais.LSN(1); lsn <= 100; lsn++ {
		gone = append(gone, f.take(fact{record: lsn, lsn: lsn}, all, nil)...)
	}
	if len(f.all) > 3 || len(f.recs) != 1 || !f.has(100) || len(gone) != 99 {
		t.Errorf("after 100 records of all slots: %d facts, %d records, %d gone; want at most 3, 1, 99", len(f.all), len(f.recs), len(gone))
	}
	if old := f.take(fact{record: 50, lsn: 50}, all, nil); len(old) != 1 || old[0] != 50 || f.has(50) {
		t.Errorf("an old fact: got %v gone, want itself", old)
	}
	for slot := range all {
		gone = f.drop(slot, gone)
	}
	if len(f.recs) != 0 || f.get(7) != nil || gone[len(gone)-1] != 100 {
		t.Errorf("after all are dropped: %d records, last gone %d", len(f.recs), gone[len(gone)-1])
	}
}
