package volume

import (
	"context"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/space"
)

const (
	// sweepGarbage is the dead part of a volume that a sweep leaves.
	sweepGarbage = 0.10
	// sweepSealPatience is how long a sweep waits for writes that are under way in a volume that it closes.
	sweepSealPatience = 10 * time.Second
	// sweepIdle is how long a sweep waits to tell an abandoned body from one that is still arriving.
	sweepIdle = 5 * time.Second
	// copyPause is how long copies may pause before their unfinished objects have to begin again.
	copyPause = 5 * time.Minute
	// Tombstones and the index are worth a wait or a compaction above minorBytes and 1/minorShare of the live bytes.
	minorBytes = 2 << 20
	minorShare = 32
)

// Sweep is the part of a requested vacuum that goes beyond the automatic rules.
type Sweep struct {
	s       *Store
	writers Writers  // may be nil
	erasure *erasure // may be nil
}

// Writers knows the processes that send extents to a store.
type Writers interface {
	// Ended reports whether the process that began a write has ended, or is down.
	Ended(ais.WriteID) bool
}

// NewSweep returns the sweep of a store.
func NewSweep(s *Store) Sweep { return Sweep{s: s} }

// With returns a sweep that also frees the unfinished bodies of writers that have ended.
func (w Sweep) With(writers Writers) Sweep {
	w.writers = writers
	return w
}

// NoteCopy says that an extent of a write has come as part of a stored object, as in a backfill.
func (w Sweep) NoteCopy(slot ais.Slot, write ais.WriteID) {
	w.s.writes.noteCopy(slot, write, w.s.opt.clusterNow())
}

// DropAbandoned gives up the extents that no record names, whose sender has ended, and that have been idle for some
// time. It reports whether it has left any that are not idle.
//
// The sender of a new body is its writer. That of a copy has ended once no copy at all has come for copyPause: the record
// of a multipart object follows its last part, and none comes if the object was deleted meanwhile.
func (w Sweep) DropAbandoned(idle time.Duration) (left bool) {
	since := w.s.opt.clusterNow() - copyPause.Milliseconds()
	ended := func(write ais.WriteID) bool {
		if copied, lastCopy := w.s.writes.copyOf(write); copied {
			return lastCopy <= since
		}
		return w.writers.Ended(write)
	}
	return w.writers != nil && w.s.dropIdle(idle.Milliseconds(), ended)
}

// Garbage finishes the removal of dropped slots and dead extents, closes the open volumes that hold garbage, and returns
// what Store.Vacuum should empty. It ignores Config.VacuumMinAge. alive is called while it waits.
func (w Sweep) Garbage(ctx context.Context, alive func()) ([]Garbage, error) {
	if w.DropAbandoned(sweepIdle) && flow.Sleep(ctx, sweepIdle) == nil {
		w.DropAbandoned(sweepIdle)
	}
	s := w.s
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	if err := s.removeDue(ctx); err != nil {
		return nil, err
	}
	for s.drops.left.Load() > 0 && ctx.Err() == nil {
		if err := s.commitFunc((*batch).dropSome); err != nil {
			return nil, err
		}
		alive()
	}
	if err := s.reap(ctx); err != nil {
		return nil, err
	}
	if w.erasure != nil && !w.erasure.begun {
		if err := w.erasure.begin(ctx, s, alive); err != nil {
			return nil, err
		}
	}
	if _, err := s.cold.census(ctx, s, 0); err != nil {
		return nil, err
	}
	rules := s.rules()
	rules.garbage, rules.oldest, rules.thorough = min(rules.garbage, sweepGarbage), forever, true
	least := int64(worthSealing)
	if w.erasure != nil {
		rules.garbage = 0
		least = 1
	}
	patience, stop := context.WithTimeout(ctx, sweepSealPatience)
	defer stop()
	all, _ := s.weigh(&rules)
	if err := s.sealAll(patience, s.filesOf(rules.toClose(all, least))); err != nil && patience.Err() == nil {
		return nil, err
	}
	if ctx.Err() != nil {
		return nil, ais.Errorf(ais.Canceled, "vacuum of mountpath %s: %w", s.opt.Mountpath, context.Cause(ctx))
	}
	all, _ = s.weigh(&rules)
	return append(rules.choose(all), s.codedGarbage()...), nil
}

// DropBuckets gives up the objects and uploads of the buckets for which removed is true. A store has any only if it
// missed their deletes.
func (w Sweep) DropBuckets(ctx context.Context, removed func(ais.BucketID) bool) error {
	s := w.s
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	if s.Dropping() > 0 { // they may be going already
		return nil
	}
	var buckets []ais.BucketID
	for _, rows := range []byte{spaceCurrent, spaceVersion, spaceUpload} {
		err := s.forBuckets(rows, func(id ais.BucketID) {
			if removed(id) && !slices.Contains(buckets, id) {
				buckets = append(buckets, id)
			}
		})
		if err != nil {
			return s.readError(err)
		}
	}
	if len(buckets) == 0 {
		return nil
	}
	s.opt.Logger.Info("dropping the objects of removed buckets", "mountpath", s.opt.Mountpath, "buckets", buckets)
	return s.GiveUp(ctx, s.slots.held(), buckets, s.opt.Clock.Moment())
}

// Unpurged returns the bytes of the tombstones that wait for their purge, or 0 if they are too few to matter.
func (w Sweep) Unpurged(ctx context.Context) (int64, error) {
	if err := w.s.enter(); err != nil {
		return 0, err
	}
	defer w.s.leave()
	tombs, err := w.s.cold.census(ctx, w.s, 2*time.Second)
	if err != nil || w.minor(tombs.unpurged) {
		return 0, err
	}
	return tombs.unpurged, nil
}

func (w Sweep) minor(bytes int64) bool {
	stats := w.s.Stats()
	return w.erasure == nil && bytes <= max(minorBytes, (stats.Live+stats.PackedBytes)/minorShare)
}

// Finish frees preallocated space and the deleted rows of the index.
func (w Sweep) Finish(ctx context.Context) error {
	s := w.s
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	s.trimIdle(0)
	if w.erasure != nil {
		if err := s.flushIndex(); err != nil {
			return err
		}
	}
	if err := w.compactIndex(ctx); err != nil {
		return err
	}
	if w.erasure != nil {
		if err := w.replaceManifests(ctx); err != nil {
			return err
		}
	}
	return s.space.look()
}

// compactIndex rewrites an index that is large and has many deleted rows. Pebble would do so only after further writes.
func (w Sweep) compactIndex(ctx context.Context) error {
	s := w.s
	levels, err := kv.Unwrap(s.db).SSTables(pebble.WithProperties())
	if err != nil {
		return s.readError(s.indexError(err))
	}
	var bytes, rows, deletions uint64
	for _, tables := range levels {
		for i := range tables {
			t := &tables[i]
			bytes, rows, deletions = bytes+t.Size, rows+t.Properties.NumEntries, deletions+t.Properties.NumDeletions
		}
	}
	if w.erasure == nil && (w.minor(int64(bytes)) || deletions*8 < rows) {
		return nil
	}
	if !s.place.separate {
		kept := float64(rows-min(rows, 2*deletions)) / float64(max(rows, 1))
		held, err := s.space.Reserve(space.Reclaim, int64(float64(bytes)*kept), "compaction of the index")
		if err != nil {
			return err
		}
		held.Release() // the compaction reserves as it writes
	}
	fitting, cancel := s.space.compactions.whileFitting(ctx)
	defer cancel(nil)
	err = s.db.Compact(fitting, []byte{0}, []byte{0xff}, false)
	if ctx.Err() != nil {
		return ais.Errorf(ais.Canceled, "compaction of the index: %w", context.Cause(ctx))
	}
	if err != nil && fitting.Err() != nil {
		return context.Cause(fitting)
	}
	return s.readError(s.indexError(s.fuse.Check(err)))
}
