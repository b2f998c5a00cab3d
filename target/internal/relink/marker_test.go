package relink

import (
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

type sortedRefs []volume.ShardRef

func (l sortedRefs) ShardRefsFrom(from ais.VolumeID, limit int) ([]volume.ShardRef, error) {
	page := slices.DeleteFunc(slices.Clone(l), func(ref volume.ShardRef) bool { return ref.Volume < from })
	return page[:min(limit, len(page))], nil
}

func TestPagesCoverEachReferenceOnce(t *testing.T) {
	var stores []sortedRefs
	for step, count := range []int{0, 3 * refsAtOnce, refsAtOnce, 7} {
		var refs sortedRefs
		for i := range count {
			refs = append(refs, volume.ShardRef{Volume: 1<<63 + ais.VolumeID(5*step*i)})
		}
		stores = append(stores, refs)
	}
	seen := make([]sortedRefs, len(stores))
	for from := ais.VolumeID(1); from != 0; {
		pages, next, err := nextPages(stores, from)
		if err != nil {
			t.Fatal(err)
		}
		for i, page := range pages {
			seen[i] = append(seen[i], page...)
		}
		from = next
	}
	for i := range stores {
		if !slices.Equal(seen[i], stores[i]) {
			t.Errorf("store %d: got %d references, want %d", i, len(seen[i]), len(stores[i]))
		}
	}
}
