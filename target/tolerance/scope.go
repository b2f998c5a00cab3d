package tolerance

import (
	"cmp"
	"math"
	"slices"

	"github.com/ais/ais"
)

// Everything is the range of all set ids.
func Everything() []Range { return []Range{{0, math.MaxUint64}} }

// Scope returns the ranges whose sets are to be listed, and how many sets a list may have.
func (q Question) Scope() (ranges []Range, limit int) {
	if q.Limit <= 0 {
		return Everything(), math.MaxInt
	}
	return q.Ranges, q.Limit
}

// Unlist empties the lists of a report, because one of them would be too long.
func (r *Report) Unlist() {
	r.Unlisted = true
	clear(r.Sets)
	for i := range r.Disks {
		r.Disks[i].Shards = nil
		r.Disks[i].DamagedShards = nil
	}
}

// Unlisted reports whether a target had too many sets for the question.
func (s Survey) Unlisted() bool {
	return slices.ContainsFunc(s.Reports, func(r *Report) bool { return r.Unlisted })
}

// Set ids are random between firstID and the largest number.
const (
	firstID = 1 << 63
	idSpan  = 1 << 63
)

// strata is the number of ranges in a sample. Work that goes through the sets in order reaches one after another.
const strata = 16

// sampleOf returns ranges that have one in so many of all sets.
func sampleOf(scale int) (sample []Range) {
	const stratum = idSpan / strata
	for i := range ais.SetID(strata) {
		first := firstID + i*stratum
		sample = append(sample, Range{first, first + (stratum-1)/ais.SetID(scale)})
	}
	return sample
}

func inRanges(ranges []Range, set ais.SetID) bool {
	return slices.ContainsFunc(ranges, func(r Range) bool { return r.First <= set && set <= r.Last })
}

// rangesOf returns a sample and some further sets as a Question has them.
func rangesOf(sample []Range, named []ais.SetID) []Range {
	ranges := slices.Clone(sample)
	for _, set := range named {
		if !inRanges(sample, set) {
			ranges = append(ranges, Range{set, set})
		}
	}
	slices.SortFunc(ranges, func(a, b Range) int { return cmp.Compare(a.First, b.First) })
	return slices.Compact(ranges)
}
