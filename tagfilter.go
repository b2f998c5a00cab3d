package ais

import "slices"

// TagFilter selects the objects that have all of its tags. Names and values must match exactly.
type TagFilter []Pair

// Matches reports whether an object with these tags is selected.
func (f TagFilter) Matches(tags []Pair) bool {
	return !slices.ContainsFunc(f, func(want Pair) bool { return !slices.Contains(tags, want) })
}
