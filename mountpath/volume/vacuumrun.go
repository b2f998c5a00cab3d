package volume

import (
	"context"
	"errors"
	"slices"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// Bounds of one step: what is copied, synced and repointed together.
const (
	vacuumBytes   = 8 << 20
	vacuumRecords = 4096
	coldGroup     = 1 << 20 // bytes of small records written at once
)

// repointsAtOnce is how many records the committer repoints in one turn: writers wait behind it.
const repointsAtOnce = 128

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
