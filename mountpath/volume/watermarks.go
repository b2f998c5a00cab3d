package volume

import (
	"slices"
	"time"

	"github.com/ais/ais/mountpath/space"
)

// After a crash, each record above the commit watermark in the index is copied again to any node or disk that stands in
// for an absent one, and its slot waits for that. A digest is written before its last record is committed, so the
// keeper writes it once more. Otherwise the last object of every slot would be copied, which a full cluster has no room for.

const (
	watermarksEvery  = 2 * time.Second
	watermarksAtOnce = 2048    // in one batch
	exposedLeast     = 1 << 20 // bytes that are never worth a flush
)

// watermarks is the keeper's state for that.
type watermarks struct {
	savedAt time.Time
	earlier int64 // storeSpace.flushed at the last call: a watermark comes up to a second after its record
	copy    watermarkCopy
}

// save writes the digests whose watermark has passed records since they were written. If a flush has overtaken the
// watermarks of many bytes, it flushes again.
func (w *watermarks) save(s *Store) error {
	if time.Since(w.savedAt) < watermarksEvery {
		return nil
	}
	flushed, all := s.space.flushed.Swap(0), s.slots.takeCommitted()
	exposed := w.earlier + flushed
	w.savedAt, w.earlier = time.Now(), flushed
	w.copy.due = w.copy.due || flushed > 0
	for slots := range slices.Chunk(all, watermarksAtOnce) {
		err := s.commitFunc(func(b *batch) error {
			for _, k := range slots {
				if s.slots.markDirty(k) {
					b.slots = append(b.slots, k)
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
		s.unflushed.Add(1) // so that the interval brings a flush
	}
	if len(all) > 0 && exposed >= s.space.exposedMost() {
		return s.flushIndex()
	}
	return w.copy.tend(s)
}

// exposedMost is the bytes of records that the index may leave unflushed: as many as a disk like this one could take again.
func (a *storeSpace) exposedMost() int64 {
	return max(a.Room(space.Client), a.Reserved()/4, exposedLeast)
}

// takeCommitted returns the slots whose written watermark is below a record and has moved since.
func (t *slotTable) takeCommitted() (slots []slotKey) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.raised {
		return nil
	}
	t.raised = false
	for k, st := range t.digests {
		if st.moved && !st.covered && st.Count > 0 {
			slots = append(slots, k)
		}
	}
	return slots
}

// markDirty reports whether the caller has to list the slot in its batch.
func (t *slotTable) markDirty(k slotKey) (first bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	st := t.state(k)
	first, st.dirty = !st.dirty, true
	return first
}
