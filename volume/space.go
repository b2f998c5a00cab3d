package volume

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
)

// space is what the store knows of its filesystem.
type space struct {
	total, free atomic.Int64 // bytes, at the last look
	since       atomic.Int64 // bytes appended since then
	index       atomic.Int64 // bytes of the index, at the last look
	refusing    atomic.Int64 // Unix milliseconds until which Stats.Refusing is set
}

// lookEvery is how many appended bytes pass between two looks at the filesystem.
const lookEvery = 16 << 20

// look asks the filesystem.
func (s *Store) look() error {
	u, err := s.opt.FS.Usage(s.opt.Dir)
	if err != nil {
		return s.diskError(fmt.Errorf("usage: %w", err))
	}
	s.space.total.Store(u.Total)
	s.space.free.Store(u.Free)
	s.space.since.Store(0)
	if s.db != nil {
		s.space.index.Store(int64(s.db.Metrics().DiskSpaceUsage()))
	}
	return nil
}

// reserve is what Config.Reserve gives for the filesystem.
func (s *Store) reserve() int64 {
	return s.config.Load().Reserve(s.space.total.Load(), s.space.index.Load())
}

// admit refuses a client's write of n bytes that would eat into the reserve.
func (s *Store) admit(n int64) error {
	err := s.admitAbove(n, s.reserve())
	if ais.IsKind(err, ais.Exhausted) {
		s.space.refusing.Store(s.opt.Now() + time.Minute.Milliseconds())
	}
	return err
}

// admitAbove refuses a write of n bytes that would leave less than `leave` bytes.
func (s *Store) admitAbove(n, leave int64) error {
	if s.space.since.Add(n) > min(lookEvery, s.space.total.Load()/256) {
		if err := s.look(); err != nil {
			return err
		}
	}
	if free := s.space.free.Load() - s.space.since.Load(); free-n < leave {
		if err := s.look(); err != nil {
			return err
		}
		if free := s.space.free.Load(); free-n < leave {
			s.wakeKeeper()
			return ais.Errorf(ais.Exhausted, "mountpath %s is full: %d bytes free, %d of them reserved", s.opt.Mountpath, free, leave)
		}
	}
	return nil
}

// garbageThreshold is the dead part of a volume from which it is vacuumed: the configured one while
// there is room, falling to 2 % as free space falls from three reserves to one.
func (s *Store) garbageThreshold() float64 {
	most := s.config.Load().VacuumGarbage
	const least = 0.02
	r, free := float64(s.reserve()), float64(s.space.free.Load())
	if r <= 0 || free >= 3*r {
		return most
	}
	if free <= r {
		return min(most, least)
	}
	return min(most, least+(most-least)*(free-r)/(2*r))
}
