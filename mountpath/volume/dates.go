package volume

import "sync/atomic"

// Vacuum, inspection and erasure coding wait until a volume has reached some age. A date that was taken from a clock that
// was ahead would hold them up until that time has really come, so the keeper lowers such dates to the present.

// dates has the latest date that the store keeps of its own work, in Unix milliseconds.
type dates struct{ latest atomic.Int64 }

// note returns its argument.
func (d *dates) note(date int64) int64 {
	for {
		latest := d.latest.Load()
		if date <= latest || d.latest.CompareAndSwap(latest, date) {
			return date
		}
	}
}

// date returns the present, for a field that lowerFutureDates covers.
func (s *Store) date() int64 { return s.dates.note(s.opt.Now()) }

// lowerFutureDates does nothing unless the clock has gone back.
func (s *Store) lowerFutureDates() error {
	latest := s.dates.latest.Load()
	if latest <= s.opt.Now() {
		return nil
	}
	return s.commitFunc(func(b *batch) error {
		now := s.opt.Now()
		s.dates.latest.Store(now)
		if s.recounts.last.Load() > now {
			s.recounts.last.Store(now)
		}
		for _, f := range s.fileList() {
			if max(f.row.LastUnix, f.row.Checked) > now && f.row.State != StateUnlinking {
				f.row.LastUnix = min(f.row.LastUnix, now)
				f.row.Checked = min(f.row.Checked, now)
				b.touch(f)
			}
		}
		return nil
	})
}
