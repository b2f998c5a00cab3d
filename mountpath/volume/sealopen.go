package volume

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// worthSealing is how many bytes a volume has that is closed because somebody asks for it: less is not worth a file.
const worthSealing = 256 << 10

// sealTick is how often SealOpen looks whether all is sealed.
const sealTick = 20 * time.Millisecond

// SealOpen closes and seals the volumes that are appended to, so that what lies in them can be packed. Writers go on in
// others. With moved set that is done only if vacuum, or what fills copies, has one open.
func (s *Store) SealOpen(ctx context.Context, moved bool) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	var open []*file
	cold := false
	for _, f := range s.volumes.active() {
		if row, _ := f.known(); row.State == StateOpen && f.worthEnding() {
			open = append(open, f)
			cold = cold || f.class == format.ClassCold
		}
	}
	if len(open) == 0 || moved && !cold {
		return nil
	}
	return s.sealAll(ctx, open)
}

// filesOf returns those of the volumes that still exist.
func (s *Store) filesOf(ids []ais.VolumeID) (files []*file) {
	for _, id := range ids {
		if f := s.file(id); f != nil {
			files = append(files, f)
		}
	}
	return files
}

// endAll asks the lanes to close some volumes. A lane that is busy does so with its next write, or the next call.
func (s *Store) endAll(files []*file) {
	if len(files) == 0 {
		return
	}
	for _, f := range files {
		f.ending.Store(true)
	}
	s.large.end(s)
	s.fillLarge.end(s)
	s.fillBulk.end(s)
	s.cold.large.end(s)
	for i := range s.fills {
		wake(s.fills[i].wake)
	}
	wake(s.small.wake)
	wake(s.cold.wake)
}

// sealAll closes some volumes, and waits until they are sealed.
func (s *Store) sealAll(ctx context.Context, files []*file) error {
	tick := time.NewTicker(sealTick)
	defer tick.Stop()
	for _, f := range files {
		for row, _ := f.known(); row.State == StateOpen; row, _ = f.known() {
			s.endAll(files)
			s.wakeKeeper()
			select {
			case <-tick.C:
			case <-s.finished:
				return errStopped()
			case <-ctx.Done():
				return ais.Errorf(ais.Canceled, "sealing volumes: %w", context.Cause(ctx))
			}
		}
	}
	return nil
}

// end closes the lane's volume if endAll has asked for that, unless a writer has the lane: it may be waiting for vacuum.
func (l *largeLane) end(s *Store) {
	if !l.mu.TryLock() {
		return
	}
	defer l.mu.Unlock()
	l.current = s.unlessEnding(l.current)
}

// unlessEnding returns a lane's volume, or retires it and returns nil.
func (s *Store) unlessEnding(f *file) *file {
	if f == nil || !f.ending.Load() {
		return f
	}
	s.retireFile(f)
	return nil
}

// worthEnding reports whether an open volume is closed on request. A damaged one must be, before it can be emptied.
func (f *file) worthEnding() bool { return f.data.End() >= worthSealing || f.data.Damaged() }
