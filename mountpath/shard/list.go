package shard

import (
	"iter"
	"math"

	"github.com/ais/ais"
)

// Listed is a shard in a listing.
type Listed struct {
	Volume  ais.VolumeID
	Damaged bool
}

// From returns the shards whose ids are at least from, in order of id. The folder may change meanwhile.
func (f *Folder) From(from ais.VolumeID) iter.Seq[Listed] {
	return func(yield func(Listed) bool) {
		for r := range f.rows(from) {
			if !yield(Listed{r.id, r.damaged}) {
				return
			}
		}
	}
}

// rows is From for whole rows. It holds the lock for one page at a time, and begins with small ones.
func (f *Folder) rows(from ais.VolumeID) iter.Seq[row] {
	return func(yield func(row) bool) {
		var page []row
		for limit := 8; ; limit = min(2*limit, chunkMax) {
			page = f.appendRows(page[:0], from, limit)
			for _, r := range page {
				if !yield(r) {
					return
				}
			}
			if len(page) < limit || page[limit-1].id == math.MaxUint64 {
				return
			}
			from = page[limit-1].id + 1
		}
	}
}

func (f *Folder) appendRows(page []row, from ais.VolumeID, limit int) []row {
	f.mu.Lock()
	defer f.mu.Unlock()
	for r := range f.index.from(from) {
		if len(page) == limit {
			break
		}
		page = append(page, r)
	}
	return page
}

// List gives the shards that are here, by id: so those of a set are neighbours.
func (f *Folder) List() []ais.VolumeID {
	all := make([]ais.VolumeID, 0, f.Len())
	for r := range f.rows(0) {
		all = append(all, r.id)
	}
	return all
}

// Observer surrounds each change of what Folder.Of returns for a set. It must call change once, and must not wait for a disk.
type Observer func(set ais.SetID, change func())

// Observe sets the folder's observer. No change is under way when it returns.
func (f *Folder) Observe(o Observer) {
	f.changing.Lock()
	defer f.changing.Unlock()
	f.observer = o
}

// change calls edit under f.mu, for an edit that may add, remove or damage a shard.
func (f *Folder) change(v ais.VolumeID, edit func()) {
	locked := func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		edit()
	}
	f.changing.Lock()
	defer f.changing.Unlock()
	if f.observer == nil {
		locked()
		return
	}
	set, _ := v.Shard()
	f.observer(set, locked)
}
