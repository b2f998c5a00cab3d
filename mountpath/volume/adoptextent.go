package volume

import (
	"bytes"
	"context"
	"encoding/binary"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// adoptedWrite is a write whose extents come from another copy.
type adoptedWrite struct {
	id ais.WriteID
	// gone, busy, due, copied, slot, touched and first are guarded by writeTable.mu.
	gone    bool     // out of the table: whoever waited for mu begins anew
	busy    bool     // somebody holds mu, or run or ops is not empty
	due     bool     // its body is complete, and its record should follow at once
	copied  bool     // it comes from a stored object, not from its writer
	slot    ais.Slot // of that object
	touched int64
	first   arrival

	mu  sync.Mutex // held while one is appended, synced or given up; before writeTable.mu and the lanes
	run extentRun  // not yet appended
	ops []*op      // appended, not yet applied
}

// arrival says when and for which slot an extent came here: a floor that came later has killed it.
type arrival struct {
	slot   ais.Slot
	bucket ais.BucketID
	lsn    ais.LSN
}

// isDead reports whether the slot was given up since.
func (s *Store) isDead(x arrival) bool { return x.lsn != 0 && s.facts.GivenUp(x.slot, x.bucket, x.lsn) }

// lockAdopted gives the state of a write with its lock held; unlock must follow.
func (s *Store) lockAdopted(w ais.WriteID) *adoptedWrite {
	for {
		a := s.writes.adopt(w, s.opt.clusterNow())
		a.mu.Lock()
		if s.writes.begin(a) {
			return a
		}
		a.mu.Unlock()
	}
}

func (s *Store) unlockAdopted(a *adoptedWrite) {
	s.writes.end(a, len(a.ops)+len(a.run.held) > 0)
	a.mu.Unlock()
}

// AdoptExtent appends an extent of another copy's write, in wire form, which must not be changed meanwhile.
// It is not durable before SyncWrite. One that is here already is no error, and no second copy of it is
// made. An extent that does not verify is Corrupt.
func (s *Store) AdoptExtent(ctx context.Context, write ais.WriteID, record []byte, cold bool) error {
	return s.adoptExtent(ctx, write, record, nil, cold)
}

// AdoptExtentIn is AdoptExtent for a record at the start of a given buffer, which may be nil. The store may change the
// buffer, and hold it until the extent is written.
func (s *Store) AdoptExtentIn(ctx context.Context, write ais.WriteID, record []byte, given *bufpool.Shared) error {
	return s.adoptExtent(ctx, write, record, given, false)
}

func (s *Store) adoptExtent(ctx context.Context, write ais.WriteID, record []byte, given *bufpool.Shared, cold bool) error {
	rec, _, err := decodeWire(record)
	if err != nil {
		return err
	}
	if rec.Type != format.TypeExtent || rec.Write != write || rec.Stored == 0 || rec.Stored > ais.ExtentMax {
		return ais.Errorf(ais.Invalid, "a %s record of write %s with %d bytes is not an extent of write %s", rec.Type, rec.Write, rec.Stored, write)
	}
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	if err := s.clear(rec.Slot); err != nil {
		return err
	}
	a := s.lockAdopted(write)
	defer s.unlockAdopted(a)
	if s.isDead(s.writes.firstOf(write)) {
		if err := s.beginAgain(a); err != nil {
			return err
		}
	}
	if a.run.holds(rec.Sequence) {
		return nil
	}
	for _, o := range a.ops {
		if o.rec.Sequence == rec.Sequence {
			return nil
		}
	}
	// The reaper can remove an extent until its write is revived, so the lookup comes second.
	if err := s.revive(ctx, write); err != nil {
		return err
	}
	if here, err := s.extentHere(write, rec.Sequence); err != nil || here {
		return err
	}
	room, err := s.space.admit(AdoptOptions{Cold: cold, Priority: space.PriorityOf(ctx)}.priority(), int64(rec.Stored))
	if err != nil {
		return err
	}
	buf, err := s.bufferWith(ctx, &rec, record, given)
	if err == nil {
		err = s.appendAdopted(ctx, a, &rec, buf, cold)
	}
	if room.Release(); err != nil {
		return err
	}
	if len(a.ops) >= syncEvery {
		return s.settleAdopted(a)
	}
	return nil
}

// beginAgain gives up what came of a write before its slot was given up: a crash would take it, and with it
// the bytes of whatever names it.
func (s *Store) beginAgain(a *adoptedWrite) error {
	n, err := s.extentsEnd(s.db, a.id)
	if err != nil {
		return s.readError(err)
	}
	a.run.drop(s)
	ops := a.ops
	a.ops = nil
	err = s.giveUpWrite(writeOf{a.id, n}, ops, false)
	s.writes.setFirst(a, arrival{})
	return err
}

// bufferWith takes a buffer that has an extent and its padding. That is the given one if it is fit for direct I/O.
func (s *Store) bufferWith(ctx context.Context, rec *format.Record, record []byte, given *bufpool.Shared) (buf *bufpool.Shared, err error) {
	padded := int(files.Footprint(format.TypeExtent, format.ClassLarge, rec.Size()))
	inPlace := given != nil && len(given.Bytes()) >= padded && &given.Bytes()[0] == &record[0] && disk.AddressAligned(record)
	if inPlace {
		buf, err = s.buffers.takeGiven(ctx, given)
	} else {
		buf, err = s.buffers.take(ctx)
	}
	if err != nil {
		return nil, err
	}
	if !inPlace {
		copy(buf.Bytes(), record)
	}
	clear(buf.Bytes()[len(record):padded])
	return buf, nil
}

// appendAdopted gives an extent a place. It takes over the buffer.
func (s *Store) appendAdopted(ctx context.Context, a *adoptedWrite, rec *format.Record, buf *bufpool.Shared, cold bool) error {
	r := *rec
	r.LSN = s.opt.Clock.LSN()
	format.AppendHead(buf.Bytes()[:0], &r)
	if s.writes.firstOf(a.id).lsn == 0 {
		s.writes.setFirst(a, arrival{r.Slot, r.Bucket, r.LSN})
	}
	r.Key, r.Meta = bytes.Clone(r.Key), bytes.Clone(r.Meta)
	if !cold {
		appended, err := a.run.add(s, bufferedExtent{&op{rec: r, adopted: true}, buf})
		a.ops = append(a.ops, appended...)
		return err
	}
	defer s.buffers.give(buf)
	s.fillLarge.mu.Lock()
	if s.fillLarge.current != nil {
		s.fillLarge.current.data.WriteAs(disktime.Of(ctx))
	}
	f, at, err := s.appendExtent(&s.fillLarge, buf.Bytes(), &r)
	s.fillLarge.mu.Unlock()
	if err != nil {
		return err
	}
	a.ops = append(a.ops, &op{rec: r, file: f, at: at, adopted: true})
	return nil
}

// SyncWrite makes all adopted extents of a write durable. They are then staged: an adopted record may
// refer to them.
func (s *Store) SyncWrite(ctx context.Context, write ais.WriteID) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	if s.writes.adopting(write) == nil {
		return nil // all that came of it is named already, or nothing came
	}
	a := s.lockAdopted(write)
	defer s.unlockAdopted(a)
	return s.settleAdopted(a)
}

// settleAdopted makes durable what was appended, and indexes it. What cannot be made durable is forgotten,
// so that it may come again.
func (s *Store) settleAdopted(a *adoptedWrite) error {
	appended, err := a.run.flush(s)
	a.ops = append(a.ops, appended...)
	if err != nil || len(a.ops) == 0 {
		return err
	}
	for _, o := range a.ops {
		if err := o.file.data.SyncTo(o.at.To); err != nil {
			err = s.poisonedElsewhere(o.file, err)
			if e := s.forget(a); e != nil {
				return e
			}
			return err
		}
	}
	ops := a.ops
	a.ops = nil
	return s.apply(ops)
}

// forget gives up what was appended of a write and is not indexed.
func (s *Store) forget(a *adoptedWrite) error {
	ops := a.ops
	a.ops = nil
	return s.commitFunc(func(b *batch) error {
		b.passOver(ops)
		return nil
	})
}

// passOver notes appended records as dead.
func (b *batch) passOver(ops []*op) {
	for _, o := range ops {
		if o.file.indexedIfKnown(o.at) {
			b.touch(o.file)
		}
	}
}

// extentHere reports whether an extent lies here, named or not.
func (s *Store) extentHere(w ais.WriteID, sequence uint32) (bool, error) {
	x, ok, err := s.extentAt(s.db, w, sequence)
	if err != nil {
		return false, s.readError(err)
	}
	return ok && !s.mayBeLost(x.Place), nil
}

// HasExtent reports whether an extent is here, and its write is not being taken out.
func (s *Store) HasExtent(w ais.WriteID, sequence uint32) (bool, error) {
	if err := s.enter(); err != nil {
		return false, err
	}
	defer s.leave()
	if s.isDead(s.writes.firstOf(w)) {
		return false, nil
	}
	if dead, err := s.isKey(s.db, writeKey(nil, spaceTrash, w)); err != nil || dead {
		return false, s.readError(err)
	}
	return s.extentHere(w, sequence)
}

// isKey reports whether a key is in the index.
func (ix *index) isKey(r kv.Reader, key []byte) (bool, error) {
	_, ok, done, err := get(r, key)
	if err == nil && ok {
		err = done()
	}
	return ok, ix.indexError(err)
}

// hasPlacedExtents reports whether a write is staged, or has extents that an entry names. A repair must not stage such
// a write: if it ended before its record came, the intact extents would be dropped with the new one.
//
// It relies on this: a write with an extent row is staged, in the trash, or named by an entry or a part.
func (b *batch) hasPlacedExtents(w ais.WriteID) (bool, error) {
	if slices.Contains(b.dropped, w) { // the batch may not see its own changes
		return false, nil
	}
	if staged, err := b.s.isKey(b.r, writeKey(nil, spaceStaged, w)); err != nil || staged {
		return staged, err
	}
	if trashed, err := b.s.isKey(b.r, writeKey(nil, spaceTrash, w)); err != nil || trashed {
		return false, err
	}
	end, err := b.s.extentsEnd(b.r, w)
	return end > 0, err
}

// extentsEnd returns the sequence after the last extent of a write in the index, or 0 if it has none.
func (ix *index) extentsEnd(r kv.Reader, w ais.WriteID) (end uint32, err error) {
	prefix := writeKey(nil, spaceExtent, w)
	it, err := r.NewIter(prefix, successor(bytes.Clone(prefix)))
	if err != nil {
		return 0, ix.indexError(err)
	}
	if it.Last() {
		end = binary.BigEndian.Uint32(it.Key()[len(prefix):]) + 1
	}
	return end, ix.indexError(it.Close())
}

// stage notes that no entry names a write yet.
func (b *batch) stage(w ais.WriteID) {
	b.key = writeKey(b.key[:0], spaceStaged, w)
	b.val = b.val[:0]
	b.set()
}

// unstage notes that an entry names writes. One that is replayed may name what was to be taken out when the index was
// last flushed, and was revived after.
func (b *batch) unstage(writes []writeOf) {
	for _, w := range writes {
		b.key = writeKey(b.key[:0], spaceStaged, w.ID)
		b.del()
		if b.replay {
			b.key = writeKey(b.key[:0], spaceTrash, w.ID)
			b.del()
		}
	}
}

// giveUpWrite gives up the extents of a write that nobody names: ops, which are in no index, and what is
// staged. With later set they are left to the reaper.
func (s *Store) giveUpWrite(w writeOf, ops []*op, later bool) error {
	return s.commitFunc(func(b *batch) error {
		b.passOver(ops)
		for _, o := range ops {
			o.file.abandoned.Store(true)
		}
		if staged, err := s.isKey(b.r, writeKey(nil, spaceStaged, w.ID)); err != nil || !staged {
			return err
		}
		if err := b.markAbandoned(w.ID); err != nil {
			return err
		}
		return b.dropWrite(w, w.ID, later)
	})
}

// DropWrite gives up the adopted extents of a write, unless a record refers to them.
func (s *Store) DropWrite(write ais.WriteID) {
	if s.enter() != nil {
		return // the next opening finds them unnamed
	}
	defer s.leave()
	s.carried.settle(write)
	a := s.lockAdopted(write)
	defer a.mu.Unlock()
	a.run.drop(s)
	ops := a.ops
	a.ops = nil
	// An error means that the store has stopped.
	_ = s.giveUpWrite(writeOf{ID: write}, ops, true)
	s.writes.leave(a)
}

// DropIdleWrites gives up adopted extents that no record refers to and to which nothing was added for some
// milliseconds. The copied parts of an object are not idle while a further part of it arrives.
func (s *Store) DropIdleWrites(olderThan int64) {
	s.writes.touchEarlierParts()
	s.dropIdle(olderThan, func(ais.WriteID) bool { return true })
}

// dropIdle is DropIdleWrites for the writes that match. It reports whether it has left any of them.
func (s *Store) dropIdle(olderThan int64, match func(ais.WriteID) bool) (left bool) {
	if s.enter() != nil {
		return false
	}
	defer s.leave()
	now := s.opt.clusterNow()
	staged := s.writes.adoptedWrites()
	err := s.forRange([]byte{spaceStaged}, []byte{spaceStaged + 1}, func(k, _ []byte) error {
		staged = append(staged, ais.WriteID(k[1:17]))
		return nil
	})
	if err != nil {
		_ = s.readError(err) // it stops the store
		return false
	}
	slices.SortFunc(staged, func(x, y ais.WriteID) int { return bytes.Compare(x[:], y[:]) })
	for _, w := range slices.Compact(staged) {
		switch {
		case !match(w):
		case s.writes.idle(w, now-olderThan, now):
			s.DropWrite(w)
		default:
			left = true
		}
	}
	return left
}
