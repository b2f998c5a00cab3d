package target

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/replica"
)

// While a bucket's copy count changes, its records belong to several eras (ais.CopyHistory). Each record is
// replicated with the count of its own era. Reads use the lowest count, because a smaller replica set is a prefix
// of a larger one and so holds the records of both.

// copiesAt returns the copy count of a bucket's records that are stamped under a map version.
func (o *Options) copiesAt(b ais.BucketID, v ais.MapVersion) int {
	if h := o.Histories()[b]; h != nil {
		return h.At(v)
	}
	return o.Copies(b)
}

// countsOf returns a bit for each copy count that a bucket has had in use between two map versions.
func (o *Options) countsOf(b ais.BucketID, from, to ais.MapVersion) (counts uint32) {
	h := o.Histories()[b]
	if h == nil {
		return 1 << o.Copies(b)
	}
	for i, era := range h.Live(from) {
		if i == 0 || era.Since <= to {
			counts |= 1 << era.Copies
		}
	}
	return counts
}

func (t *Target) liveCounts(b ais.BucketID) uint32 { return bucketCounts{&t.opt, t.cluster}.live(b) }

// classes returns the copy counts in use, lowest first. A bucket is known here before any later map is.
func (t *Target) classes() []int {
	return t.opt.countsInUse(t.liveCounts)
}

// countsInUse returns the union of the counts of all buckets, lowest first. It calls countsOf for the buckets that have
// a history.
func (o *Options) countsInUse(countsOf func(ais.BucketID) uint32) []int {
	counts := o.PlainCounts() // first, so that a bucket that gains a history meanwhile is not missed
	for id := range o.Histories() {
		counts |= countsOf(id)
	}
	return countList(counts)
}

func countList(counts uint32) (all []int) {
	for c := 1; c <= ais.CopiesMax; c++ {
		if counts&(1<<c) != 0 {
			all = append(all, c)
		}
	}
	return all
}

// mixedClasses returns the copy counts between which records are moving, lowest first.
func (t *Target) mixedClasses() []int {
	counts, settled := uint32(0), t.cluster.Load().Settled()
	for id, h := range t.opt.Histories() {
		if len(h.Live(settled)) > 1 {
			counts |= t.liveCounts(id)
		}
	}
	return countList(counts)
}

// withMixed returns class and the counts whose records may replace its records or be replaced by them.
func (t *Target) withMixed(class int) []int {
	if mixed := t.mixedClasses(); slices.Contains(mixed, class) {
		return mixed
	}
	return []int{class}
}

// epochFor returns the epoch for a write. It is never before the bucket's era, so that a replica accepts the record
// only once it knows which copy count to replay it with.
func (o *Options) epochFor(st *replica.Standing, b ais.BucketID) ais.MapVersion {
	if h := o.Histories()[b]; h != nil {
		return max(st.Epoch(), min(h.Last().Since, st.Map.Version()))
	}
	return st.Epoch()
}
