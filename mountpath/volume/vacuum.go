package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// Vacuum empties a volume: it walks its records, copies the live ones as they are (same version, LSN
// and hashes) to the cold lane, and has the committer repoint the index by compare-and-set. When the
// index points at nothing in the volume any more, the file is removed.
//
// One volume is vacuumed at a time, and one that was begun is finished first: a tombstone may leave
// only while no other volume is part-vacuumed, for the dead copies in such a volume are counted by
// nobody.

// Bounds of one step: what is copied, synced and repointed together.
const (
	vacuumBytes   = 8 << 20
	vacuumRecords = 4096
	coldGroup     = 1 << 20 // bytes of small records written at once
)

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

// repointsAtOnce is how many records the committer repoints in one turn: writers wait behind it.
const repointsAtOnce = 128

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

// purgedTo is up to which stamp the tombstones of all slots may go of which anything is held.
func (s *Store) purgedTo() ais.Stamp {
	return s.facts.PurgedTo(s.slots.held())
}

// SlotStamp is a stamp of one slot.
type SlotStamp struct {
	Slot ais.Slot
	UpTo ais.Stamp
}

// Purge records durably, in one record, that the tombstones of slots up to a stamp each are needed by
// nobody: every copy is whole, and nothing older can come from elsewhere. Vacuum then lets them go.
func (s *Store) Purge(ctx context.Context, l []SlotStamp) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	y := &format.System{Kind: format.SystemPurges}
	for _, x := range l {
		if n := len(y.Purges); n > 0 && y.Purges[n-1].UpTo == x.UpTo && x.Slot > 0 && y.Purges[n-1].To == x.Slot-1 {
			y.Purges[n-1].To = x.Slot
			continue
		}
		y.Purges = append(y.Purges, format.Purge{From: x.Slot, To: x.Slot, UpTo: x.UpTo})
	}
	isNew := func(x SlotStamp) bool { return !s.facts.Purgeable(x.Slot, x.UpTo) }
	if !slices.ContainsFunc(l, isNew) {
		return nil
	}
	return s.writeSystem(y)
}

// move is one record that vacuum has looked at.
type move struct {
	rec    format.Record
	meta   format.Meta
	from   place
	to     place // Size 0: not copied
	file   *file // where it was copied to
	at     span
	system []byte // payload of a SYSTEM record
	wanted bool   // it is to be copied
	raised bool   // rec has the LSN of its row: see raiseAboveFloors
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
		return ais.NounErrorf(ais.Exhausted, ais.NounSpace, "the space of removed files has not come back: a snapshot of the filesystem may hold it")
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

// walk moves all that is left in the volume, from its start.
func (v *vacuumRun) walk(ctx context.Context) error {
	s, f := v.s, v.f
	row, _ := f.known()
	priority := space.Reclaim
	if row.Live <= negligibleLive {
		priority = space.System
	}
	held, err := s.space.Reserve(priority, row.Live, "vacuum")
	if err != nil {
		return err
	}
	defer held.Release()
	from, to := max(row.VacuumTo, headerEnd), row.End
	if row.Limit > 0 {
		to = min(to, row.Limit)
	}
	if f.data.Damaged() { // it may have been cut
		if size, err := s.opt.FS.Stat(f.path); err == nil {
			to = min(to, size)
		}
	}
	gaps, err := v.pass(ctx, span{from, to}, held.Written, false)
	if err != nil {
		return err
	}
	for _, g := range gaps {
		if g.Damage {
			s.event(Event{Kind: EventDamage, Volume: f.id, Offset: g.From, Bytes: g.To - g.From, Err: errors.New("found by vacuum")})
		}
	}
	if left, _ := f.known(); left.Count == 0 {
		return nil
	}
	// A tombstone that was to leave may have been needed again when its step was committed, in this run or an earlier one.
	_, err = v.pass(ctx, span{headerEnd, to}, held.Written, true)
	return err
}

// pass moves the records in a range of the volume. If the range was walked before, its dead records are accounted for
// already, and all that are live are copied.
func (v *vacuumRun) pass(ctx context.Context, within span, written func(bytes int64), walked bool) ([]gap, error) {
	w := &window{f: v.f, to: within.To, size: vacuumBytes, read: v.read}
	gaps, err := w.scan(within.From, true, func(x *found) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		m, err := v.examine(x, walked)
		if err != nil || walked && !m.wanted {
			return err
		}
		err = v.take(m, x)
		if err != nil || v.bytes < vacuumBytes && len(v.moves) < vacuumRecords {
			return err
		}
		written(v.bytes + v.held)
		if err := v.step(x.at.To); err != nil {
			return err
		}
		v.s.cold.review(v.s)
		if v.s.protects() && (!v.s.keepsWaiting() || v.s.Loans().keptExcess() > 0) { // writers may need the space before this volume is done
			return v.s.removeEmptied()
		}
		return nil
	})
	if err == nil {
		err = v.step(within.To)
	}
	if err != nil {
		return nil, errors.Join(err, v.forget())
	}
	return gaps, nil
}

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

// vacuumRun is the vacuum of one volume.
type vacuumRun struct {
	s      *Store
	f      *file
	moves  []move
	bytes  int64
	ops    []*op // small records not yet written
	opFrom []int // their moves
	held   int64
	// unshadowed: the volume held records whose going may let a tombstone go.
	unshadowed bool
	payloads   []byte  // of ops
	dead       float64 // part of the volume, when the run began
}

// read reads a stretch of the volume in one pass of the disk.
func (v *vacuumRun) read(p []byte, off int64) error {
	v.f.load(v.s.cold.class, disk.Range{Off: off, Size: int64(len(p))})
	return v.f.readFullAs(v.s.cold.class, p, off)
}

// examine decides whether a record is to be copied.
func (v *vacuumRun) examine(x *found, keepTombs bool) (move, error) {
	rec := x.rec
	m, err := format.DecodeMeta(rec.Meta)
	if err != nil {
		return move{}, err
	}
	mv := move{rec: rec, meta: m, from: place{Volume: v.f.id, Off: x.at.From, Size: x.at.To - x.at.From, HeadLen: rec.HeadLen()}}
	mv.rec.Key = slices.Clone(rec.Key)
	mv.rec.Meta = slices.Clone(rec.Meta)
	if rec.Type == format.TypeSystem {
		mv.system = slices.Clone(x.payload)
	}
	if err := v.s.raiseAboveFloors(&mv); err != nil {
		return mv, err
	}
	live, err := v.s.pointsAt(v.s.db, &mv)
	if err != nil {
		return mv, v.s.readError(err)
	}
	v.unshadowed = v.unshadowed || !live && castsShadow(rec.Type)
	mv.wanted = live && (keepTombs || v.s.taking.Load() > 0 || !v.s.mayLeave(v.s.db, &mv, v.f))
	v.s.cold.throttle.grant(int64(float64(mv.from.Size) * v.dead))
	return mv, nil
}

// take adds a record to the step, and copies it if it is wanted.
func (v *vacuumRun) take(m move, x *found) error {
	v.moves = append(v.moves, m)
	switch {
	case !m.wanted:
		return nil
	case m.rec.Type == format.TypeExtent:
		return v.copyExtent(x)
	}
	if v.hold(x); v.held >= coldGroup {
		return v.writeHeld()
	}
	return nil
}

// hold keeps a small record to be written with others.
func (v *vacuumRun) hold(x *found) {
	mv := &v.moves[len(v.moves)-1]
	from := len(v.payloads)
	v.payloads = append(v.payloads, x.payload...)
	o := &op{rec: mv.rec, payload: v.payloads[from:]}
	if o.rec.TableLen() > 0 {
		_, o.table = format.HashPayload(o.payload, nil) // the scan verified it: the same table again
	}
	o.head = format.AppendHead(nil, &o.rec)
	v.ops = append(v.ops, o)
	v.opFrom = append(v.opFrom, len(v.moves)-1)
	v.held += o.rec.Size()
}

// writeHeld appends the held records to the cold lane.
func (v *vacuumRun) writeHeld() error {
	s := v.s
	if len(v.ops) == 0 {
		return nil
	}
	c := &s.cold
	if c.small != nil && (!c.small.room(v.held, s.volumeSize(), s.sealSize()) || c.small.data.Poisoned()) {
		s.retireFile(c.small)
		c.small = nil
	}
	if c.small == nil {
		f, err := s.createFile(format.ClassCold, false)
		if err != nil {
			return err
		}
		c.small = f
	}
	c.small.data.WriteAs(c.class)
	if err := c.small.appendOps(v.ops, &c.group, s.volumeSize()); err != nil {
		if errors.Is(err, errNoRoom) {
			return s.diskError(err)
		}
		f := c.small
		c.small = nil
		return s.poisonedElsewhere(f, err)
	}
	c.small.data.WriteBack(v.ops[0].at.From, v.ops[len(v.ops)-1].at.To)
	for i, o := range v.ops {
		mv := &v.moves[v.opFrom[i]]
		mv.file, mv.at = o.file, o.at
		mv.to = place{Volume: o.file.id, Off: o.at.From, Size: o.at.To - o.at.From, HeadLen: mv.from.HeadLen}
	}
	v.bytes += v.held
	v.ops, v.opFrom, v.held, v.payloads = v.ops[:0], v.opFrom[:0], 0, v.payloads[:0]
	return nil
}

// copyExtent appends one extent to the cold lane.
func (v *vacuumRun) copyExtent(x *found) error {
	s := v.s
	mv := &v.moves[len(v.moves)-1]
	n := files.Footprint(format.TypeExtent, format.ClassCold, mv.rec.Size())
	buf := disk.AlignedBuffer(int(n))
	head := format.AppendHead(buf[:0], &mv.rec)
	k := len(head)
	k += copy(buf[k:], x.payload)
	_, table := format.HashPayload(x.payload, nil)
	copy(buf[k:], table)
	s.cold.large.mu.Lock()
	f, at, err := s.appendExtent(&s.cold.large, buf, &mv.rec)
	s.cold.large.mu.Unlock()
	if err != nil {
		return err
	}
	f.data.WriteAs(s.cold.class)
	mv.file, mv.at = f, at
	mv.to = place{Volume: f.id, Off: at.From, Size: at.To - at.From, HeadLen: mv.from.HeadLen}
	v.bytes += n
	return nil
}

// forget gives up the copies of a step that failed. They lie in the cold lane for good: each casts a
// shadow of its own, for what it is a copy of is not passed.
func (v *vacuumRun) forget() error {
	moves := v.moves
	v.moves, v.ops, v.opFrom, v.held, v.bytes = nil, nil, nil, 0, 0
	v.s.cold.throttle.lift()
	for i := range moves {
		if f := moves[i].file; f != nil {
			if err := f.data.SyncTo(moves[i].at.To); err != nil {
				if err := v.s.poisonedElsewhere(f, err); v.s.broken() != nil {
					return err
				}
			}
		}
	}
	return v.s.commitFunc(func(b *batch) error { return b.forgetCopies(moves) })
}

func (b *batch) forgetCopies(moves []move) error {
	for i := range moves {
		m := &moves[i]
		if m.file == nil {
			continue
		}
		if err := b.noteIfList(m, m.file.id); err != nil {
			return err
		}
		if !m.file.indexedIfKnown(m.at) {
			continue
		}
		b.touch(m.file)
		if err := b.shadow(m, +1); err != nil {
			return err
		}
	}
	return nil
}

// step syncs what was copied and has the index repointed; progress is how far the volume was walked.
// A crash before it leaves dead duplicates, which recovery counts; after it, vacuum goes on from there.
func (v *vacuumRun) step(progress int64) error {
	if err := v.syncCopies(); err != nil {
		return err
	}
	for {
		moves := v.moves[:min(len(v.moves), repointsAtOnce)]
		to := progress
		if len(moves) < len(v.moves) {
			last := &moves[len(moves)-1]
			to = last.from.Off + last.from.Size
		}
		err := v.s.commitFunc(func(b *batch) error {
			for i := range moves {
				if err := b.applyMove(&moves[i], v.f); err != nil {
					return err
				}
			}
			v.f.row.VacuumTo = max(v.f.row.VacuumTo, to)
			b.touch(v.f)
			return nil
		})
		if err != nil {
			return err
		}
		if v.moves = v.moves[len(moves):]; len(v.moves) == 0 {
			v.moves = nil
			return nil
		}
	}
}

// syncCopies makes what was copied durable.
func (v *vacuumRun) syncCopies() error {
	if err := v.writeHeld(); err != nil {
		return err
	}
	for i := range v.moves {
		if f := v.moves[i].file; f != nil {
			if err := f.data.SyncTo(v.moves[i].at.To); err != nil {
				return v.s.poisonedElsewhere(f, err)
			}
		}
	}
	v.bytes = 0
	return nil
}
