package volume

import (
	"cmp"
	"slices"
)

// isBad reports whether damage is known in a place.
func (f *file) isBad(p place) bool {
	l := f.bad.Load()
	if l == nil {
		return false
	}
	i, _ := slices.BinarySearchFunc(*l, p.Off, func(b span, off int64) int { return cmp.Compare(b.To, off+1) })
	return i < len(*l) && (*l)[i].From < p.Off+max(p.Size, 1)
}

// badMax bounds the ranges that are kept of a volume: beyond it those that are nearest are joined, and more is taken from others.
const badMax = 4096

// setBad replaces what is known of the damage in a volume.
func (f *file) setBad(all []span) {
	if len(all) == 0 {
		f.bad.Store(nil)
		return
	}
	slices.SortFunc(all, func(a, b span) int { return cmp.Compare(a.From, b.From) })
	near := int64(0)
	joined := joinSpans(all, near)
	for len(joined) > badMax {
		near = max(2*near, 4096)
		joined = joinSpans(joined, near)
	}
	f.bad.Store(&joined)
}

// joinSpans joins sorted ranges that are no further apart than near.
func joinSpans(all []span, near int64) (joined []span) {
	for _, x := range all {
		if n := len(joined); n > 0 && x.From <= joined[n-1].To+near {
			joined[n-1].To = max(joined[n-1].To, x.To)
		} else {
			joined = append(joined, x)
		}
	}
	return joined
}
