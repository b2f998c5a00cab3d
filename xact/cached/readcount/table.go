package readcount

import (
	"sync"

	"github.com/cespare/xxhash/v2"

	"github.com/ais/ais"
)

// keysMax bounds a table to about 1 MiB.
const keysMax = 16 << 10

// Key is the hash of an object's key.
type Key uint64

// KeyOf gives the same result on all nodes.
func KeyOf(name string) Key { return Key(xxhash.Sum64String(name)) }

// Table holds the counts of one bucket. Its zero value is empty, and it is safe for concurrent use.
type Table struct {
	mu    sync.Mutex
	keys  map[Key]entry
	total float64 // includes the reads that keys has forgotten
}

type entry struct {
	reads float64
	slot  ais.Slot
}

// Add counts one read of a key.
func (t *Table) Add(name string, slot ais.Slot) {
	key := KeyOf(name)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.total++
	e, known := t.keys[key]
	switch {
	case t.keys == nil:
		t.keys = map[Key]entry{}
	case !known && len(t.keys) == keysMax:
		t.lower(func(reads float64) float64 { return reads - 1 })
		return
	}
	t.keys[key] = entry{e.reads + 1, slot}
}

// Fade multiplies all counts by a factor below 1, so that earlier reads weigh less than later ones.
func (t *Table) Fade(factor float64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.total *= factor
	t.lower(func(reads float64) float64 { return reads * factor })
}

// lower needs mu. It forgets the keys that are left with less than half a read.
func (t *Table) lower(change func(reads float64) float64) {
	for key, e := range t.keys {
		e.reads = change(e.reads)
		if e.reads < 0.5 {
			delete(t.keys, key)
		} else {
			t.keys[key] = e
		}
	}
}

// Counts returns the reads of the keys in some slots, and the total of all slots.
func (t *Table) Counts(wanted func(ais.Slot) bool) (counts map[Key]float64, total float64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	counts = map[Key]float64{}
	for key, e := range t.keys {
		if wanted(e.slot) {
			counts[key] = e.reads
		}
	}
	return counts, t.total
}
