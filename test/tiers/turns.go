package tiers

import (
	"cmp"
	"hash/crc32"
	"slices"
)

// Quota limits how many checks of one kind run.
type Quota struct {
	Affected int // the most that a change selects
	Others   int // how many of the remaining ones take their turn
}

// Share divides checks into those that run for a commit and those that do not. The nearest to the change come first.
// Among equals it takes neighbors, which can share a test binary.
func Share[T any](all []T, distance func(T) Distance, quota Quota, commit string) (run, left []T) {
	nearest := rotated(all, commit)
	slices.SortStableFunc(nearest, func(a, b T) int { return cmp.Compare(distance(a), distance(b)) })
	for _, check := range nearest {
		if len(run) < quota.Affected && distance(check) != Unchanged {
			run = append(run, check)
		} else {
			left = append(left, check)
		}
	}
	left = rotated(left, commit) // so that unchanged checks also get turns while affected ones are left over
	turns := min(quota.Others, len(left))
	return append(run, left[:turns]...), left[turns:]
}

// rotated returns a copy of a list that begins at a place that the commit determines.
func rotated[T any](all []T, commit string) []T {
	if len(all) == 0 {
		return nil
	}
	first := crc32.ChecksumIEEE([]byte(commit)) % uint32(len(all))
	return slices.Concat(all[first:], all[:first])
}
