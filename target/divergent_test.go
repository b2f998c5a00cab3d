package target

import (
	"math/rand/v2"
	"sync/atomic"
	"testing"
)

// The job driver restarts an inspection that reports nothing for some minutes.
func TestComparisonOfReplicasReportsProgress(t *testing.T) {
	keys := townKeys(6)
	tell(t, 2, 2, keys, func(s *teller) {
		w := &wrecker{teller: s, rng: rand.New(rand.NewPCG(1, 1)), values: map[string][]byte{}}
		slots := map[any]bool{}
		for _, key := range keys {
			w.store(key, 100)
		}
		s.sleep(2 * stableEvery)
		for _, key := range keys {
			slots[s.slot(key)] = w.forget(s.group(key)[1], key)
		}
		var pulses atomic.Int64
		for _, c := range w.living() {
			if err := c.target.compareCopies(s.ctx, c.target.disks.Disks(), func() { pulses.Add(1) }); err != nil {
				t.Fatal(err)
			}
		}
		if got := int(pulses.Load()); got < len(slots) {
			t.Errorf("%d reports for %d slots that differ", got, len(slots))
		}
		if _, repaired := w.found(); int(repaired) != len(keys) {
			t.Errorf("%d objects were repaired, want %d", repaired, len(keys))
		}
	})
}
