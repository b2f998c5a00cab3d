package volume

import (
	"testing"

	"github.com/ais/ais/internal/kv"
)

// compactIndex moves all index rows into tables, where every read of a block is counted.
func compactIndex(t testing.TB, s *Store) {
	t.Helper()
	if err := s.db.Compact(t.Context(), []byte{0}, []byte{0xff}, false); err != nil {
		t.Fatal(err)
	}
}

// blocksRead returns how many index blocks were read while f ran: a cost that does not depend on the machine's speed.
// Background work can add to it, so wait with settled for an upper bound to hold.
func blocksRead(s *Store, f func()) int64 {
	before := kv.Unwrap(s.db).Metrics().BlockCache
	f()
	after := kv.Unwrap(s.db).Metrics().BlockCache
	return after.Hits + after.Misses - before.Hits - before.Misses
}
