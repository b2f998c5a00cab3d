package uncommitted

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// The record that closes a completed upload is an item of its own, and answers a repeated completion. A replica that
// had it without the COMMIT would acknowledge an object that may exist nowhere. So closing records are copied last, and
// only if all before them are stored. The order of stamps is not enough, because a change of tags restamps the COMMIT.

// IsClosing reports whether an item is the record that closes an upload.
func IsClosing(it format.Item) bool { return it.Kind == format.ItemClosed }

// Compare orders items for copying them one by one. Parts follow their upload, because clients see them only with it.
func Compare(a, b format.Item) int {
	switch {
	case IsClosing(a) == IsClosing(b):
		return cmp.Or(cmp.Compare(a.Part, b.Part), a.Modified.Compare(b.Modified))
	case IsClosing(a):
		return 1
	default:
		return -1
	}
}

// InOrder returns items in the order of Compare.
func InOrder[K comparable](items map[K]*format.Item) []*format.Item {
	return slices.SortedFunc(maps.Values(items), func(a, b *format.Item) int { return Compare(*a, *b) })
}

// Stages divides items for copying them in bulk. The second stage may begin only when the first has succeeded.
func Stages(items []format.Item) [2][]format.Item {
	sorted := slices.SortedFunc(slices.Values(items), Compare)
	first := slices.IndexFunc(sorted, IsClosing)
	if first < 0 {
		first = len(sorted)
	}
	return [2][]format.Item{sorted[:first], sorted[first:]}
}

// Postponed reports whether an item of a scan must wait for all others. A committed closing record need not, because
// every witness has its COMMIT, and it may free the space that a backfill needs.
func Postponed(it format.Item, watermark ais.Stamp) bool {
	return IsClosing(it) && watermark.Less(it.Modified)
}
