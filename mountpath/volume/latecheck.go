package volume

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/evidence"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

const (
	// checkedAtOpen is how many of the newest volumes Open always reads. They show whether the directory belongs to
	// another mountpath or to a later release.
	checkedAtOpen = 8
	// lateCheckPause precedes each pass over the unchecked volumes. The first leaves the disk to the rest of the start.
	lateCheckPause = 5 * time.Second
	// lateCheckPasses is how often a header must fail to be read before it counts as damaged.
	lateCheckPasses = 3
)

// lateCheck is the check of a volume's header and size that Open has put off, because it costs two seeks. The volume is
// sealed and the index covers all of it. Damage in it therefore hides no key, and changes no claim of the ledger.
// No byte of the volume is used before the check.
type lateCheck struct {
	s       *Store
	verdict sync.Once
	done    atomic.Bool // file.placeID, file.unreadable and file.cut are final
	damaged atomic.Bool // the keeper has yet to put the volume into quarantine
}

// trustworthy reports whether recovery needs nothing from a volume's file.
func (v *volRow) trustworthy() bool {
	return v.State == StateSealed && v.Limit == 0 && v.VacuumTo == 0 && len(v.Bad) == 0
}

func (f *file) unchecked() bool { return f.late != nil && !f.late.done.Load() }

// check completes a check that was put off. Damage is noted and is no error. A volume that Open would have refused stops
// the store.
func (f *file) check(class disktime.Class) error {
	if !f.unchecked() {
		return nil
	}
	s := f.late.s
	raw, size, err := f.data.ReadStart(class)
	if f.data.HasBadSector(err) && f.checkWithoutHeader() == nil {
		return nil
	}
	if err != nil {
		return ais.Errorf(ais.Unavailable, "volume %s: header: %w", f.id, err)
	}
	header, err := format.DecodeVolumeHeader(raw)
	if err == nil {
		err = s.checkOwner(f.id, &header)
	}
	if ais.IsKind(err, ais.Invalid) {
		s.fail(err)
		return s.broken()
	}
	if err != nil {
		if failure := f.checkWithoutHeader(); !errors.Is(failure, errNoHeader) {
			return failure
		}
	}
	f.endCheck(header.PlaceID(), size, err)
	return nil
}

// checkWithoutHeader completes the check of a volume whose header is damaged, if its records can stand in for that.
func (f *file) checkWithoutHeader() error {
	s := f.late.s
	size, err := s.opt.FS.Stat(f.path)
	if err != nil {
		return ais.Errorf(ais.Unavailable, "volume %s: %w", f.id, err)
	}
	placeID, _, err := s.inferHeader(f, f.class, size)
	if err != nil {
		return ais.Errorf(ais.Unavailable, "volume %s: header: %w", f.id, err)
	}
	s.noteLostHeader(f)
	f.endCheck(placeID, size, nil)
	return nil
}

// mayBeLost is lost for a caller that vouches for a record without reading it. It checks the volume first.
func (s *Store) mayBeLost(p place) bool {
	f := s.file(p.Volume)
	return f != nil && f.check(disktime.Client) != nil || s.lost(p)
}

// endCheck notes a result. Of concurrent checks the first counts.
func (f *file) endCheck(placeID ais.VolumeID, size int64, headerErr error) {
	s := f.late.s
	var found []Event
	f.late.verdict.Do(func() {
		f.placeID = placeID
		if headerErr != nil {
			f.unreadable.Store(true)
			found = append(found, badHeader(f.id, headerErr))
		}
		verdict := evidence.Weigh(evidence.Volume{ID: f.id, File: &evidence.File{Size: size}, Row: &evidence.Row{IndexedTo: f.size}})
		if verdict.CutFrom > 0 {
			f.cut.Store(true)
			s.hurt(f, span{size, f.size})
			found = append(found, cutShort(f.id, size, f.size))
		}
		f.late.damaged.Store(len(found) > 0)
		f.late.done.Store(true)
		s.volumes.update(f)
	})
	for _, e := range found {
		s.event(e)
		s.wakeKeeper()
	}
}

func badHeader(id ais.VolumeID, err error) Event {
	return Event{Kind: EventDamage, Volume: id, Err: fmt.Errorf("header: %w", err)}
}

func cutShort(id ais.VolumeID, size, indexed int64) Event {
	return Event{Kind: EventDamage, Volume: id, Offset: size, Bytes: indexed - size,
		Err: fmt.Errorf("the file ends at %d, but is indexed up to %d", size, indexed)}
}

// runLateChecks checks the volumes that no request has used.
func (s *Store) runLateChecks(ctx context.Context) {
	for pass := 1; pass <= lateCheckPasses; pass++ {
		if flow.Sleep(ctx, lateCheckPause) != nil {
			return
		}
		s.checkVolumes(ctx, pass == lateCheckPasses)
	}
}

// checkVolumes is one pass over the unchecked volumes. In the last, a header that cannot be read is damaged.
func (s *Store) checkVolumes(ctx context.Context, last bool) {
	for _, f := range s.fileList() {
		err := f.check(disktime.Upkeep)
		if ctx.Err() != nil || s.broken() != nil {
			return
		}
		if err != nil && last && !files.IsOutage(err) {
			f.endCheck(0, f.size, err)
		}
	}
}

// quarantineChecked records the damage that late checks have found. They cannot, because the committer reads volumes too.
func (s *Store) quarantineChecked() error {
	for _, f := range s.volumes.active() {
		if f.late == nil || !f.late.damaged.Load() {
			continue
		}
		err := s.commitFunc(func(b *batch) error {
			if f.row.State == StateSealed {
				f.row.State = StateQuarantined
				b.touch(f)
			}
			return nil
		})
		if err != nil {
			return err
		}
		if err := s.limitCut(); err != nil {
			return err
		}
		f.late.damaged.Store(false)
	}
	return nil
}
