package kv

import (
	"context"
	"io"

	"github.com/cockroachdb/pebble/v2"
)

// Reader is a database, a snapshot or an indexed batch. Closing it releases it.
type Reader interface {
	io.Closer
	// Get returns a value that is valid until the closer is called, or pebble.ErrNotFound.
	Get(key []byte) ([]byte, io.Closer, error)
	// Probe is Get for a key that is often absent. It costs more CPU, but reads no data block for most such keys.
	Probe(key []byte) ([]byte, io.Closer, error)
	// NewIter returns an iterator over the keys from lower up to, but without, upper. Nil is no bound.
	NewIter(lower, upper []byte) (Iterator, error)
}

// Iterator has the methods of pebble.Iterator.
type Iterator interface {
	io.Closer
	First() bool
	Last() bool
	Next() bool
	Prev() bool
	SeekGE(key []byte) bool
	NextWithLimit(limit []byte) pebble.IterValidityState
	SeekGEWithLimit(key, limit []byte) pebble.IterValidityState
	SeekLTWithLimit(key, limit []byte) pebble.IterValidityState
	Valid() bool
	Key() []byte
	Value() []byte
	Error() error
	Stats() pebble.IteratorStats
}

// Writer is a database or a batch.
type Writer interface {
	Set(key, value []byte, o *pebble.WriteOptions) error
	Delete(key []byte, o *pebble.WriteOptions) error
	DeleteRange(start, end []byte, o *pebble.WriteOptions) error
}

// Batch has the methods of pebble.Batch. Only an indexed one can be read.
type Batch interface {
	Reader
	Writer
	Empty() bool
	Len() int
	Count() uint32
	Commit(o *pebble.WriteOptions) error
	Reset()
}

// DB has the methods of pebble.DB.
type DB interface {
	Reader
	Writer
	NewBatch() Batch
	NewIndexedBatch() Batch
	NewSnapshot() Reader
	Flush() error
	Compact(ctx context.Context, start, end []byte, parallel bool) error
}

// Fuse is the disk.Fuse below a database.
type Fuse interface {
	Check(err error) error
	Blow(err error)
}

// Cache is a *pebble.Cache.
type Cache interface {
	Ref()
	Unref()
	Metrics() pebble.CacheMetrics
}
