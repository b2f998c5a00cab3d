package kv

import (
	"cmp"
	"io"

	"github.com/cockroachdb/pebble/v2"
)

// CompactOneAtATime sets that limit. Pebble's usual scheduler looks ten times a second whether the limit has risen. This is
// the same one without that timer: the end of each compaction still starts the next.
func CompactOneAtATime(o *pebble.Options) {
	o.CompactionConcurrencyRange = func() (int, int) { return 1, 1 }
	o.Experimental.CompactionScheduler = pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest()
}

// Wrap returns an open database as a DB.
func Wrap(db *pebble.DB) DB { return database{db} }

// Unwrap is the reverse of Wrap, for statistics.
func Unwrap(db DB) *pebble.DB { return db.(database).DB }

type database struct{ *pebble.DB }

func (d database) NewBatch() Batch        { return batch{d.DB.NewBatch()} }
func (d database) NewIndexedBatch() Batch { return batch{d.DB.NewIndexedBatch()} }
func (d database) NewSnapshot() Reader    { return snapshot{d.DB.NewSnapshot()} }

func (d database) NewIter(lower, upper []byte) (Iterator, error) {
	return iterator(d.DB.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper}))
}

type batch struct{ *pebble.Batch }

func (b batch) NewIter(lower, upper []byte) (Iterator, error) {
	return iterator(b.Batch.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper}))
}

type snapshot struct{ *pebble.Snapshot }

func (s snapshot) NewIter(lower, upper []byte) (Iterator, error) {
	return iterator(s.Snapshot.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper}))
}

func (d database) Probe(key []byte) ([]byte, io.Closer, error) { return probe(d.DB, key) }
func (b batch) Probe(key []byte) ([]byte, io.Closer, error)    { return probe(b.Batch, key) }
func (s snapshot) Probe(key []byte) ([]byte, io.Closer, error) { return probe(s.Snapshot, key) }

// probe uses the Bloom filters of the last level, which has most rows. Pebble's Get ignores them. With the default
// comparer the prefix of a key is the whole key.
func probe(r pebble.Reader, key []byte) ([]byte, io.Closer, error) {
	it, err := r.NewIter(&pebble.IterOptions{UseL6Filters: true})
	if err != nil {
		return nil, nil, err
	}
	if !it.SeekPrefixGE(key) {
		return nil, nil, cmp.Or(it.Close(), pebble.ErrNotFound)
	}
	value, err := it.ValueAndErr()
	if err != nil {
		return nil, nil, cmp.Or(it.Close(), err)
	}
	return value, it, nil
}

// iterator keeps a nil pointer out of the interface.
func iterator(it *pebble.Iterator, err error) (Iterator, error) {
	if err != nil {
		return nil, err
	}
	return it, nil
}
