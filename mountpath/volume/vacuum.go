package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
)

// Vacuum empties a volume: it walks its records, copies the live ones as they are (same version, LSN
// and hashes) to the cold lane, and has the committer repoint the index by compare-and-set. When the
// index points at nothing in the volume any more, the file is removed.
//
// One volume is vacuumed at a time, and one that was begun is finished first: a tombstone may leave
// only while no other volume is part-vacuumed, for the dead copies in such a volume are counted by
// nobody.

// vacuumTick is how often the vacuum looks for work, if nobody wakes it.
const vacuumTick = time.Second

// vacuumRetry is how long a volume is left alone whose vacuum failed, and spaceRetry one that did not fit.
const (
	vacuumRetry = 30 * time.Second
	spaceRetry  = 3 * time.Second
)

// Erasure coding empties a volume gradually. Until codedDead percent of it are dead, vacuum leaves it alone for
// codingPause after each step, because it would copy what the next step takes.
const (
	codedDead   = 90
	codingPause = time.Second
)

// negligibleLive is the live bytes of a volume that are moved however full the disk is. Even a volume whose objects
// are all deleted has some system records.
const negligibleLive = 64 << 10

// mergeSmall is from how many little volumes on they are joined: every restart leaves one or a few.
const mergeSmall = 8

// uploadKept is how long a closed upload answers a repeated completion, in milliseconds: a day.
const uploadKept = 24 * 60 * 60 * 1000

// runVacuum is the vacuum's goroutine.
func (s *Store) runVacuum(ctx context.Context) {
	s.cold.tidied = time.Now()
	for ctx.Err() == nil {
		err := errors.Join(s.removeRetired(), s.removeLetGo(), s.cold.tend(ctx, s))
		if f := s.vacuumCandidate(); f != nil {
			switch e := s.vacuum(ctx, f); {
			case e == nil:
				wake(s.cold.wake)
			case ais.IsKind(e, ais.Exhausted): // the account reports it
				s.rest(f, spaceRetry)
			default:
				s.rest(f, vacuumRetry)
				err = errors.Join(err, e)
			}
		}
		if err != nil && ctx.Err() == nil && s.broken() == nil {
			s.opt.Logger.Error("vacuum failed", "mountpath", s.opt.Mountpath, "err", err)
		}
		select {
		case <-ctx.Done():
		case o := <-s.orders:
			o.done <- s.obey(ctx, o)
		case <-s.cold.wake:
		case <-flow.Tick(vacuumTick):
		}
	}
}

// closed reports whether a volume is readable, nothing is appended to it any more, and all of it is indexed.
func (f *file) closed(row *volRow) bool {
	if f.data.Withdrawn() || f.missing.Load() || f.unreadable.Load() || row.State != StateSealed && row.State != StateClosed {
		return false
	}
	return f.data.AllIndexed()
}

func (f *file) resting() bool { return f.rest.Lasts() }

// rest has vacuum leave a volume or data shard alone for some time from now.
func (s *Store) rest(f *file, d time.Duration) {
	if f.id.Coded() {
		s.shards.rest(f.id, d)
	} else {
		f.rest.Begin(d)
	}
}

func (f *file) vacuumable(row *volRow) bool { return !f.resting() && f.closed(row) }

// optionalCopy reports whether the vacuum of a volume takes space, and serves only to gain more. One that was begun must
// be finished, and a damaged volume be emptied.
func (f *file) optionalCopy(row *volRow) bool {
	return row.Live > negligibleLive && row.VacuumTo == 0 && row.Limit == 0 && !f.data.Damaged()
}

// vacuumCandidate chooses the volume to vacuum next: one that was begun, else the most urgent. Where vacuums are asked for
// it begins none, unless space runs short or writers outrun the job.
func (s *Store) vacuumCandidate() *file {
	for _, f := range s.volumes.active() {
		if row, _ := f.known(); f.vacuumable(&row) && (row.VacuumTo > 0 || row.Limit > 0) {
			return f
		}
	}
	if id := s.shards.unfinished(); id != 0 {
		return s.codedFile(id)
	}
	if c := s.config.Load(); c.VacuumAsked && s.garbageThreshold() >= c.VacuumGarbage && !s.cold.outrun() {
		return nil
	}
	due := slices.DeleteFunc(s.Garbage(), func(g Garbage) bool {
		f := s.file(g.Volume)
		return f != nil && g.Dead < codedDead && f.coding.Lasts()
	})
	switch {
	case len(due) == 0:
		return nil
	case due[0].Volume.Coded():
		return s.codedFile(due[0].Volume)
	}
	return s.file(due[0].Volume)
}

// vacuum empties one volume.
func (s *Store) vacuum(ctx context.Context, f *file) error {
	s.cold.review(s)
	defer s.cold.stop(s)
	if f.id.Coded() {
		return s.unpack(ctx, f.id)
	}
	if err := f.check(disktime.Upkeep); err != nil {
		return err
	}
	if f.late != nil && f.late.damaged.Load() {
		return s.quarantineChecked()
	}
	row, dead := f.known()
	v := &vacuumRun{s: s, f: f, dead: float64(dead) / float64(max(dead+row.Live, 1))}
	if f.missing.Load() || f.unreadable.Load() || f.class == format.ClassLarge && row.Live == 0 { // extents cast no shadows: nothing to account for
		s.cold.throttle.grant(dead)
		return s.retireVolume(f)
	}
	if f.optionalCopy(&row) && !s.space.BeginCopy() {
		return space.ErrWithheld()
	}
	err := v.shorten(ctx)
	if err == nil {
		err = v.walk(ctx)
	}
	if v.unshadowed {
		s.counters.unshadowed.Add(1)
	}
	if err != nil {
		return fmt.Errorf("volume %s: %w", f.id, err)
	}
	return s.retireVolume(f)
}
