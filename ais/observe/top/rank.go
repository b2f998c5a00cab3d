package top

import (
	"cmp"
	"slices"
	"time"
)

// bytesPerRequest cost a node about as much as one more request.
const bytesPerRequest = 64 << 10

// Add includes other in c.
func (c *Counts) Add(other *Counts) {
	c.Requests += other.Requests
	c.Errors += other.Errors
	c.ReceivedBytes += other.ReceivedBytes
	c.SentBytes += other.SentBytes
	c.Time += other.Time
}

// Mean returns the mean duration.
func (c *Counts) Mean() time.Duration { return c.Time / time.Duration(max(c.Requests, 1)) }

func (c *Counts) load() int64 { return c.Requests + (c.ReceivedBytes+c.SentBytes)/bytesPerRequest }

// Busiest adds up the rows of each name, and returns the n with the most load.
func Busiest(rows []Row, n int) []Row {
	return Greatest(combine(rows), n, func(r Row) int64 { return r.Counts.load() })
}

// Slowest adds up the rows of each name, and returns the n with the longest mean duration.
func Slowest(rows []Row, n int) []Row {
	return Greatest(combine(rows), n, func(r Row) time.Duration { return r.Counts.Mean() })
}

// Greatest sorts items by falling value, and returns the first n. The result is not nil.
func Greatest[T any, V cmp.Ordered](items []T, n int, value func(T) V) []T {
	slices.SortStableFunc(items, func(a, b T) int { return cmp.Compare(value(b), value(a)) })
	return append([]T{}, items[:min(n, len(items))]...)
}

func combine(rows []Row) (sums []Row) {
	slices.SortFunc(rows, func(a, b Row) int { return cmp.Compare(a.Name, b.Name) })
	for _, r := range rows {
		if len(sums) == 0 || sums[len(sums)-1].Name != r.Name {
			sums = append(sums, Row{Name: r.Name})
		}
		sums[len(sums)-1].Counts.Add(&r.Counts)
	}
	return sums
}
