package volume

import (
	"fmt"
	"sync"

	"github.com/ais/ais/volume/format"
)

// largeLanes are the volumes into which extents are written past the page cache. A writer fills its
// buffer first and takes a lane for that one extent, so that no lane waits on a client.
type largeLanes struct {
	lanes []largeLane
	next  uint32
	mu    sync.Mutex
}

type largeLane struct {
	mu      sync.Mutex
	current *file
	class   format.Class
}

// take locks a lane: a free one if there is any.
func (l *largeLanes) take() *largeLane {
	l.mu.Lock()
	l.next++
	start := int(l.next)
	l.mu.Unlock()
	for i := range l.lanes {
		if x := &l.lanes[(start+i)%len(l.lanes)]; x.mu.TryLock() {
			return x
		}
	}
	x := &l.lanes[start%len(l.lanes)]
	x.mu.Lock()
	return x
}

// appendExtent writes one record of n bytes, padded to the boundary, that begins at the start of the
// aligned buffer buf, with its head not yet placed. The caller holds the lane.
func (s *Store) appendExtent(l *largeLane, buf []byte, r *format.Record) (*file, span, error) {
	if err := s.broken(); err != nil {
		return nil, span{}, err
	}
	n := footprint(r.Type, l.class, r.Size())
	if l.class != format.ClassCold {
		s.cold.throttle.charge(n)
	}
	if l.current != nil && (!l.current.room(n, s.volumeSize(), s.sealSize()) || l.current.isPoisoned()) {
		s.retireFile(l.current)
		l.current = nil
	}
	if l.current == nil {
		f, err := s.createFile(l.class, true)
		if err != nil {
			return nil, span{}, err
		}
		l.current = f
	}
	f := l.current
	f.mu.Lock()
	if f.mu.writing == nil || f.mu.poisoned != nil {
		f.mu.Unlock()
		l.current = nil
		return nil, span{}, fmt.Errorf("volume %s accepts no more writes", f.id)
	}
	off := f.mu.written
	var relieve func(int64) bool
	if l == &s.cold.large {
		relieve = f.space.Yield
	}
	if err := f.reserve(off+n, s.volumeSize(), relieve); err != nil {
		f.mu.Unlock()
		return nil, span{}, s.diskError(err)
	}
	w := f.mu.writing
	format.Place(buf[:r.HeadLen()], f.placeID, off, uint64(f.mu.durable))
	f.mu.Unlock()
	if _, err := w.WriteAt(buf[:n], off); err != nil {
		err = fmt.Errorf("volume %s: write extent at %d: %w", f.id, off, err)
		l.current = nil
		return nil, span{}, s.poisonedElsewhere(f, err)
	}
	at := span{off, off + n}
	f.mu.Lock()
	f.track(at)
	f.note(r, at)
	f.mu.Unlock()
	return f, at, nil
}
