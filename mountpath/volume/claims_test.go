package volume

import (
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/ais/ais"
)

// A replica can get a location from its home while it asks the home for the same one.
func TestConcurrentTakesListARecordOnce(t *testing.T) {
	objects := map[string][]byte{"large": noise(1, 2*ais.InlineMax)}
	for i := range 200 {
		objects[fmt.Sprint("small", i)] = noise(3, 100+i)
	}
	for range 5 {
		var store *Store
		packedBenchBy(t, objects, func(s *Store, references [][]byte) error {
			store = s
			var takes sync.WaitGroup
			errs := make([]error, 8)
			for i := range errs {
				takes.Go(func() { errs[i] = s.Take(t.Context(), references[i:], TakeOptions{Held: true}) })
			}
			takes.Wait()
			return errors.Join(errs...)
		})
		shards := store.ShardRefs()
		if len(shards) == 0 {
			t.Fatal("no shard is referred to")
		}
		for _, ref := range shards {
			if row, err := store.shardAt(store.db, ref.Volume); err != nil || row.dead() != 0 || row.Live == 0 {
				t.Fatalf("shard %s: got %+v and error %v, want only live bytes", ref.Volume, row, err)
			}
		}
	}
}
