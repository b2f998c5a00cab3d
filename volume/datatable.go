package volume

import (
	"cmp"
	"slices"

	"github.com/ais/ais/volume/format"
)

func offsetOfEntry(e format.FooterEntry) int64 { return int64(e.Offset64) * format.Align }

// cutTable is entriesIn for a table in order of offset.
func cutTable(table []format.FooterEntry, part span) (entries []format.FooterEntry, next int64) {
	compare := func(e format.FooterEntry, off int64) int { return cmp.Compare(offsetOfEntry(e), off) }
	first, _ := slices.BinarySearchFunc(table, part.From, compare)
	end, _ := slices.BinarySearchFunc(table, part.To, compare)
	entries = table[first:end]
	if len(entries) > entriesMax {
		return entries[:entriesMax], offsetOfEntry(entries[entriesMax])
	}
	return entries, part.To
}
