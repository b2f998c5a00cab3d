package volume

import (
	"fmt"

	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/storage/disktime"
)

// syncTo makes all up to off durable. Callers that come while a sync runs share the next one. After
// a failure the volume is poisoned: every later call fails, and the descriptor is not synced again.
func (f *file) syncTo(off int64) error { return f.syncAs(disktime.Client, off) }

// syncAs is syncTo in a class. With Client, that of writeAs applies.
func (f *file) syncAs(class disktime.Class, off int64) error {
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

// poison forbids all further writes and syncs.
func (f *file) poison(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.mu.poisoned == nil {
		f.mu.poisoned = err
	}
}

func (f *file) isPoisoned() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.mu.poisoned != nil
}

// closeWriting gives the descriptor for writing back.
func (f *file) closeWriting() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.mu.writing == nil {
		return nil
	}
	w := f.mu.writing
	f.mu.writing = nil
	return w.Close()
}
