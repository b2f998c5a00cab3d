package volume

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/volume/format"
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
	for _, f := range s.fileList() {
		if row, _ := f.known(); row.State == StateOpen && f.worthEnding() {
			open = append(open, f)
			cold = cold || f.class == format.ClassCold
		}
	}
	if len(open) == 0 || moved && !cold {
		return nil
	}
	s.sealNow.Add(1)
	for i := range s.large.lanes {
		s.large.lanes[i].end(s)
	}
	s.fillLarge.end(s)
	if err := s.writeVolumeList(); err != nil { // a small lane sees to its volume when something is written
		return err
	}
	if cold {
		for i := range s.fills {
			o := s.systemOp(&format.System{Kind: format.SystemSettled, Version: s.LastSettled()})
			select {
			case s.fills[i].queue <- o:
			case <-s.finished:
				return errStopped()
			}
			select {
			case err := <-o.done:
				if err != nil {
					return err
				}
			case <-s.finished:
				return errStopped()
			}
		}
	}
	tick := time.NewTicker(sealTick)
	defer tick.Stop()
	for _, f := range open {
		for {
			if row, _ := f.known(); row.State != StateOpen || !f.ended() {
				break
			}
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

// ended reports whether a volume is to be sealed.
func (f *file) ended() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.mu.retired
}

// end closes the lane's volume, if there is something in it.
func (l *largeLane) end(s *Store) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.current != nil && l.current.worthEnding() {
		s.retireFile(l.current)
		l.current = nil
	}
}

// mustEnd reports whether SealOpen was called since a lane was asked last, and there is something in its volume.
func (s *Store) mustEnd(f *file, seen *int64) bool {
	now := s.sealNow.Load()
	if *seen == now {
		return false
	}
	*seen = now
	return f != nil && f.worthEnding()
}

// worthEnding reports whether an open volume is closed on request. A damaged one must be, before it can be emptied.
func (f *file) worthEnding() bool { return f.endOfAppends() >= worthSealing || f.bad.Load() != nil }
