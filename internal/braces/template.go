package braces

import (
	"iter"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Template is a parsed template. It is immutable.
type Template struct {
	parts []part
	count int64
}

// part is a list of texts, or a range of numbers if texts is nil. The text between two groups is a list of one.
type part struct {
	texts       []string
	first, step int64 // step is negative in a range that counts down
	count       int64
	width       int
}

// Count returns the number of names, which is at least 1.
func (t *Template) Count() int64 { return t.count }

// At returns name i, for 0 <= i < Count.
func (t *Template) At(i int64) string {
	var name strings.Builder
	period := t.count
	for _, p := range t.parts {
		period /= p.count
		name.WriteString(p.at(i / period % p.count))
	}
	return name.String()
}

// All yields the names in order.
func (t *Template) All() iter.Seq[string] {
	return func(yield func(string) bool) {
		for i := range t.count {
			if !yield(t.At(i)) {
				return
			}
		}
	}
}

// Prefix returns the text before the first group that has a choice. Every name starts with it.
func (t *Template) Prefix() string {
	prefix := ""
	for _, p := range t.parts {
		if p.count > 1 {
			break
		}
		prefix += p.at(0)
	}
	return prefix
}

// Match reports whether name is one of the names, without expanding them.
func (t *Template) Match(name string) bool {
	offsets := []int{0} // at which the parts so far can end
	for _, p := range t.parts {
		var next []int
		for _, at := range offsets {
			for n := range p.matches(name[at:]) {
				next = append(next, at+n)
			}
		}
		slices.Sort(next)
		offsets = slices.Compact(next)
	}
	return slices.Contains(offsets, len(name))
}

func (p *part) at(i int64) string {
	if p.texts != nil {
		return p.texts[i]
	}
	digits := strconv.FormatInt(p.first+i*p.step, 10)
	return strings.Repeat("0", max(p.width-len(digits), 0)) + digits
}

// matches yields the length of each of the part's values that s starts with.
func (p *part) matches(s string) iter.Seq[int] {
	return func(yield func(int) bool) {
		if p.texts != nil {
			for _, text := range p.texts {
				if strings.HasPrefix(s, text) && !yield(len(text)) {
					return
				}
			}
			return
		}
		for n := max(p.width, 1); n <= len(s); n++ {
			value, ok := number(s[:n])
			if !ok {
				return
			}
			if i := (value - p.first) / p.step; i >= 0 && i < p.count && p.at(i) == s[:n] && !yield(n) {
				return
			}
		}
	}
}

// number parses decimal digits, without a sign.
func number(s string) (int64, bool) {
	n, err := strconv.ParseUint(s, 10, 64)
	return int64(n), err == nil && n < math.MaxInt64
}
