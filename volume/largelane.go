package volume

import (
	"fmt"
	"sync"

	"github.com/ais/ais/volume/format"
)

// largeLane is a volume into which extents are written past the page cache. A writer fills its
// buffer first, so that no lane waits on a client.
type largeLane struct {
	mu      sync.Mutex
	current *file
	class   format.Class
}

// bufferedExtent is an extent at the start of an aligned buffer, padded, with its head not yet placed.
type bufferedExtent struct {
	*op
	buf []byte
}

func (x bufferedExtent) footprint() int64 {
	return footprint(format.TypeExtent, format.ClassLarge, x.rec.Size())
}

// appendExtent writes one record of n bytes, padded to the boundary, that begins at the start of the
// aligned buffer buf, with its head not yet placed. The caller holds the lane.
func (s *Store) appendExtent(l *largeLane, buf []byte, r *format.Record) (*file, span, error) {
	o := &op{rec: *r}
	err := s.appendExtents(l, []bufferedExtent{{o, buf}})
	return o.file, o.at, err
}

// appendExtents appends extents with one write to each volume, and sets their file and span. The caller holds the lane.
func (s *Store) appendExtents(l *largeLane, extents []bufferedExtent) error {
	for len(extents) > 0 {
		if err := s.makeRoom(l, extents[0].footprint()); err != nil {
			return err
		}
		end := l.current.endOfAppends() + extents[0].footprint()
		n := 1
		for ; n < len(extents) && end < s.sealSize() && end+extents[n].footprint() <= s.volumeSize(); n++ {
			end += extents[n].footprint()
		}
		if err := s.writeExtents(l, extents[:n]); err != nil {
			return err
		}
		extents = extents[n:]
	}
	return nil
}

// makeRoom gives a lane a volume that takes n bytes.
func (s *Store) makeRoom(l *largeLane, n int64) error {
	if err := s.broken(); err != nil {
		return err
	}
	if l.current != nil && (!l.current.room(n, s.volumeSize(), s.sealSize()) || l.current.isPoisoned()) {
		s.retireFile(l.current)
		l.current = nil
	}
	if l.current == nil {
		f, err := s.createFile(l.class, true)
		if err != nil {
			return err
		}
		l.current = f
	}
	return nil
}

func (s *Store) writeExtents(l *largeLane, extents []bufferedExtent) error {
	var n int64
	for _, x := range extents {
		n += x.footprint()
	}
	f := l.current
	f.mu.Lock()
	if f.mu.writing == nil || f.mu.poisoned != nil {
		f.mu.Unlock()
		l.current = nil
		return fmt.Errorf("volume %s accepts no more writes", f.id)
	}
	off := f.mu.written
	var relieve func(int64) bool
	if l == &s.cold.large {
		relieve = f.space.Yield
	}
	if err := f.reserve(off+n, s.volumeSize(), relieve); err != nil {
		f.mu.Unlock()
		return s.diskError(err)
	}
	w := f.mu.writing
	vector := make([][]byte, len(extents))
	next := off
	for i, x := range extents {
		format.Place(x.buf[:x.rec.HeadLen()], f.placeID, next, uint64(f.mu.durable))
		vector[i] = x.buf[:x.footprint()]
		x.at = span{next, next + x.footprint()}
		next = x.at.To
	}
	f.mu.Unlock()
	if _, err := w.WriteVec(vector, off); err != nil {
		err = fmt.Errorf("volume %s: write extent at %d: %w", f.id, off, err)
		l.current = nil
		return s.poisonedElsewhere(f, err)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, x := range extents {
		x.file = f
		f.track(x.at)
		f.note(&x.rec, x.at)
	}
	return nil
}
