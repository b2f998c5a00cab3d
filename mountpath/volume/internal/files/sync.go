package files

import (
	"fmt"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/volume/format"
)

// SyncTo makes all up to off durable. Callers that come while a sync runs share the next one. After
// a failure the volume is poisoned: every later call fails, and the descriptor is not synced again.
func (f *File) SyncTo(off int64) error { return f.SyncAs(disktime.Client, off) }

// SyncAs is SyncTo in a class. With Client, that of WriteAs applies.
func (f *File) SyncAs(class disktime.Class, off int64) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	for {
		switch {
		case f.mu.durable >= off:
			return nil
		case f.mu.poisoned != nil:
			return fmt.Errorf("volume %s is read-only after an I/O error: %w", f.id, f.mu.poisoned)
		case f.mu.syncing:
			f.mu.synced.Wait()
			continue
		case f.mu.writing == nil:
			return fmt.Errorf("volume %s: sync to %d after its end at %d", f.id, off, f.mu.durable)
		}
		f.mu.syncing = true
		w, to := f.mu.writing, f.mu.written
		f.mu.Unlock()
		if class != disktime.Client {
			w = disk.As(w, class)
		}
		err := w.Sync()
		f.mu.Lock()
		f.mu.syncing = false
		if err != nil {
			f.mu.poisoned = fmt.Errorf("sync: %w", err)
		} else {
			f.mu.durable = max(f.mu.durable, to)
		}
		f.mu.synced.Broadcast()
	}
}

// Poison forbids all further writes and syncs.
func (f *File) Poison(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.mu.poisoned == nil {
		f.mu.poisoned = err
	}
}

// Poisoned reports whether writes and syncs are forbidden.
func (f *File) Poisoned() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.mu.poisoned != nil
}

// CutAtDurable poisons and retires the file, forgets the records that are not durable, and returns where the others end. A sync
// under way is waited for: what it makes durable counts, for its writers are told so. The bytes stay in the file.
func (f *File) CutAtDurable(cause error) (limit int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.mu.poisoned == nil {
		f.mu.poisoned = cause
	}
	for f.mu.syncing {
		f.mu.synced.Wait()
	}
	limit = f.mu.durable
	f.forgetAfter(limit)
	f.mu.written = limit
	f.mu.retired = true
	return limit
}

// Retire says that nothing will be appended any more.
func (f *File) Retire() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.mu.retired = true
}

// Step is what a retired file waits for.
type Step uint8

const (
	NothingDue Step = iota
	SealDue         // Seal, once AllIndexed is true, and then CloseWriting
	CloseDue        // CloseWriting, because it is poisoned
)

// Due returns the next step in the ending of the file.
func (f *File) Due() Step {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case !f.mu.retired || f.mu.writing == nil:
		return NothingDue
	case f.mu.poisoned != nil:
		return CloseDue
	}
	return SealDue
}

// Seal writes the footer behind the last record of a retired file, cuts the file there, and syncs it. It returns the footer's
// place in any case. After an error the caller must call CutAtDurable.
func (f *File) Seal(lsn ais.LSN) (Span, error) {
	f.mu.Lock()
	entries, off := f.mu.footer, f.mu.written
	f.mu.Unlock()
	payload := format.AppendFooter(nil, entries)
	r := format.Record{Type: format.TypeFooter, LSN: lsn, Stored: format.StoredLen(len(payload)), Logical: format.LogicalLen(len(payload))}
	var table []byte
	r.PayloadHash, table = format.HashPayload(payload, nil)
	size := Footprint(r.Type, f.class, r.Size())
	buf := disk.AlignedBuffer(int((size + disk.Alignment - 1) &^ (disk.Alignment - 1)))
	head := format.AppendHead(buf[:0], &r)
	format.Place(head, f.placeID, off, uint64(off))
	n := len(head)
	n += copy(buf[n:], payload)
	copy(buf[n:], table)
	if f.class == format.ClassSmall {
		buf = buf[:size]
	}
	at := Span{off, off + size}
	if _, err := f.mu.writing.WriteAt(buf, off); err != nil {
		return at, fmt.Errorf("footer: %w", err)
	}
	if err := f.mu.writing.Truncate(at.To); err != nil {
		return at, fmt.Errorf("truncate: %w", err)
	}
	f.mu.Lock()
	f.mu.written = at.To
	f.mu.Unlock()
	return at, f.SyncTo(at.To)
}

// CloseWriting gives the descriptor for writing back.
func (f *File) CloseWriting() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.mu.writing == nil {
		return nil
	}
	w := f.mu.writing
	f.mu.writing = nil
	f.mu.footer = nil // only now, because Table answers until here
	return w.Close()
}
