package claims

import (
	"cmp"
	"math"
	"slices"

	"github.com/ais/ais/target/replica"
)

// Forever ends the span of a disk that gets writes now.
const Forever = replica.Moment(math.MaxUint64)

// Span says that a disk holds the writes that its node acknowledged under the maps From to To, inclusive. It says
// nothing if To is before From.
type Span struct {
	Counts Counts
	// Complete: it also covers the writes of replica sets that the node was not in. Invariant: From is 0 then.
	Complete bool
	From, To replica.Moment
}

func completeSpan(counts Counts, to replica.Moment) Span {
	return Span{Counts: counts, Complete: true, To: to}
}

func openSpan(counts Counts, from replica.Moment) Span {
	return Span{Counts: counts, From: from, To: Forever}
}

func (s Span) open() bool { return s.To == Forever }

func (s Span) sameMaps(other Span) bool {
	return s.Complete == other.Complete && s.From == other.From && s.To == other.To
}

// countsOf returns the counts that have any span.
func countsOf(spans []Span) Counts {
	counts := None
	for _, s := range spans {
		counts = counts.Union(s.Counts)
	}
	return counts
}

// canonical returns spans that say the same in the form that is stored: the spans of each count are disjoint, and
// counts share a span if its maps are equal. It reorders its argument.
func canonical(spans []Span) []Span {
	slices.SortFunc(spans, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	var result []Span
	remaining := countsOf(spans)
	for remaining != None {
		copies := remaining.lowest()
		group := remaining.Intersect(withSameSpans(spans, copies))
		for _, s := range merge(spans, copies) {
			s.Counts = group
			if i := slices.IndexFunc(result, s.sameMaps); i >= 0 {
				result[i].Counts = result[i].Counts.Union(group)
			} else {
				result = append(result, s)
			}
		}
		remaining = remaining.Without(group)
	}
	return result
}

// withSameSpans returns the counts that are in exactly those spans in which one count is.
func withSameSpans(spans []Span, copies int) Counts {
	same := countsOf(spans)
	for _, s := range spans {
		if s.Counts.Has(copies) {
			same = same.Intersect(s.Counts)
		} else {
			same = same.Without(s.Counts)
		}
	}
	return same
}

// merge returns the disjoint spans of one copy count in order, without their Counts. Only the first can be complete.
func merge(sorted []Span, copies int) []Span {
	complete := Span{Complete: true}
	for _, s := range sorted {
		if s.Complete && s.Counts.Has(copies) {
			complete.To = max(complete.To, s.To)
		}
	}
	merged := append(make([]Span, 0, 4), complete)
	for _, s := range sorted {
		if s.Complete || !s.Counts.Has(copies) || s.To < s.From {
			continue
		}
		last := &merged[len(merged)-1]
		if s.To <= last.To {
			continue
		}
		// A complete span says more than s does, so s cannot extend it.
		if !last.Complete && s.From <= last.To+1 {
			last.To = s.To
		} else {
			merged = append(merged, Span{From: max(s.From, last.To+1), To: s.To})
		}
	}
	if complete.To == 0 {
		return merged[1:]
	}
	return merged
}

// interval is a run of maps in a slot's history.
type interval struct {
	from, to replica.Moment // inclusive
	first    bool           // it begins the history, and stands for all earlier maps too
	member   Counts         // for which the node was in the replica set
}

// coveredBy returns the counts for which spans hold all writes of the interval.
func (in interval) coveredBy(spans []Span) Counts {
	covered := coversMap(spans, in.from, in.member)
	if in.first {
		// The history no longer says whether the node was a replica earlier, so only a complete span counts.
		covered = covered.Intersect(coversMap(spans, in.from-1, None))
	}
	// A gap can begin only where a span ends.
	for _, s := range spans {
		if in.from <= s.To && s.To < in.to {
			covered = covered.Intersect(coversMap(spans, s.To+1, in.member))
		}
	}
	return covered
}

// coversMap returns the counts for which spans hold all writes of one map, under which the node was a replica for the
// counts in member.
func coversMap(spans []Span, m replica.Moment, member Counts) Counts {
	covered := None
	for _, s := range spans {
		switch {
		case s.Complete && m <= s.To:
			covered = covered.Union(s.Counts)
		case s.From <= m && m <= s.To:
			covered = covered.Union(s.Counts.Intersect(member))
		}
	}
	return covered
}
