package files

import (
	"cmp"
	"slices"

	"github.com/ais/ais/mountpath/volume/format"
)

// entriesMax bounds the table entries that one step of a walk examines.
const entriesMax = 32 << 10

// Table returns a copy of the entries that will make the footer. ok is false if the file is not open for writing.
func (f *File) Table() (entries []format.FooterEntry, ok bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.mu.footer), f.mu.writing != nil
}

// TableIn is CutTable of those entries. ok is false if the file has none, or is not open for writing.
func (f *File) TableIn(part Span) (entries []format.FooterEntry, next int64, ok bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	entries, next = CutTable(f.mu.footer, part)
	return slices.Clone(entries), next, f.mu.writing != nil && f.mu.footer != nil
}

// OffsetOf returns where the record of an entry begins.
func OffsetOf(e format.FooterEntry) int64 { return int64(e.Offset64) * format.Align }

// CutTable returns the first entries in a part of a volume, and where the others begin. The table is in order of offset.
func CutTable(table []format.FooterEntry, part Span) (entries []format.FooterEntry, next int64) {
	compare := func(e format.FooterEntry, off int64) int { return cmp.Compare(OffsetOf(e), off) }
	first, _ := slices.BinarySearchFunc(table, part.From, compare)
	end, _ := slices.BinarySearchFunc(table, part.To, compare)
	entries = table[first:end]
	if len(entries) > entriesMax {
		return entries[:entriesMax], OffsetOf(entries[entriesMax])
	}
	return entries, part.To
}
