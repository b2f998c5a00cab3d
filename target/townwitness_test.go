package target

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
)

// acknowledged holds the newest PUT of each key that began and ended under one map version.
type acknowledged struct {
	mu     sync.Mutex
	stamps map[nameKey]ais.Stamp
}

func (w *town) noteAcknowledged(b *ais.Bucket, name string, stamp ais.Stamp) {
	if ais.MapVersion(stamp.MapVersion()) != w.Newest().Version() {
		return
	}
	w.acked.mu.Lock()
	defer w.acked.mu.Unlock()
	if w.acked.stamps == nil {
		w.acked.stamps = map[nameKey]ais.Stamp{}
	}
	if key := (nameKey{b.ID, name}); w.acked.stamps[key].Less(stamp) {
		w.acked.stamps[key] = stamp
	}
}

// watchWitnesses checks every replica's claims against the acknowledged writes. A false claim fails the test at once, whereas
// a client would notice it only after further faults. It ends before tombstones can be purged.
func watchWitnesses(w *town, _ *rand.Rand) func() {
	return func() {
		for end := time.Now().Add(purgeEvery / 2); time.Now().Before(end) && !w.t.Failed(); w.sleep(15 * townTick) {
			w.acked.mu.Lock()
			stamps := maps.Clone(w.acked.stamps)
			w.acked.mu.Unlock()
			for _, c := range w.living() {
				for key, stamp := range stamps {
					w.checkWitness(c, key, stamp)
				}
			}
		}
	}
}

func (w *town) checkWitness(c *citizen, key nameKey, stamp ais.Stamp) {
	t := c.now()
	if t == nil || !t.begun.Load() {
		return
	}
	m, written := t.Map(), ais.MapVersion(stamp.MapVersion())
	slot, copies := cmap.SlotOf(townSeed, key.bucket, key.name), c.copies(key.bucket)
	now, cancel := context.WithCancel(w.ctx)
	cancel() // it does not wait for a map
	held, err := t.Look(now, 0, &replica.Look{Map: m.Version(), Slot: slot, Copies: uint8(copies), Bucket: key.bucket, Name: key.name})
	if err != nil || m.Version() < written || held.Word.Map != m.Version() || held.Word.Cut != m.Cut() || c.now() != t {
		return
	}
	set := 0
	for i, g := range m.Groups(slot, copies) {
		if g.Version <= written {
			set = i
		}
	}
	has := slices.ContainsFunc(held.Items, func(it replica.Item) bool {
		return (it.Kind == replica.ItemEntry || it.Kind == replica.ItemTombstone) && !it.Modified.Less(stamp)
	})
	rewritten := (*c.policy.Load())[key.bucket] != nil // a later replica set may have acknowledged it with this copy count
	if !has && (held.Word.Whole || held.Word.Groups[set] && !rewritten) && copies == c.copies(key.bucket) {
		w.note("node %d makes a false claim", c.id)
		w.t.Errorf("node %d lacks b%d/%s of %v, but says %+v", c.id, key.bucket, key.name, stamp, held.Word)
	}
}
