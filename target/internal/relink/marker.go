package relink

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// refsAtOnce is how many references of each store are in memory, and confirmed together.
const refsAtOnce = 1024

// marker marks the records in sets that cannot be confirmed as damaged, for one repair.
type marker struct {
	sets        Sets
	marked      map[*volume.Store]bool
	provisional []func() // each undoes the mark of a set that may exist
}

// mark takes all stores through their references in order of id, so that the cluster is asked once for each set.
func (m *marker) mark(ctx context.Context, stores []*volume.Store) error {
	for from := ais.VolumeID(1); from != 0; {
		pages, next, err := nextPages(stores, from)
		if err != nil {
			return err
		}
		gone := m.unconfirmed(ctx, setsIn(pages))
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		for i, store := range stores {
			m.markPage(store, pages[i], gone)
		}
		from = next
	}
	return nil
}

// refLister is the part of a store that nextPages reads.
type refLister interface {
	ShardRefsFrom(from ais.VolumeID, limit int) ([]volume.ShardRef, error)
}

// nextPages returns the references of each store with ids in [from, next). next is 0 if none follow.
func nextPages[Store refLister](stores []Store, from ais.VolumeID) (pages [][]volume.ShardRef, next ais.VolumeID, err error) {
	last := ^ais.VolumeID(0)
	for _, store := range stores {
		page, err := store.ShardRefsFrom(from, refsAtOnce)
		if err != nil {
			return nil, 0, err
		}
		if len(page) == refsAtOnce {
			last = min(last, page[refsAtOnce-1].Volume)
		}
		pages = append(pages, page)
	}
	for i := range pages {
		pages[i] = slices.DeleteFunc(pages[i], func(ref volume.ShardRef) bool { return ref.Volume > last })
	}
	return pages, last + 1, nil
}

func setsIn(pages [][]volume.ShardRef) (sets []ais.SetID) {
	for _, ref := range slices.Concat(pages...) {
		set, _ := ref.Volume.Shard()
		sets = append(sets, set)
	}
	slices.Sort(sets)
	return slices.Compact(sets)
}

// unconfirmed returns the sets that cannot be confirmed, and whether each can never be read again.
func (m *marker) unconfirmed(ctx context.Context, sets []ais.SetID) map[ais.SetID]bool {
	gone := map[ais.SetID]bool{}
	for i, exists := range m.sets.Confirmed(ctx, sets) {
		if !exists {
			gone[sets[i]] = m.sets.Gone(ctx, sets[i])
		}
	}
	return gone
}

func (m *marker) markPage(store *volume.Store, page []volume.ShardRef, gone map[ais.SetID]bool) {
	for _, ref := range page {
		set, _ := ref.Volume.Shard()
		forGood, unconfirmed := gone[set]
		if !unconfirmed {
			continue
		}
		m.marked[store] = true
		if forGood {
			store.ShardLost(ref.Volume)
		} else {
			m.provisional = append(m.provisional, store.DoubtShard(ref.Volume))
		}
	}
}

func (m *marker) undoProvisional() {
	for _, undo := range slices.Backward(m.provisional) {
		undo()
	}
}
