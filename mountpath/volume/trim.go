package volume

import "time"

// trimAfter is how long a volume lies still before the space goes back that was reserved behind its end.
const trimAfter = 10 * time.Second

// trimIdle gives back what is reserved for volumes that nobody has appended to for some time.
func (s *Store) trimIdle(idle time.Duration) {
	for _, f := range s.volumes.active() {
		if f.grouped {
			s.trim(f, idle)
		}
	}
	s.large.trim(s, idle)
	s.fillLarge.trim(s, idle)
	s.cold.large.trim(s, idle)
}

// trim is trim of the lane's volume, unless somebody appends to it at this moment.
func (l *largeLane) trim(s *Store, idle time.Duration) {
	if !l.mu.TryLock() {
		return
	}
	defer l.mu.Unlock()
	if l.current != nil {
		s.trim(l.current, idle)
	}
}

// trim gives back the space behind the end of an idle volume. The caller keeps others from appending to it; to a grouped one they do so
// under its lock.
func (s *Store) trim(f *file, idle time.Duration) {
	row, _ := f.known()
	if row.State != StateOpen || s.opt.Now()-row.LastUnix < idle.Milliseconds() {
		return
	}
	if err := f.data.Trim(); err != nil {
		s.opt.Logger.Warn("cannot release preallocated space", "volume", f.id, "err", err)
	}
}
