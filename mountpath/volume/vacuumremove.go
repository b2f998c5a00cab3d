package volume

import (
	"errors"
	"fmt"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/mountpath/volume/format"
)

// retireVolume removes an emptied volume: first its absence of live records is made durable.
func (s *Store) retireVolume(f *file) error {
	left := false
	err := s.commitFunc(func(b *batch) error {
		if f.row.Live != 0 || f.row.Count != 0 {
			left = true
			if !f.missing.Load() {
				f.row.State = StateQuarantined
			}
			b.touch(f)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if left {
		row, _ := f.known()
		err := fmt.Errorf("%d live bytes in %d of its records cannot be read", row.Live, row.Count)
		s.event(Event{Kind: EventDamage, Volume: f.id, Bytes: row.Live, Err: err})
		return nil
	}
	// From here on the notice and the list of volumes say that the volume is not needed.
	if err := s.flushIndex(); err != nil {
		return err
	}
	f.leaving.Store(true)
	s.cold.throttle.lift() // the notice shares a lane with clients
	if err := s.writeSystem(&format.System{Kind: format.SystemVolumeGone, Volume: f.id}); err != nil {
		return err
	}
	invariant.Mark(s.opt.Logger, invariant.Event{Step: invariant.VolumeEmptied})
	s.cold.throttle.grant(0)
	s.beginWait(f)
	if err := s.setState(f, StateUnlinking); err != nil {
		return err
	}
	return s.removeRetired()
}

// removeRetired removes the emptied files that are due, and what was kept for them.
func (s *Store) removeRetired() error {
	if err := s.removeEmptied(); err != nil {
		return err
	}
	return s.dropNotices()
}

// removeEmptied unlinks the emptied volumes that nobody reads any more, and whose wait is over.
func (s *Store) removeEmptied() error {
	awake, cutoff := s.cold.awake(s), s.Loans().keptCutoff()
	if err := errors.Join(s.tendLeftovers(awake, cutoff), s.removeRemains(awake)); err != nil {
		return err
	}
	earlierWaits := false
	for _, f := range s.retired() {
		row, _ := f.known()
		if err := invariant.Assert(s.opt.Logger, row.Count == 0, "a volume is removed only when no row points into it", "volume", f.id); err != nil {
			return err
		}
		if !f.data.Withdrawn() {
			if err := s.flushIndex(); err != nil { // rule R3
				return err
			}
			f.data.Withdraw()
		}
		emptied := f.wait.emptied.Load()
		waits := emptied != nil && emptied.unix > cutoff && !s.waitIsOver(emptied.unix, awake)
		if waits || !f.data.Idle() || earlierWaits && f.wait.purged.Load() {
			earlierWaits = earlierWaits || emptied != nil
			continue
		}
		if err := s.removeVolume(f, row.End); err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) removeVolume(f *file, size int64) error {
	if err := f.data.Close(); err != nil {
		return fmt.Errorf("volume %s: close: %w", f.id, err)
	}
	if f.sound() {
		s.space.Expect(size)
	}
	if err := s.unlink(f); err != nil {
		return fmt.Errorf("volume %s: remove: %w", f.id, err)
	}
	s.opt.regain(size)
	if err := s.opt.FS.SyncDir(s.volumesDir()); err != nil {
		return fmt.Errorf("volume %s: remove: %w", f.id, err)
	}
	err := s.commitFunc(func(b *batch) error { return b.forgetVolume(f.id, f.missing.Load()) })
	if err != nil {
		return err
	}
	s.dropFile(f)
	invariant.Mark(s.opt.Logger, invariant.Event{Step: invariant.VolumeRemoved})
	s.counters.vacuumed.Add(1)
	s.counters.reclaimed.Add(size)
	s.event(Event{Kind: EventVacuumed, Volume: f.id, Bytes: size})
	return s.space.look()
}

// forgetVolume deletes the row of a volume whose file is durably gone, and what was kept only for that file. A file that
// went missing may come back.
func (b *batch) forgetVolume(id ais.VolumeID, missing bool) error {
	b.key = volumeKey(b.key[:0], id)
	b.del()
	if missing {
		return nil
	}
	b.noteRemoval(removal{volume: id})
	return b.dropSystem(systemKey(nil, &format.System{Kind: format.SystemLimit, Volume: id}, 0))
}
