package volume

import (
	"math/bits"
	"sync"
	"unsafe"
)

// rowCache keeps index rows, and the absence of rows, in a hash table of bounded size. A hit costs about a twentieth of
// a lookup in Pebble. It is safe for concurrent use.
//
// A cached row is never older than the index. A writer calls begin before it commits a row and end afterwards. The row
// is absent in between, and a reader that was overtaken by a writer does not add what it has read.
type rowCache struct {
	setsMax int // of each shard
	shards  [rowShards]rowShard
}

const (
	rowShards = 256
	rowWays   = 8
)

// rowID is a keyed hash of a row's key. It is never zero.
type rowID [2]uint64

// cachedRow has 128 bytes. The few rows that are longer are not cached.
type cachedRow struct {
	id    rowID
	size  uint8 // 0 if the index has no such row
	value [111]byte
}

// rowSet holds the rows that share a position in the table. It has no pointers, so the collector does not scan it.
type rowSet [rowWays]cachedRow

type rowShard struct {
	mu       sync.Mutex
	sets     []rowSet
	used     int
	changes  uint64 // calls of begin and end
	changing int    // rows between the two
}

func newRowCache(bytes int64) *rowCache {
	return &rowCache{setsMax: max(1, int(bytes/rowShards/int64(unsafe.Sizeof(rowSet{}))))}
}

func (c *rowCache) lock(id rowID) *rowShard {
	s := &c.shards[id[0]%rowShards]
	s.mu.Lock()
	return s
}

// get copies a row into found. After a miss, the caller may pass ticket to fill.
func (c *rowCache) get(id rowID, found *cachedRow) (hit bool, ticket uint64) {
	s := c.lock(id)
	defer s.mu.Unlock()
	if r := s.find(id); r != nil {
		*found = *r
		return true, 0
	}
	return false, s.changes
}

// fill adds a row that was read from the index after get returned ticket.
func (c *rowCache) fill(id rowID, value []byte, ticket uint64) {
	s := c.lock(id)
	defer s.mu.Unlock()
	if s.changing == 0 && s.changes == ticket {
		s.put(id, value, c.setsMax)
	}
}

// begin announces that a row is about to change.
func (c *rowCache) begin(id rowID) {
	s := c.lock(id)
	defer s.mu.Unlock()
	s.changes++
	s.changing++
	if r := s.find(id); r != nil {
		r.id = rowID{}
		s.used--
	}
}

// end follows begin. If the change was committed, value is the new row, and empty for a deleted one.
func (c *rowCache) end(id rowID, value []byte, committed bool) {
	s := c.lock(id)
	defer s.mu.Unlock()
	s.changes++
	s.changing--
	if committed {
		s.put(id, value, c.setsMax)
	}
}

func (s *rowShard) setOf(id rowID) *rowSet {
	i, _ := bits.Mul64(id[1], uint64(len(s.sets)))
	return &s.sets[i]
}

func (s *rowShard) find(id rowID) *cachedRow {
	if len(s.sets) == 0 {
		return nil
	}
	return s.setOf(id).find(id)
}

func (set *rowSet) find(id rowID) *cachedRow {
	for i := range set {
		if set[i].id == id {
			return &set[i]
		}
	}
	return nil
}

// put stores a row that is not cached with another value.
func (s *rowShard) put(id rowID, value []byte, setsMax int) {
	if len(value) > len(cachedRow{}.value) || s.find(id) != nil {
		return
	}
	if s.used >= len(s.sets)*rowWays*5/8 && len(s.sets) < setsMax {
		s.grow(min(max(1, 2*len(s.sets)), setsMax))
	}
	r := s.placeFor(id)
	r.id, r.size = id, uint8(copy(r.value[:], value))
}

// placeFor returns a free place, or else evicts a row at random.
func (s *rowShard) placeFor(id rowID) *cachedRow {
	set := s.setOf(id)
	if free := set.find(rowID{}); free != nil {
		s.used++
		return free
	}
	return &set[(id[0]/rowShards+s.changes)%rowWays]
}

func (s *rowShard) grow(sets int) {
	old := s.sets
	s.sets, s.used = make([]rowSet, sets), 0
	for i := range old {
		for j := range old[i] {
			if r := &old[i][j]; r.id != (rowID{}) {
				*s.placeFor(r.id) = *r
			}
		}
	}
}
