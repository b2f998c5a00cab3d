package files

import (
	"slices"

	"github.com/ais/ais/mountpath/volume/format"
)

type tracked struct {
	Span
	done bool
}

// Coverage is the durable records that the index covers.
type Coverage struct {
	To      int64  // all before this offset
	Above   []Span // and these
	Writing bool   // this process has written the file, and not closed it yet
}

// Found notes a record that recovery has scanned, and whether the index covers it. Records come in order of offset.
func (f *File) Found(at Span, indexed bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.mu.outstanding = append(f.mu.outstanding, tracked{Span: at, done: indexed})
}

// Indexed notes that the index covers a record, alive or dead. It returns false for one that is not outstanding, as after
// CutAtDurable.
func (f *File) Indexed(s Span) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	i, found := slices.BinarySearchFunc(f.mu.outstanding, s.From, func(t tracked, off int64) int {
		return int(min(1, max(-1, t.From-off)))
	})
	if !found {
		return false
	}
	f.mu.outstanding[i].done = true
	f.advance()
	return true
}

// advance moves indexedTo over what is indexed and durable; the caller holds mu.
func (f *File) advance() {
	n := 0
	for n < len(f.mu.outstanding) && f.mu.outstanding[n].done && f.mu.outstanding[n].To <= f.mu.durable {
		f.mu.indexedTo = f.mu.outstanding[n].To
		n++
	}
	f.mu.outstanding = f.mu.outstanding[n:]
	if len(f.mu.outstanding) == 0 {
		f.mu.outstanding = nil
	}
}

// Coverage returns what the index covers at this moment. It reuses the memory of above.
func (f *File) Coverage(above []Span) Coverage {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.advance()
	above = above[:0]
	for _, t := range f.mu.outstanding {
		if !t.done || t.To > f.mu.durable {
			continue
		}
		if n := len(above); n > 0 && above[n-1].To == t.From {
			above[n-1].To = t.To
		} else {
			above = append(above, t.Span)
		}
	}
	return Coverage{To: f.mu.indexedTo, Above: above, Writing: f.mu.writing != nil}
}

// AllIndexed reports whether nothing is appended, pending or unsynced any more.
func (f *File) AllIndexed() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.mu.outstanding) == 0
}

// AbandonedTail reports whether nothing is left to do in a full volume but to sync what was given up
// before anybody asked for its sync.
func (f *File) AbandonedTail() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range f.mu.outstanding {
		if !f.mu.outstanding[i].done {
			return false
		}
	}
	return len(f.mu.outstanding) > 0
}

// SkipTo counts the bytes before an offset that are no records as covered. It does nothing, and returns false, while a record
// is outstanding.
func (f *File) SkipTo(off int64) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.advance()
	if len(f.mu.outstanding) > 0 {
		return false
	}
	f.mu.indexedTo = max(f.mu.indexedTo, off)
	return true
}

// Covered reports whether a scanned record is indexed already.
func (f *File) Covered(at Span) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	for lo, hi := 0, len(f.mu.outstanding); ; {
		if lo >= hi {
			return true // before the first outstanding one
		}
		m := (lo + hi) / 2
		switch t := &f.mu.outstanding[m]; {
		case t.From == at.From:
			return t.done
		case t.From < at.From:
			lo = m + 1
		default:
			hi = m
		}
	}
}

// ForgetAfter forgets the outstanding records that end behind a limit.
func (f *File) ForgetAfter(limit int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.forgetAfter(limit)
}

func (f *File) forgetAfter(limit int64) {
	n := 0
	for n < len(f.mu.outstanding) && f.mu.outstanding[n].To <= limit {
		n++
	}
	f.mu.outstanding = f.mu.outstanding[:n]
}

// IndexEndsAt says how far the index covers a file without outstanding records: as recovery has read it, or as vacuum has
// shortened it.
func (f *File) IndexEndsAt(off int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.mu.indexedTo = off
}

// ForgetIndex takes back what an index has said of the file, its damage included.
func (f *File) ForgetIndex() {
	f.bad.Store(nil)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.mu.outstanding = nil
	f.mu.indexedTo = format.HeaderSize
}
