package vacancy

import (
	"bytes"
	"slices"
	"sort"
)

// gapsMax bounds the gaps of a table, and those that one cursor adds.
const gapsMax = 2048

// gap is a range without live keys, from lower up to but not including upper. It is immutable.
type gap struct {
	lower, upper       []byte
	cutLower, cutUpper bool // a new key has moved this end
}

// gaps are sorted and do not overlap.
type gaps []*gap

// after returns the index of the first gap that ends after key.
func (l gaps) after(key []byte) int {
	return sort.Search(len(l), func(i int) bool { return bytes.Compare(l[i].upper, key) > 0 })
}

// overlapping returns the range of the gaps that have a key from lower up to upper.
func (l gaps) overlapping(lower, upper []byte) (from, to int) {
	from = l.after(lower)
	return from, from + sort.Search(len(l)-from, func(i int) bool { return bytes.Compare(l[from+i].lower, upper) >= 0 })
}

// add joins a gap with those that it overlaps.
func (l gaps) add(g gap) gaps {
	from, to := l.overlapping(g.lower, g.upper)
	if from < to {
		if bytes.Compare(l[from].lower, g.lower) < 0 {
			g.lower = l[from].lower
		}
		if bytes.Compare(l[to-1].upper, g.upper) > 0 {
			g.upper = l[to-1].upper
		}
	}
	return slices.Replace(l, from, to, &g)
}

// cut takes a key out of its gap. It forgets a range between two new keys, or else filling a gap would leave one
// after every key, and a seek costs more than a step.
func (l gaps) cut(key []byte) gaps {
	i := l.after(key)
	if i == len(l) || bytes.Compare(key, l[i].lower) < 0 {
		return l
	}
	g, next, rest := l[i], slices.Concat(key, []byte{0}), make(gaps, 0, 2)
	if !g.cutLower && bytes.Compare(g.lower, key) < 0 {
		rest = append(rest, &gap{lower: g.lower, upper: next[:len(key)], cutUpper: true})
	}
	if !g.cutUpper && bytes.Compare(next, g.upper) < 0 {
		rest = append(rest, &gap{lower: next, upper: g.upper, cutLower: true})
	}
	return slices.Replace(l, i, i+1, rest...)
}
