package tiers

import (
	"cmp"
	"slices"
)

// Nearest divides checks into those that run for a change and those that do not. At most limit run, the nearest to the
// change first, and none that it cannot affect. Equals keep their order, so neighbors can share a test binary.
func Nearest[T any](all []T, distance func(T) Distance, limit int) (run, left []T) {
	nearest := slices.Clone(all)
	slices.SortStableFunc(nearest, func(a, b T) int { return cmp.Compare(distance(a), distance(b)) })
	for _, check := range nearest {
		if len(run) < limit && distance(check) != Unchanged {
			run = append(run, check)
		} else {
			left = append(left, check)
		}
	}
	return run, left
}
