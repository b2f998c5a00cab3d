package volume

import (
	"context"
	"errors"
	"math/bits"
	"sync/atomic"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
)

const (
	rowFilterBytesMax = 8 << 20 // bounds the keys that a store reads when it starts
	rowsPerFilterWord = 8       // about 3 % false positives when the filter is full
	rowFilterStep     = 8192    // keys that loadRowFilter reads between two pauses
)

// rowFilter is a Bloom filter of the cached rows that one index has, or has had since it was opened. Every PUT of a new key
// looks up rows that do not exist, and Pebble must search its memtables for those. It is safe for concurrent use.
type rowFilter struct {
	words    []atomic.Uint64
	complete atomic.Bool // it covers the rows from before the index was opened
}

func newRowFilter(bytes int64) *rowFilter {
	return &rowFilter{words: make([]atomic.Uint64, max(1, min(bytes, rowFilterBytesMax)/8))}
}

// locate returns the word and the four bits of a row.
func (f *rowFilter) locate(id rowID) (*atomic.Uint64, uint64) {
	i, _ := bits.Mul64(id[0], uint64(len(f.words)))
	h := id[1] >> 1
	return &f.words[i], 1<<(h&63) | 1<<(h>>6&63) | 1<<(h>>12&63) | 1<<(h>>18&63)
}

// add must precede the commit of a row.
func (f *rowFilter) add(id rowID) {
	word, mask := f.locate(id)
	word.Or(mask)
}

// lacks reports whether the index certainly has no such row.
func (f *rowFilter) lacks(id rowID) bool {
	if !f.complete.Load() {
		return false
	}
	word, mask := f.locate(id)
	return word.Load()&mask != mask
}

// loadRowFilter adds the rows from before this start. A store with more entries than the filter can tell apart does without it.
func (s *Store) loadRowFilter(ctx context.Context) {
	filter := s.rows.filter
	if s.slots.entries() > uint64(len(filter.words))*rowsPerFilterWord {
		return
	}
	for _, space := range cachedSpaces {
		for from := []byte{space}; from != nil; {
			var err error
			disk.Schedule(s.opt.FS, disktime.Upkeep, func() { from, err = s.addToFilter(from) })
			if err != nil || ctx.Err() != nil {
				return // whoever reads the damaged rows reports them
			}
		}
	}
	filter.complete.Store(true)
}

// addToFilter adds some rows of a key space, and returns the key of the next one, or nil.
func (ix *index) addToFilter(from []byte) (next []byte, err error) {
	it, err := ix.db.NewIter(from, []byte{from[0] + 1})
	if err != nil {
		return nil, err
	}
	valid := it.First()
	for n := 0; valid && n < rowFilterStep; n, valid = n+1, it.Next() {
		ix.rows.filter.add(ix.rows.idOf(it.Key()))
	}
	if valid {
		next = append(next, it.Key()...)
	}
	return next, errors.Join(it.Error(), it.Close())
}
