package volume

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// tableKept is how long a walk that has stopped can keep a table in memory.
const tableKept = 30 * time.Second

// walkable reports whether a volume may have live records other than extents.
func (f *file) walkable() bool {
	row, _ := f.known()
	return row.Count > 0 && f.class != format.ClassLarge && !f.unreadable.Load() && !f.missing.Load()
}

func placeOfEntry(f *file, e format.FooterEntry) place {
	return place{Volume: f.id, Off: files.OffsetOf(e), Size: int64(e.Size64) * format.Align}
}

// entriesIn lists the first records in a part of a volume, in order, and returns where the others begin. reachBytes
// bounds the part that it takes from a table. A scan has its own bound, because it must not stop inside a record.
func (f *file) entriesIn(class disktime.Class, part span, reachBytes int64) (entries []format.FooterEntry, next int64) {
	near := span{part.From, min(part.To, part.From+reachBytes)}
	entries, next, open := f.data.TableIn(near)
	if open {
		return entries, next
	}
	if table := f.sealedTable(class); table != nil {
		return files.CutTable(table, near)
	}
	return f.scanEntries(class, part)
}

// sealedTable returns the footer's entries in order of offset, or nil if there is no readable footer.
func (f *file) sealedTable(class disktime.Class) []format.FooterEntry {
	if cached := f.table.Load(); cached != nil {
		return *cached
	}
	row, _ := f.known()
	if row.State != StateSealed || f.check(class) != nil {
		return nil
	}
	tail := min(row.End, row.Footer+windowSize)
	f.load(class, disk.Range{Off: row.End - tail, Size: tail})
	table, _ := f.readFooter() // the volume is scanned instead
	slices.SortFunc(table, func(a, b format.FooterEntry) int { return cmp.Compare(a.Offset64, b.Offset64) })
	f.table.Store(&table)
	time.AfterFunc(tableKept, func() { f.table.Store(nil) })
	return table
}

// scanEntries is entriesIn for a volume without a table. It skips the rest of one that is cut short.
func (f *file) scanEntries(class disktime.Class, part span) (entries []format.FooterEntry, next int64) {
	end := min(part.To, part.From+passBytes/2)
	f.load(class, disk.Range{Off: part.From, Size: end - part.From})
	enough := errors.New("enough entries")
	next = part.To
	w := &window{f: f, to: part.To, size: format.HeaderSize}
	w.read = func(p []byte, off int64) error { return f.readFullAs(class, p, off) }
	_, _ = w.scan(part.From, false, func(x *found) error {
		onlyExtents := x.rec.Type == format.TypeExtent && f.class == format.ClassCold
		if onlyExtents || x.rec.Type == format.TypeFooter {
			return enough
		}
		entries = append(entries, format.FooterEntry{Slot: x.rec.Slot, Type: x.rec.Type,
			Offset64: uint32(x.at.From / format.Align), Size64: uint32(x.rec.Size() / format.Align)})
		if x.at.To >= end || len(entries) == passRecords {
			next = x.at.To
			return enough
		}
		return nil
	})
	return entries, next
}
