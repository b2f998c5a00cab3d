package files

import (
	"cmp"
	"slices"
)

// Damaged reports whether any damage is known.
func (f *File) Damaged() bool { return f.bad.Load() != nil }

// Damage returns the ranges in which damage is known, in order. They are read-only.
func (f *File) Damage() []Span {
	if l := f.bad.Load(); l != nil {
		return *l
	}
	return nil
}

// DamagedAt reports whether damage is known in size bytes from an offset, or at the offset if size is 0.
func (f *File) DamagedAt(off, size int64) bool {
	l := f.bad.Load()
	if l == nil {
		return false
	}
	i, _ := slices.BinarySearchFunc(*l, off, func(b Span, off int64) int { return cmp.Compare(b.To, off+1) })
	return i < len(*l) && (*l)[i].From < off+max(size, 1)
}

// AddDamage notes damage in a range. The file has no Room from now on.
func (f *File) AddDamage(at Span) {
	f.damageMu.Lock()
	defer f.damageMu.Unlock()
	f.setBad(append(slices.Clone(f.Damage()), at))
}

// RestoreDamage replaces the known damage by that of the index. It is for recovery.
func (f *File) RestoreDamage(all []Span) { f.setBad(slices.Clone(all)) }

// badMax bounds the ranges that are kept of a volume: beyond it those that are nearest are joined, and more is taken from others.
const badMax = 4096

// setBad replaces what is known of the damage in a volume.
func (f *File) setBad(all []Span) {
	if len(all) == 0 {
		f.bad.Store(nil)
		return
	}
	slices.SortFunc(all, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	near := int64(0)
	joined := joinSpans(all, near)
	for len(joined) > badMax {
		near = max(2*near, 4096)
		joined = joinSpans(joined, near)
	}
	f.bad.Store(&joined)
}

// joinSpans joins sorted ranges that are no further apart than near.
func joinSpans(all []Span, near int64) (joined []Span) {
	for _, x := range all {
		if n := len(joined); n > 0 && x.From <= joined[n-1].To+near {
			joined[n-1].To = max(joined[n-1].To, x.To)
		} else {
			joined = append(joined, x)
		}
	}
	return joined
}
