package volume

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/minio/highwayhash"

	"github.com/ais/ais/internal/kv"
)

// cachedIndex is the part of a rowCache that belongs to one open index. Each has a random secret, so indexes share no
// rows, and a client cannot choose keys that collide.
type cachedIndex struct {
	*rowCache
	secret [highwayhash.Size]byte
	filter *rowFilter
	// filteredMax is the number of entries up to which the Bloom filters of the last level fit into the block cache.
	filteredMax uint64
}

func newCachedIndex(c *rowCache, filterBytes, blockBytes int64) cachedIndex {
	x := cachedIndex{rowCache: c, filter: newRowFilter(filterBytes)}
	x.filteredMax = uint64(blockBytes) / tableFilterShare * 8 / tableFilterBits
	_, _ = rand.Read(x.secret[:]) // it never fails
	return x
}

// cachedSpaces have the rows that every read or write looks up. They must change only through batch.set and batch.del.
var cachedSpaces = [...]byte{spaceCurrent, spaceUsage}

func isCached(key []byte) bool { return slices.Contains(cachedSpaces[:], key[0]) }

func (x *cachedIndex) idOf(key []byte) rowID {
	sum := highwayhash.Sum128(key, x.secret[:])
	return rowID{binary.LittleEndian.Uint64(sum[:]), binary.LittleEndian.Uint64(sum[8:]) | 1}
}

// readRow returns the value at key, in room if it fits. It is empty if there is no such row.
func (s *Store) readRow(r kv.Reader, key []byte, room *cachedRow) ([]byte, error) {
	own, inBatch := r.(*ownWrites)
	if !isCached(key) || !inBatch && r != kv.Reader(s.db) { // a snapshot is older than the cache
		return s.copyRow(r, key, room)
	}
	id := s.rows.idOf(key)
	if inBatch && own.changes.has(id) {
		return s.copyRow(r, key, room)
	}
	if s.rows.filter.lacks(id) {
		return nil, nil
	}
	hit, ticket := s.rows.get(id, room)
	if hit {
		return room.value[:room.size], nil
	}
	value, err := s.copyRow(s.db, key, room)
	if err == nil {
		s.rows.fill(id, value, ticket)
	}
	return value, err
}

// copyRow reads a row from the tables. Pebble loads the filter of a table whole, and one of the last level has the size
// of a hundred blocks. Those filters are therefore used only while they stay in the cache.
func (s *Store) copyRow(r kv.Reader, key []byte, room *cachedRow) ([]byte, error) {
	lookup := kv.Reader.Probe
	if s.slots.entries() > s.rows.filteredMax {
		lookup = kv.Reader.Get
	}
	v, closer, err := lookup(r, bytes.Clone(key)) // so that a hit leaves the key on the stack
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, s.indexError(err)
	}
	value := append(room.value[:0], v...)
	return value, s.indexError(closer.Close())
}

// ownWrites reads the index with the changes of a batch that is not committed yet.
type ownWrites struct {
	kv.Batch
	changes *rowChanges
}

// rowChanges are the cached rows that a batch sets or deletes.
type rowChanges struct {
	last   map[rowID]span // the final value of each, in values
	values []byte
}

func (c *rowChanges) note(id rowID, value []byte) {
	if c.last == nil {
		c.last = map[rowID]span{}
	}
	from := int64(len(c.values))
	c.values = append(c.values, value...)
	c.last[id] = span{from, int64(len(c.values))}
}

func (c *rowChanges) has(id rowID) bool {
	_, ok := c.last[id]
	return ok
}

func (c *rowChanges) reset() {
	clear(c.last)
	c.values = c.values[:0]
}

// publish calls commit, which writes the changes to the index, and brings the cache up to date.
func (c *rowChanges) publish(cache *rowCache, commit func() error) error {
	for id := range c.last {
		cache.begin(id)
	}
	err := commit()
	for id, at := range c.last {
		cache.end(id, c.values[at.From:at.To], err == nil)
	}
	c.reset()
	return err
}
