package target

import (
	"hash/fnv"
	"sync/atomic"
)

// firstReads tells the first read of a key during a backfill from later ones. The first is served from another replica,
// so that it need not wait for a sync; the backfill will bring the object. A second read stores it, so that a popular
// object is fetched only twice. A wrong answer costs only time.
type firstReads struct {
	seen [1024]atomic.Uint32 // hashes of keys
}

// note records a read, and reports whether it is the first.
func (r *firstReads) note(key string) bool {
	h := fnv.New32a()
	_, _ = h.Write([]byte(key)) // it never fails
	sum := h.Sum32()
	return r.seen[sum%uint32(len(r.seen))].Swap(sum) != sum
}
