package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
)

// A volume whose live records do not fit beside it is first shortened: vacuum empties it from its end, and truncates
// the file as it goes. The batch that accounts for a record also lowers the row's End and Limit below it, so recovery
// never replays it. No system record states that limit: an index rebuild counts whatever the file still has, and no
// tombstone leaves another volume meanwhile, because VacuumTo is set.

const (
	// scratchMin and scratchShare bound the live bytes that vacuum stores twice: a part of all live bytes, or a constant.
	scratchMin   = 16 << 20
	scratchShare = 16
	// readersPatience is how long a truncation waits for the readers of the volume.
	readersPatience = 200 * time.Millisecond
)

// errGap means that bytes at the end of a volume are no records. The index may point into them.
var errGap = errors.New("the end of the volume has a gap")

// shorten empties the end of the volume until the rest is small enough to be copied as a whole, or cannot be shortened.
func (v *vacuumRun) shorten(ctx context.Context) error {
	s, f := v.s, v.f
	// A rebuild takes a file that is shorter than its recorded limit for damaged.
	limited, err := s.isKey(s.db, systemKey(nil, &format.System{Kind: format.SystemLimit, Volume: f.id}, 0))
	if err != nil || limited {
		return s.readError(err)
	}
	scratch := max(scratchMin, s.cold.live/scratchShare)
	for ; ; s.cold.review(s) {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := s.space.look(); err != nil {
			return err
		}
		row, _ := f.known()
		room := s.space.Room(space.Reclaim)
		whole := min(scratch, safeRoom(room))
		if s.keepsWaiting() { // a copy may need all of the file
			whole = safeRoom(room)
		}
		if row.Live <= max(negligibleLive, whole) || f.data.Damaged() {
			return v.truncate(ctx)
		}
		if s.cold.emptied >= scratch || room < vacuumBytes {
			if err := v.truncate(ctx); err != nil {
				return err
			}
		}
		priority, room := v.room(&row)
		switch err := v.emptyEnd(&row, priority, room); {
		case errors.Is(err, errGap):
			return v.truncate(ctx)
		case err != nil:
			return errors.Join(err, v.forget())
		}
		now, _ := f.known()
		s.cold.emptied += row.End - now.End
	}
}

// lastRecords returns records that follow each other without a gap up to the end of the volume.
func (v *vacuumRun) lastRecords(row *volRow) ([]found, error) {
	begin := max(row.VacuumTo, headerEnd)
	for size := int64(runExtents * stageBuffer); ; size *= 2 { // a footer can be larger than a step
		from := max(begin, (row.End-size)&^(format.Align-1))
		w := &window{f: v.f, to: row.End, size: int(row.End - from), strict: true, read: v.read} // it is read once, so the records stay valid
		var last []found
		if _, err := w.scan(from, true, func(x *found) error {
			if x.torn {
				last = last[:0]
			}
			last = append(last, *x)
			return nil
		}); err != nil {
			return nil, errors.Join(errGap, err)
		}
		switch n := len(last); {
		case n > 0 && (last[n-1].at.To == row.End || last[n-1].rec.Type == format.TypeFooter):
			return fromRunStart(last), nil
		case n > 0 || from == begin || size > footerMax:
			return nil, errGap
		}
	}
}

// fromRunStart leaves the first extents to the next step if their run may begin before them. Steps go backwards, so a run
// that two of them share would be stored in two places.
func fromRunStart(records []found) []found {
	for i := range records {
		r := &records[i].rec
		if r.Type != format.TypeExtent || r.Sequence%runExtents == 0 || r.Write != records[0].rec.Write {
			return records[i:]
		}
	}
	return records
}

// room returns the bytes that a step may copy. Vacuum is the only way out of a full disk, so one step may borrow from the
// system's share if the last one has been paid back.
func (v *vacuumRun) room(row *volRow) (space.Priority, int64) {
	room, loan := v.s.space.Room(space.Reclaim), min(v.s.space.Free()/2, vacuumBytes)
	if size, err := v.s.opt.FS.Stat(v.f.path); room < loan && err == nil && size <= row.End {
		return space.System, loan
	}
	return space.Reclaim, safeRoom(room)
}

// safeRoom is the part of the room that a step counts on. It is reserved only later, and the index takes some meanwhile.
func safeRoom(room int64) int64 { return room - room/8 }

// emptyEnd moves the last records out of the volume, as many as make a step and have room.
func (v *vacuumRun) emptyEnd(row *volRow, priority space.Priority, room int64) error {
	s := v.s
	last, err := v.lastRecords(row)
	if err != nil {
		return err
	}
	// Records that a forward pass has accounted for outlast the end of the file, and so must their tombstones.
	keepTombs := row.VacuumTo > headerEnd || s.anyWaiting()
	need := int64(0)
	var moves []move
	for i := range slices.Backward(last) {
		m, err := v.examine(&last[i], keepTombs)
		if err != nil {
			return err
		}
		if m.wanted {
			if need+m.from.Size > room {
				if len(moves) == 0 {
					priority, need = space.Reclaim, m.from.Size // the refusal says how much is needed
					moves = append(moves, m)
				}
				break
			}
			need += m.from.Size
		}
		moves = append(moves, m)
	}
	held, err := s.space.Reserve(priority, need, "vacuum")
	if err != nil {
		return err
	}
	defer held.Release()
	slices.Reverse(moves)
	for i, x := range last[len(last)-len(moves):] {
		if err := v.take(moves[i], &x); err != nil {
			return err
		}
	}
	if err := v.syncCopies(); err != nil {
		return err
	}
	for len(v.moves) > 0 {
		if err := s.commitFunc(v.repointLast); err != nil {
			return err
		}
	}
	return nil
}

// repointLast accounts for the last moves, backwards, and ends the volume before them.
func (v *vacuumRun) repointLast(b *batch) error {
	f := v.f
	for range min(len(v.moves), repointsAtOnce) {
		m := &v.moves[len(v.moves)-1]
		if err := b.applyMove(m, f); err != nil {
			return err
		}
		if m.file == nil {
			stays, err := v.s.pointsAt(b.r, m) // a tombstone that is needed again
			if err != nil {
				return err
			}
			if stays {
				moves := v.moves
				v.moves = nil
				return b.forgetCopies(moves)
			}
		}
		v.moves = v.moves[:len(v.moves)-1]
		f.data.IndexEndsAt(m.from.Off)
		f.row.End, f.row.Limit, f.row.Footer, f.row.VacuumTo = m.from.Off, m.from.Off, 0, max(f.row.VacuumTo, headerEnd)
		if f.row.State == StateSealed {
			f.row.State = StateClosed
		}
		b.touch(f)
	}
	return nil
}

// truncate frees the emptied end of the volume, unless somebody keeps reading the volume.
func (v *vacuumRun) truncate(ctx context.Context) error {
	s, f := v.s, v.f
	row, _ := f.known()
	if row.Limit == 0 {
		return nil
	}
	size, err := s.opt.FS.Stat(f.path)
	if err != nil || size <= row.End {
		return s.diskError(err)
	}
	if err := s.flushIndex(); err != nil { // rule R3
		return err
	}
	f.data.WithdrawFrom(row.End)
	for began := time.Now(); f.data.HasReaders(); {
		if time.Since(began) > readersPatience || ctx.Err() != nil {
			return nil
		}
		<-time.After(time.Millisecond)
	}
	s.space.Expect(size - row.End)
	w, err := s.opt.FS.OpenFile(f.path, disk.ReadWrite)
	if err == nil {
		if err = w.Truncate(row.End); err == nil {
			err = w.Sync()
		}
		err = errors.Join(err, w.Close())
	}
	if err != nil {
		return s.diskError(fmt.Errorf("truncate to %d: %w", row.End, err))
	}
	s.early.note(s)
	s.cold.emptied = 0
	s.counters.reclaimed.Add(size - row.End)
	return s.space.look()
}
