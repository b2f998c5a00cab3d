package volume

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/ais/ais"
)

// A store can have one record in several data shards and in its own volumes. Replay must choose the location that came
// last, as the running store did: the set of an earlier one may have been freed.

// listOrder is the order in which location lists are replayed. Of two copies of a list, the one with heads is longer, and
// comes first.
func listOrder(a, b listRef) int {
	return cmp.Or(cmp.Compare(a.lsn, b.lsn), cmp.Compare(b.stored, a.stored))
}

// replaces reports whether a record at p in the store's own volumes, with the given LSN, replaces an equal one at old.
func (b *batch) replaces(lsn ais.LSN, p, old place) bool {
	if b.givesWay(old, p) {
		return true
	}
	if !b.replay || !old.Volume.Coded() {
		return false
	}
	listed, err := b.oldestList(old.Volume)
	b.failed = cmp.Or(b.failed, err)
	return lsn >= listed // a record that was copied out of a shard has the LSN of its list
}

// oldestList returns the LSN of the oldest location list of a shard in the index, or 0 if there is none.
func (b *batch) oldestList(shard ais.VolumeID) (lsn ais.LSN, err error) {
	prefix := placesKey(nil, shard)
	it, err := b.r.NewIter(prefix, successor(slices.Clone(prefix)))
	if err != nil {
		return 0, b.s.indexError(err)
	}
	if it.First() {
		lsn = ais.LSN(binary.BigEndian.Uint64(it.Key()[len(prefix):]))
	}
	return lsn, b.s.indexError(it.Close())
}

// resumeRelease has vacuum empty a shard that the index uses although a notice has voided its lists. Releases up to
// 0.3.0 could leave that state after a crash, and an index rebuild would lose those records.
func (b *batch) resumeRelease(id ais.VolumeID, notice ais.LSN) error {
	row := b.shard(id)
	if !row.Exists || row.leaving() {
		return nil
	}
	listed, err := b.oldestList(id)
	if err == nil && listed < notice {
		row.VacuumTo = 1
	}
	return err
}
