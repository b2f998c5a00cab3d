package volume

import (
	"cmp"
	"encoding/binary"
	"slices"
	"time"

	"github.com/zeebo/xxh3"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/space"
)

// The commit watermarks are the only part of the index that the volumes cannot restore. Without them every record counts
// as uncommitted, and a takeover beside an absent replica copies the whole disk before it serves. So a file has a copy.

const (
	watermarkFile = "watermarks"
	// watermarkCopyDelay exceeds the period of the ticks. If the disk loses a record that the copy covers, its tick shows that.
	watermarkCopyDelay = 5 * time.Second

	watermarkHashBytes  = 8
	watermarkEntryBytes = 2 + 1 + 8 + 16
)

// watermarkCopy is the keeper's state for that file.
type watermarkCopy struct {
	due     bool   // the index has been flushed since the last content was taken
	next    []byte // waits to be written
	takenAt time.Time
	hash    uint64 // of the last content that was written
}

// tend takes the watermarks when they are due, and writes them after the delay.
func (w *watermarkCopy) tend(s *Store) error {
	if w.next != nil && time.Since(w.takenAt) >= watermarkCopyDelay {
		w.write(s)
	}
	if w.next != nil || !w.due {
		return nil
	}
	var content []byte
	err := s.commitFunc(func(*batch) error { // only the committer changes floors
		content = s.encodeWatermarks()
		return nil
	})
	if err != nil {
		return err
	}
	w.due = false
	if len(content) > watermarkHashBytes && binary.LittleEndian.Uint64(content) != w.hash {
		w.next = content
		w.takenAt = time.Now()
	}
	return nil
}

// write leaves the earlier copy if it fails. That is still true, and the next flush brings another try.
func (w *watermarkCopy) write(s *Store) {
	content := w.next
	w.next = nil
	held, err := s.space.Reserve(space.Reclaim, int64(len(content)), "the copy of the commit watermarks")
	if err != nil {
		return
	}
	defer held.Release()
	if NewNote(s, watermarkFile).Write(content) == nil {
		w.hash = binary.LittleEndian.Uint64(content)
	}
}

// encodeWatermarks returns a hash, and then each watermark with the floor of its slot.
func (s *Store) encodeWatermarks() []byte {
	content := make([]byte, watermarkHashBytes)
	for _, k := range s.slots.withWatermark() {
		watermark := s.Stable(k.slot, k.copies)
		content = binary.LittleEndian.AppendUint16(content, uint16(k.slot))
		content = append(content, k.copies)
		content = binary.LittleEndian.AppendUint64(content, uint64(s.facts.Floor(k.slot)))
		content = append(content, watermark[:]...)
	}
	binary.LittleEndian.PutUint64(content, xxh3.Hash(content[watermarkHashBytes:]))
	return content
}

// restoreWatermarks raises the watermarks to those of the copy, if that is intact. It leaves out the slots that may lack
// records below them: those that were given up since, and those that have lost keys.
func (s *Store) restoreWatermarks() {
	content, err := NewNote(s, watermarkFile).Read()
	if err != nil || len(content)%watermarkEntryBytes != watermarkHashBytes {
		return
	}
	entries := content[watermarkHashBytes:]
	if binary.LittleEndian.Uint64(content) != xxh3.Hash(entries) {
		return
	}
	var damaged ais.SlotSet
	s.LossesAfter(0, &damaged)
	for entry := range slices.Chunk(entries, watermarkEntryBytes) {
		d := decoder{b: entry}
		slot := ais.Slot(binary.LittleEndian.Uint16(d.take(2)))
		copies := d.byte()
		floor := ais.LSN(d.uint64())
		if floor == s.facts.Floor(slot) && !damaged.Has(slot) {
			s.SetStable(slot, copies, d.stamp())
		}
	}
}

// withWatermark returns the slots that have entries and a watermark, in order.
func (t *slotTable) withWatermark() (slots []slotKey) {
	t.mu.Lock()
	for k, st := range t.digests {
		if st.Count > 0 && !st.Stable.IsZero() {
			slots = append(slots, k)
		}
	}
	t.mu.Unlock()
	slices.SortFunc(slots, func(a, b slotKey) int {
		return cmp.Or(cmp.Compare(a.slot, b.slot), cmp.Compare(a.copies, b.copies))
	})
	return slots
}
