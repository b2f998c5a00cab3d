package volume

import (
	"slices"

	"github.com/ais/ais/volume/format"
)

type tracked struct {
	span
	done bool
}

// indexedIfKnown is indexed for a record that a poisoned volume may have forgotten.
func (f *file) indexedIfKnown(s span) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	i, found := slices.BinarySearchFunc(f.mu.outstanding, s.From, func(t tracked, off int64) int {
		return int(min(1, max(-1, t.From-off)))
	})
	if !found {
		return false
	}
	f.mu.outstanding[i].done = true
	f.row.End = max(f.row.End, s.To)
	f.advance()
	return true
}

// advance moves indexedTo over what is indexed and durable; the caller holds mu.
func (f *file) advance() {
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

// allIndexed reports whether nothing is appended, pending or unsynced any more.
func (f *file) allIndexed() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.mu.outstanding) == 0
}

// abandonedTail reports whether nothing is left to do in a full volume but to sync what was given up
// before anybody asked for its sync.
func (f *file) abandonedTail() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range f.mu.outstanding {
		if !f.mu.outstanding[i].done {
			return false
		}
	}
	return len(f.mu.outstanding) > 0
}

// wholeTo notes that nothing to be indexed is left before an offset: what lies there and is no record
// is dead bytes, and not looked at again.
func (f *file) wholeTo(off int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.advance()
	if len(f.mu.outstanding) == 0 {
		f.mu.indexedTo = max(f.mu.indexedTo, off)
		f.row.End = max(f.row.End, off)
	}
}

// covered reports whether a scanned record is indexed already.
func (f *file) covered(at span) bool {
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

// cutAt forgets what lies behind a limit.
func (f *file) cutAt(limit int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	n := 0
	for n < len(f.mu.outstanding) && f.mu.outstanding[n].To <= limit {
		n++
	}
	f.mu.outstanding = f.mu.outstanding[:n]
	f.row.End = min(f.row.End, max(limit, format.HeaderSize))
}
