package volume

import (
	"slices"
	"sync"

	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// largeLane is a volume into which extents are written past the page cache. A writer fills its
// buffer first, so that no lane waits on a client.
type largeLane struct {
	mu      sync.Mutex
	current *file
	class   format.Class
	writing []files.Extent // empty between writes, and kept for its memory
}

// bufferedExtent is an extent at the start of an aligned buffer, padded, with its head not yet placed.
type bufferedExtent struct {
	*op
	buf *bufpool.Shared
}

func (x bufferedExtent) footprint() int64 {
	return files.Footprint(format.TypeExtent, format.ClassLarge, x.rec.Size())
}

// appendExtent writes one record of n bytes, padded to the boundary, that begins at the start of the
// aligned buffer buf, with its head not yet placed. The caller holds the lane.
func (s *Store) appendExtent(l *largeLane, buf []byte, r *format.Record) (*file, span, error) {
	o := &op{rec: *r}
	err := s.appendExtents(l, []bufferedExtent{{o, bufpool.Share(buf, nil)}})
	return o.file, o.at, err
}

// appendExtents appends extents with one write to each volume, and sets their file and span. The caller holds the lane.
func (s *Store) appendExtents(l *largeLane, extents []bufferedExtent) error {
	for len(extents) > 0 {
		if err := s.makeRoom(l, extents[0].footprint()); err != nil {
			return err
		}
		end := l.current.data.End() + extents[0].footprint()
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
	if l.current != nil && (!l.current.room(n, s.volumeSize(), s.sealSize()) || l.current.data.Poisoned()) {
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
	for _, x := range extents {
		l.writing = append(l.writing, files.Extent{Record: &x.rec, Buffer: x.buf.Bytes()[:x.footprint()]})
	}
	defer func() { l.writing = slices.Delete(l.writing, 0, len(l.writing)) }()
	ballast := files.KeepBallast
	if l == &s.cold.large {
		ballast = files.TakeBallast
	}
	f := l.current
	outcome, err := f.data.AppendDirect(l.writing, s.volumeSize(), ballast)
	switch outcome {
	case files.Refused:
		l.current = nil
		return err
	case files.NoRoom:
		return s.diskError(err)
	case files.Failed:
		l.current = nil
		return s.poisonedElsewhere(f, err)
	}
	for i, x := range extents {
		x.file = f
		x.at = l.writing[i].At
	}
	return nil
}
