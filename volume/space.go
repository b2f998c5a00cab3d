package volume

import (
	"context"
	"time"

	"github.com/ais/ais/internal/storage/space"
)

// Space returns the account from which every writer of the store's disk reserves.
func (s *Store) Space() *space.Account { return s.space }

// writerOf names the writers of a store in a space.Shortage.
func writerOf(p space.Priority) string {
	switch p {
	case space.Client:
		return "a write"
	case space.Restore:
		return "copying data (backfill, resilver or repair)"
	}
	return "completing or changing an object"
}

// admit reserves the bytes of a record.
func (s *Store) admit(p space.Priority, bytes int64) (space.Reservation, error) {
	r, err := s.space.Reserve(p, bytes, writerOf(p))
	if err != nil {
		s.wakeKeeper()
	}
	return r, s.diskError(err)
}

// look measures the filesystem and the index.
func (s *Store) look() error {
	if s.db != nil {
		s.indexBytes.Store(int64(s.db.Metrics().DiskSpaceUsage()))
	}
	return s.diskError(s.space.Refresh())
}

// tend is look, and keeps the ballast.
func (s *Store) tend() error {
	if s.opt.Space == nil {
		return s.look()
	}
	return s.diskError(s.space.Tend(s.indexBytes.Load()))
}

// runBallast tends the account. It is not the keeper's work, because the keeper may be waiting for space.
func (s *Store) runBallast(ctx context.Context) {
	tick := time.NewTicker(keeperTick)
	defer tick.Stop()
	for failed := false; ; {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		err := s.tend()
		if err != nil && !failed {
			s.opt.Logger.Warn("cannot set space aside", "mountpath", s.opt.Mountpath, "err", err)
		}
		failed = err != nil
	}
}

// reserve is the bytes that clients leave free.
func (s *Store) reserve() int64 { return s.space.Reserved() }

// reserveOf is the account's rule for the reserve.
func (s *Store) reserveOf(total int64) int64 {
	return s.config.Load().Reserve(total, s.indexBytes.Load())
}
