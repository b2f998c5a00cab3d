package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/space"
)

// Garbage is a volume that a vacuum would make room in.
type Garbage struct {
	Volume ais.VolumeID
	Dead   int    // percent of it; the more, the more urgent
	Live   int64  // bytes that are moved
	Reason string // for people
}

// vacuumRules say from which point on a volume is worth a vacuum.
type vacuumRules struct {
	garbage  float64 // dead part of a volume above which it is; one that has just so much is left
	oldest   int64   // Unix milliseconds: with a record behind that it is left, too
	full     int64   // bytes from which on a volume was closed because it was full, not early
	volume   int64   // volume.size
	together int     // so many that were closed early, with less than half a volume live in each, are joined
	thorough bool    // volumes that were begun, have failed or were stopped count too
}

// forever is later than every record.
const forever = math.MaxInt64

// weighed is what the rules look at.
type weighed struct {
	id         ais.VolumeID
	size, dead int64 // bytes of its records; those that go
	live       int64
	last       int64 // Unix milliseconds of its last record
	open       bool
	begun      bool // vacuum finishes it by itself
	resting    bool // its last vacuum failed or was stopped
}

// part is how much of a volume is dead, of 1.
func (w *weighed) part() float64 { return float64(w.dead) / float64(max(w.size, 1)) }

// choose gives the volumes that are worth it, the most urgent first: those with the most garbage, then the oldest of the many
// little ones that restarts have left.
func (r *vacuumRules) choose(all []weighed) (due []Garbage) {
	var little []weighed
	for _, w := range all {
		percent := int(100 * w.part())
		switch {
		case w.open || w.last > r.oldest || (w.begun || w.resting) && !r.thorough:
		case w.begun:
			due = append(due, Garbage{Volume: w.id, Dead: 100, Live: w.live, Reason: "it is partly vacuumed"})
		case w.part() > r.garbage:
			due = append(due, Garbage{Volume: w.id, Dead: percent, Live: w.live, Reason: fmt.Sprintf("%d%% of it is dead", percent)})
		case w.size < r.full && w.live < r.volume/2:
			little = append(little, w)
		}
	}
	slices.SortStableFunc(due, func(a, b Garbage) int { return cmp.Compare(b.Dead, a.Dead) })
	slices.SortFunc(little, func(a, b weighed) int { return cmp.Compare(a.id, b.id) })
	for i := 0; i <= len(little)-r.together; i++ {
		w := &little[i]
		due = append(due, Garbage{Volume: w.id, Dead: int(100 * w.part()), Live: w.live,
			Reason: fmt.Sprintf("closed early, one of %d that are less than half full", len(little))})
	}
	return due
}

// toClose returns the open volumes that would be due if they were closed, and have at least so many dead bytes.
func (r *vacuumRules) toClose(all []weighed, least int64) (ids []ais.VolumeID) {
	for _, w := range all {
		if w.open && w.part() > r.garbage && w.dead >= least {
			ids = append(ids, w.id)
		}
	}
	return ids
}

// soonDue reports whether vacuum takes a volume by itself, if it closes the open ones with so many dead bytes.
func (r *vacuumRules) soonDue(w *weighed, closeAt int64) bool {
	due := w.part() > r.garbage && w.last <= r.oldest && (!w.open || w.dead >= closeAt)
	return (due || w.begun) && !w.resting
}

// closeAt returns the dead bytes for which an open volume is closed at once. Seven lanes at that limit hold a small part
// of the live bytes, and of the disk.
func (r *vacuumRules) closeAt(live int64) int64 { return min(max(16<<20, live/32), r.volume/4) }

// rules are those that hold now: the garbage that is borne falls as space runs short.
func (s *Store) rules() vacuumRules {
	return vacuumRules{garbage: s.garbageThreshold(), oldest: s.opt.Now() - s.config.Load().VacuumMinAge.Milliseconds(),
		full: s.sealSize(), volume: s.volumeSize(), together: mergeSmall}
}

// Garbage gives the volumes that are worth a vacuum, the most urgent first. Of many data shards it gives a few hundred.
func (s *Store) Garbage() []Garbage {
	rules := s.rules()
	all, _ := s.weigh(&rules)
	due := rules.choose(all)
	if !s.space.MayCopy() {
		due = slices.DeleteFunc(due, func(g Garbage) bool { return g.Live > negligibleLive })
	}
	return append(due, s.codedGarbage()...)
}

// weigh returns the volumes that are open or may be due under some rules, and the dead bytes of the other sealed ones.
func (s *Store) weigh(r *vacuumRules) (all []weighed, otherDead int64) {
	purged, census := s.purgedTo(), s.cold.tombs.Load()
	files, otherDead := s.volumes.candidates(r)
	for _, f := range files {
		row, dead := f.known()
		if row.State != StateOpen && !f.closed(&row) {
			continue
		}
		needed, released := f.retained.split(&s.opt)
		if row.Tombs > 0 && row.NewestTomb.Compare(purged) <= 0 && (released || f.tombsSince < s.counters.unshadowed.Load()) {
			dead += max(row.Tombs-needed, 0)
		} else if census != nil {
			dead += min(census.leaving[f.id], row.Tombs)
		}
		all = append(all, weighed{id: f.id, size: row.End - headerEnd - row.Footer, dead: dead, live: row.Live, last: row.LastUnix,
			open: row.State == StateOpen, begun: row.VacuumTo > 0 || row.Limit > 0, resting: f.resting()})
	}
	return all, otherDead
}

// vacuumOrder asks for the vacuum of one volume.
type vacuumOrder struct {
	ctx    context.Context
	volume ais.VolumeID // 0: remove the emptied files that are due
	hurt   bool         // it is in quarantine, or missing
	done   chan error   // of one
}

// vacuumStopped is how long a volume is left alone whose vacuum was stopped by whoever had asked for it.
const vacuumStopped = 10 * time.Minute

// Vacuum empties a volume and removes it; it returns when that is done. One that is gone already is no error, one to which is
// still written is: kind Precondition. If ctx ends, what was moved stays moved. walked is told about once a second, and at the end, how
// many bytes of the volume are behind it. If not even a part of it can be moved for lack of space, the error is of kind Exhausted.
func (s *Store) Vacuum(ctx context.Context, id ais.VolumeID, walked func(bytes int64)) error {
	return s.order(&vacuumOrder{ctx: ctx, volume: id, done: make(chan error, 1)}, walked)
}

// Discharge is Vacuum of a volume in which damage was found: what can be read is moved out of it. If nothing is left in it
// that the index points at, it goes, and with it the quarantine; else it stays there. One that is still open is left for later, which
// later says: nothing new is written to it.
func (s *Store) Discharge(ctx context.Context, id ais.VolumeID) (later bool, err error) {
	o := &vacuumOrder{ctx: ctx, volume: id, hurt: true, done: make(chan error, 1)}
	err = s.order(o, func(int64) {})
	if errors.Is(err, errOpen) {
		return true, nil
	}
	return false, err
}

// errOpen: records are still written to a volume, or are on their way into the index.
var errOpen = errors.New("it is open")

func (s *Store) order(o *vacuumOrder, walked func(bytes int64)) error {
	ctx, id := o.ctx, o.volume
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	orders := s.orders
	size, _, _ := s.progressOf(id)
	for {
		select {
		case orders <- o:
			orders = nil
		case err := <-o.done:
			if err == nil {
				walked(size)
			}
			return err
		case <-tick.C:
			if end, passed, ok := s.progressOf(id); ok {
				walked(passed + max(0, size-end))
			}
		case <-ctx.Done():
			return ais.Errorf(ais.Canceled, "vacuum of volume %s: %w", id, context.Cause(ctx))
		case <-s.finished:
			return ais.Errorf(ais.Unavailable, "mountpath %s is closed", s.opt.Mountpath)
		}
	}
}

// progressOf returns the size of a volume or data shard, and how far vacuum has come in it.
func (s *Store) progressOf(id ais.VolumeID) (end, passed int64, ok bool) {
	if id.Coded() {
		row, _ := unlessAbandoned(s, func() (shardRow, error) { return s.shardAt(s.db, id) }) // the vacuum reports an error
		if !row.Exists {
			return 0, 0, false
		}
		return headerEnd + row.Listed, row.VacuumTo, true
	}
	f := s.file(id)
	if f == nil {
		return 0, 0, false
	}
	row, _ := f.known()
	return row.End, row.VacuumTo, true
}

// obey does what was asked for. It runs on the vacuum's goroutine.
func (s *Store) obey(ctx context.Context, o *vacuumOrder) error {
	if o.ctx.Err() != nil {
		return ais.Errorf(ais.Canceled, "vacuum of volume %s: %w", o.volume, context.Cause(o.ctx))
	}
	if o.volume == 0 {
		return s.removeRetired()
	}
	f, err := s.ordered(ctx, o)
	if f == nil || err != nil {
		return err
	}
	ctx, stop := context.WithCancel(space.Raise(ctx, space.PriorityOf(o.ctx)))
	defer stop()
	defer context.AfterFunc(o.ctx, stop)()
	err = s.vacuum(ctx, f)
	// The next inspection must be able to finish a repair, and a shard takes no backfill until its release has ended.
	if err != nil && o.ctx.Err() != nil && !o.hurt && !f.leaving.Load() && !s.shards.isLeaving(f.id) {
		s.rest(f, vacuumStopped)
	}
	return err
}

// ordered prepares the volume or data shard of an order. It returns nil for one that is gone. Only vacuum's own choice
// waits because an earlier one failed or was stopped.
func (s *Store) ordered(ctx context.Context, o *vacuumOrder) (*file, error) {
	if o.volume.Coded() {
		row, err := s.shardAt(s.db, o.volume)
		if err != nil || !row.Exists || row.Released {
			return nil, s.readError(err)
		}
		s.shards.rest(o.volume, 0)
		return s.codedFile(o.volume), nil
	}
	f := s.file(o.volume)
	if f == nil || f.data.Withdrawn() {
		return nil, nil
	}
	if o.hurt {
		if err := s.dropLostOrphans(ctx); err != nil {
			return nil, err
		}
		if err := s.readmit(f); err != nil {
			return nil, err
		}
	}
	f.rest.End()
	row, _ := f.known()
	if o.hurt && (row.State == StateOpen || !f.data.AllIndexed()) {
		return nil, errOpen
	}
	if !f.vacuumable(&row) && !(o.hurt && (f.missing.Load() || f.unreadable.Load()) && f.data.AllIndexed()) {
		return nil, ais.Errorf(ais.Precondition, "volume %s is %s: it cannot be vacuumed now", f.id, row.State)
	}
	return f, nil
}
