package volume

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/redundancy/safety"
	"github.com/ais/ais/internal/redundancy/stripe"
	"github.com/ais/ais/internal/storage/disktime"
	"github.com/ais/ais/internal/storage/space"
	"github.com/ais/ais/volume/format"
)

// A data shard of a coded set is a volume that lies elsewhere: rows point into it as into any other, and its records are
// accounted for in the same way. What the store has of it is a list of places (format.SystemPlaces), each record of which
// stands for the records that it names, as if they had been appended there: they are applied to the index in one batch with
// it, are replayed with it, and cast shadows.

// Shards reads what lies in coded sets.
type Shards interface {
	// ReadShard fills p from an offset of a data shard, with verified bytes. If too few shards of the set can be read the
	// error is of kind Unavailable.
	ReadShard(v ais.VolumeID, p []byte, off int64) error
	// Hold makes sure that a set is there and is not being removed. The store says by Refers that it needs the set
	// before it asks, and for as long as it does.
	Hold(ctx context.Context, set ais.SetID) error
}

// noShards are those of a store that is opened by itself.
type noShards struct{}

func (noShards) ReadShard(v ais.VolumeID, _ []byte, _ int64) error {
	return ais.Errorf(ais.Unavailable, "shard %s is stored on other disks: only a running node can read it", v)
}

func (noShards) Hold(_ context.Context, set ais.SetID) error {
	return ais.Errorf(ais.Unavailable, "coded set %s is stored on other disks: only a running node can access it", set)
}

// shardFile reads a data shard as if it were a file. Nothing writes to it.
type shardFile struct {
	disk.File // nil: what is not here is never called
	shards    Shards
	id        ais.VolumeID
}

func (f shardFile) ReadAt(p []byte, off int64) (int, error) {
	if err := f.shards.ReadShard(f.id, p, off); err != nil {
		return 0, err
	}
	return len(p), nil
}

// As implements disk.As, for Shards that can pass a class to the holders.
func (f shardFile) As(class disktime.Class) disk.File {
	if classed, ok := f.shards.(interface{ As(disktime.Class) Shards }); ok && class != disktime.Client {
		f.shards = classed.As(class)
	}
	return f
}

func (shardFile) DropCache(_, _ int64) error { return nil }
func (shardFile) Fd() (int, bool)            { return 0, false }
func (shardFile) Close() error               { return nil }

// codedFile gives the file of a data shard, which is made with the first record that lies in it.
func (s *Store) codedFile(id ais.VolumeID) *file {
	if f := s.file(id); f != nil {
		return f
	}
	f := newFile(&s.handles, "", id, id, format.ClassShard)
	f.row = volRow{State: StateSealed, Class: format.ClassShard, End: headerEnd, IndexedTo: headerEnd, LastUnix: s.opt.Now()}
	f.reading.Store(newHandle(shardFile{shards: s.opt.Shards, id: id}))
	s.filesMu.Lock()
	defer s.filesMu.Unlock()
	s.coded[id] = f
	return f
}

// loadCoded takes over what the index says of a data shard.
func (s *Store) loadCoded(id ais.VolumeID, row volRow) {
	if row.State == StateUnlinking {
		return // endRecovery drops the row
	}
	f := s.codedFile(id)
	f.row = row
	f.mu.indexedTo = row.IndexedTo
	f.leaving.Store(row.VacuumTo > 0)
}

// codedList gives the data shards into which the index points, in order of id.
func (s *Store) codedList() []*file {
	s.filesMu.RLock()
	defer s.filesMu.RUnlock()
	l := make([]*file, 0, len(s.coded))
	for _, f := range s.coded {
		l = append(l, f)
	}
	slices.SortFunc(l, byID)
	return l
}

// list accounts for records of a data shard that are held here from now on. Of a shard End and IndexedTo are no offsets:
// they count the bytes that were listed.
func (f *file) list(bytes int64) {
	f.mu.Lock()
	f.mu.indexedTo += bytes
	f.mu.Unlock()
	f.row.End += bytes
}

// Refers says of each set whether this store needs it, or is about to.
func (s *Store) Refers(sets []ais.SetID) []bool {
	s.filesMu.RLock()
	defer s.filesMu.RUnlock()
	l := make([]bool, len(sets))
	for i, set := range sets {
		l[i] = slices.ContainsFunc(stripe.Volumes(set), func(v ais.VolumeID) bool { return s.coded[v] != nil }) || s.holding[set] > 0
	}
	return l
}

// hold notes that a set is about to be needed, and makes sure that it is there. release must follow in any case.
func (s *Store) hold(ctx context.Context, set ais.SetID) (release func(), err error) {
	s.filesMu.Lock()
	known := false
	for i := range ais.ShardsMax {
		known = known || s.coded[set.Volume(i)] != nil
	}
	s.holding[set]++
	s.filesMu.Unlock()
	release = func() {
		s.filesMu.Lock()
		defer s.filesMu.Unlock()
		if s.holding[set]--; s.holding[set] == 0 {
			delete(s.holding, set)
		}
	}
	if !known {
		err = s.opt.Shards.Hold(ctx, set)
	}
	return release, err
}

// taken is a record of a data shard that is held here from now on.
type taken struct {
	rec    format.Record // as in the shard, with the LSN of the list that names it
	meta   format.Meta
	at     place
	copies uint8
}

// takePlaces applies what a list names: as it came with the list, or, in a replay, as it is read from the list at p.
func (b *batch) takePlaces(y *format.System, lsn ais.LSN, p place) error {
	if !b.replay {
		return b.takeAll(b.taken, b.held)
	}
	if !y.HasHeads {
		return b.replayBare(y, lsn)
	}
	all, err := b.s.readHeads(p)
	if err != nil {
		return fmt.Errorf("volume %s: location list at %d: %w", p.Volume, p.Off, err)
	}
	return b.takeAll(all, false)
}

func (b *batch) takeAll(all []taken, held bool) error {
	for i := range all {
		if err := b.take(&all[i], held); err != nil {
			return err
		}
	}
	return nil
}

// take applies a listed record. Of records that are the same any place will do; the listed one is preferred, for that is
// what it was listed for. With held set nothing is inserted: a row that has gone meanwhile was given up.
func (b *batch) take(x *taken, held bool) error {
	s, rec := b.s, &x.rec
	s.codedFile(x.at.Volume).list(x.at.Size)
	b.touch(s.file(x.at.Volume))
	if s.dead(rec) {
		return nil
	}
	if s.drops.has(rec.Slot) {
		if err := b.dropWhole(rec.Slot); err != nil {
			return err
		}
	}
	if rec.Type == format.TypeExtent {
		return b.takeExtent(x, held)
	}
	name := string(rec.Key)
	old, at, _, _, err := s.find(b.r, b.key, rec.Bucket, name, rec.VersionID(&x.meta))
	if err != nil || at == nowhere && held {
		return err
	}
	if at == nowhere || old.Modified != rec.Modified {
		return b.apply(rec, &x.meta, nil, x.at, x.copies, nil)
	}
	if s.prefers(x.at, old.Place) {
		old.Shadows += s.shade(old.Place)
		b.unlive(old.Place, false)
		b.enlive(x.at, false, rec.Modified)
		old.Place = x.at
	} else {
		old.Shadows++
	}
	b.putEntry(rec.Bucket, name, at, &old)
	return nil
}

func (b *batch) takeExtent(x *taken, held bool) error {
	rec := &x.rec
	old, ok, err := b.s.extentAt(b.r, rec.Write, rec.Sequence)
	if err != nil || !ok && held {
		return err
	}
	if !ok {
		defer func(was bool) { b.adopted = was }(b.adopted)
		b.adopted = true
		return b.applyExtent(rec, x.at)
	}
	if old.PayloadHash != rec.PayloadHash || !b.s.prefers(x.at, old.Place) {
		return nil
	}
	b.unlive(old.Place, false)
	b.enlive(x.at, false, ais.Stamp{})
	old.Place = x.at
	b.key = extentKey(b.key[:0], rec.Write, rec.Sequence)
	b.val = old.append(b.val[:0])
	b.set()
	return nil
}

// prefers reports whether a row that points to the old place should point to the new one: the last word counts, unless both
// are of one set.
func (s *Store) prefers(now, old place) bool {
	set, _ := now.Volume.Shard()
	return !old.Volume.Coded() || !sameSet(old.Volume, set)
}

// placesKey is where the index has lists of places of a data shard, by LSN.
func placesKey(b []byte, v ais.VolumeID) []byte {
	return binary.BigEndian.AppendUint64(append(b, spaceSystem, byte(format.SystemPlaces)), uint64(v))
}

// readPlaces reads listed records off their shard, heads only, and calls fn for each. Key and metadata are fn's to keep.
func (s *Store) readPlaces(y *format.System, lsn ais.LSN, fn func(w *window, x *taken) error) error {
	f := s.codedFile(y.Volume)
	w := &window{f: f, to: int64(y.End) * format.Align, size: windowSize, strict: true}
	if first := int64(y.Places[0]) * format.Align; (w.to-first)/int64(len(y.Places)) > windowSize/8 {
		w.size = format.HeaderSize // they lie far apart
	}
	for _, at := range y.Places {
		off := int64(at) * format.Align
		rec, _, err := w.record(off, false)
		if err == nil && rec.Type != format.TypePut && rec.Type != format.TypeExtent {
			err = errNoRecord
		}
		if errors.Is(err, errNoRecord) {
			err = ais.Errorf(ais.Corrupt, "shard %s: the record listed at offset %d is missing", y.Volume, off)
		}
		if err != nil {
			return err
		}
		rec.Key = slices.Clone(rec.Key)
		rec.Meta = slices.Clone(rec.Meta)
		x, err := s.listedAt(y.Volume, off, rec, lsn)
		if err != nil {
			return err
		}
		if err := fn(w, &x); err != nil {
			return err
		}
	}
	return nil
}

// unpack empties a data shard as far as it is held here: what is live is copied to volumes of the store's own, list by
// list. Then the store does not refer to it any more. It does not begin unless all of that fits.
func (s *Store) unpack(ctx context.Context, f *file) error {
	if err := s.emptyShard(ctx, f); err != nil {
		return err
	}
	emptied := []*file{f}
	for _, other := range s.codedList() { // a deleted object leaves a stripe for each part: they share the flush
		row, _ := other.known()
		if other != f && len(emptied) < releasedAtOnce && stripe.Is(other.id) && row.Count == 0 && other.vacuumable(&row) && s.emptyShard(ctx, other) == nil {
			emptied = append(emptied, other)
		}
	}
	return s.letGo(emptied...)
}

// releasedAtOnce is how many shards are released with one flush of the index.
const releasedAtOnce = 256

func (s *Store) emptyShard(ctx context.Context, f *file) error {
	if s.deferred.hasShard(f.id) {
		return ais.Errorf(ais.Unavailable, "shard %s has not been readable since recovery", f.id)
	}
	s.placing.Lock() // from now on nothing more of it is listed
	room, err := s.space.reserveCopies(f, space.PriorityOf(ctx))
	if err == nil {
		f.leaving.Store(true)
	}
	s.placing.Unlock()
	if err != nil {
		return err
	}
	defer room.Release()
	err = s.commitFunc(func(b *batch) error { // and no tombstone leaves
		f.row.VacuumTo = max(f.row.VacuumTo, 1)
		b.touch(f)
		return nil
	})
	if err != nil {
		return err
	}
	var lists [][]byte
	prefix := placesKey(nil, f.id)
	err = s.forRange(prefix, successor(slices.Clone(prefix)), func(k, _ []byte) error {
		lists = append(lists, slices.Clone(k))
		return nil
	})
	if err != nil {
		return s.readError(err)
	}
	// Dead records are read only to take their shadows off the tombstones, and extents cast none. If they are
	// unreadable, those tombstones stay: that costs less than keeping the set, or the remains of a freed one.
	skipDead := f.bad.Load() != nil || stripe.Is(f.id)
	for _, key := range lists {
		if err := ctx.Err(); err != nil {
			return ais.Errorf(ais.Canceled, "copy objects out of shard %s: %w", f.id, err)
		}
		var err error
		row, _ := f.known()
		if row.Count > 0 || !skipDead {
			err = s.unpackList(ctx, f, key)
			left, _ := f.known()
			room.Written(row.Live - left.Live)
			skipDead = skipDead || ais.IsKind(err, ais.Unavailable)
		}
		if row.Count == 0 && skipDead {
			err = s.commitFunc(func(b *batch) error { return b.dropSystem(key) })
		}
		if err != nil {
			return fmt.Errorf("shard %s: %w", f.id, err)
		}
	}
	return nil
}

// reserveCopies reserves the space for the live records of a shard. The priority is Reclaim if the copies of all
// stores take less than the set.
func (a *storeSpace) reserveCopies(f *file, p space.Priority) (space.Reservation, error) {
	row, dead := f.known()
	if row.Live == 0 {
		return space.Reservation{}, nil
	}
	const who = "copying objects out of a coded set"
	// The set stays if another store has no room, so a quarter of the reserve is left to vacuum and compaction.
	if p == space.Reclaim && a.Refresh() == nil && a.Room(p) >= row.Live+a.Reserved()/4 {
		return a.Reserve(p, row.Live, who)
	}
	// Leaving a shard that is mostly dead lowers use. One that was begun is finished, because it keeps all tombstones.
	if row.VacuumTo == 0 && dead < row.Live {
		if err := a.s.MayGrow(row.Live); err != nil {
			return space.Reservation{}, err
		}
	}
	return a.Reserve(space.Restore, row.Live, who)
}

// MayGrow returns an error of kind Exhausted if a conversion that takes so many more bytes would leave clients less than
// half a reserve to write to.
func (s *Store) MayGrow(bytes int64) error {
	need := bytes + s.space.Reserved()/2
	if s.space.Room(space.Client) >= need {
		return nil
	}
	r, err := s.space.Reserve(space.Client, need, "converting a bucket") // measures again, and records the shortage
	r.Release()
	return err
}

// unpackList moves what is live of one list, and drops the list with the same batch: each of its records is accounted for
// once.
func (s *Store) unpackList(ctx context.Context, f *file, key []byte) error {
	v, ok, done, err := get(s.db, key)
	if err != nil || !ok {
		return s.readError(s.indexError(err))
	}
	x, err := decodeSystemRow(v)
	if e := done(); err == nil {
		err = s.indexError(e)
	}
	if err != nil {
		return s.readError(err)
	}
	y, err := format.DecodeSystem(x.Payload)
	if err != nil {
		return err
	}
	run := &vacuumRun{s: s, f: f}
	bytes := int64(0)
	err = s.readPlaces(&y, x.LSN, func(w *window, t *taken) error {
		bytes += t.at.Size
		mv := move{rec: t.rec, meta: t.meta, from: t.at}
		if err := s.raiseAboveFloors(&mv); err != nil {
			return err
		}
		live, err := s.pointsAt(s.db, &mv)
		if err != nil {
			return s.readError(err)
		}
		run.moves = append(run.moves, mv)
		if !live {
			return nil
		}
		_, payload, err := w.record(t.at.Off, true)
		if err != nil {
			return ais.Errorf(ais.Corrupt, "the payload at offset %d is corrupt: %w", t.at.Off, err)
		}
		found := &found{rec: t.rec, payload: payload, at: span{t.at.Off, t.at.Off + t.at.Size}}
		if t.rec.Type == format.TypeExtent {
			return run.copyExtent(found)
		}
		run.hold(found)
		if run.held >= coldGroup {
			return run.writeHeld()
		}
		return nil
	})
	if err == nil {
		err = run.syncCopies()
	}
	if err != nil {
		return errors.Join(err, run.forget())
	}
	err = s.commitFunc(func(b *batch) error {
		for i := range run.moves {
			if err := b.applyMove(&run.moves[i], f); err != nil {
				return err
			}
		}
		f.row.VacuumTo += bytes
		b.touch(f)
		return b.dropSystem(key)
	})
	if err == nil {
		s.cold.review(s)
	}
	return err
}

// letGo ends it that the store refers to a data shard. The index that needs it no more is durable before anybody hears so.
func (s *Store) letGo(shards ...*file) error {
	// The notice voids the lists for good, so no index that a crash can leave may still point into the shards.
	if err := s.flushIndex(); err != nil {
		return err
	}
	for _, f := range shards {
		if row, _ := f.known(); row.Live != 0 || row.Count != 0 {
			return fmt.Errorf("%d bytes in %d records of shard %s are live but unlisted", row.Live, row.Count, f.id)
		}
		if err := s.writeSystem(&format.System{Kind: format.SystemVolumeGone, Volume: f.id}); err != nil {
			return err
		}
		safety.Mark(s.opt.Logger, safety.Event{Step: safety.ShardReleased})
		if err := s.setState(f, StateUnlinking); err != nil {
			return err
		}
	}
	if err := s.flushIndex(); err != nil {
		return err
	}
	for _, f := range shards {
		f.retire()
	}
	s.counters.unshadowed.Add(1)
	return s.removeLetGo()
}

// removeLetGo forgets the data shards that were let go and that nobody reads any more.
func (s *Store) removeLetGo() error {
	for _, f := range s.codedList() {
		if row, _ := f.known(); row.State != StateUnlinking {
			continue
		}
		select {
		case <-f.idle:
		default:
			continue
		}
		err := s.commitFunc(func(b *batch) error {
			b.key = volumeKey(b.key[:0], f.id)
			b.del()
			return nil
		})
		if err != nil {
			return err
		}
		s.filesMu.Lock()
		delete(s.coded, f.id)
		s.filesMu.Unlock()
		s.event(Event{Kind: EventVacuumed, Volume: f.id, Bytes: f.row.End})
	}
	return nil
}

// codedGarbage gives the data shards that the store can leave by itself: those in which nothing is live, and those of a
// bucket without erasure coding, if their records fit. Package recode compacts the others.
func (s *Store) codedGarbage() (due []Garbage) {
	for _, f := range s.codedList() {
		switch row, _ := f.known(); {
		case !f.vacuumable(&row) || s.deferred.hasShard(f.id):
		case row.Count == 0:
			due = append(due, Garbage{Volume: f.id, Dead: 100, Reason: "none of this mountpath's data in the shard is live"})
		case s.comesBack(f.id) && s.MayGrow(row.Live) == nil:
			due = append(due, Garbage{Volume: f.id, Dead: 100, Live: row.Live, Reason: "its bucket is no longer erasure-coded"})
		}
	}
	return due
}

// comesBack reports whether the bucket of a data shard is to be hot.
func (s *Store) comesBack(v ais.VolumeID) bool {
	if s.opt.Hot == nil {
		return false
	}
	s.systemMu.RLock()
	bucket, ok := s.system.packed[v]
	s.systemMu.RUnlock()
	set, _ := v.Shard()
	return ok && s.opt.Hot(bucket, set)
}

// forLists calls fn with each list of places whose key has a prefix.
func (s *Store) forLists(prefix []byte, fn func(*format.System, ais.LSN) error) error {
	it, err := s.db.NewIter(prefix, successor(slices.Clone(prefix)))
	if err != nil {
		return s.indexError(err)
	}
	for valid := it.First(); valid && err == nil; valid = it.Next() {
		var x systemRow
		var y format.System
		if x, err = decodeSystemRow(it.Value()); err == nil {
			if y, err = format.DecodeSystem(x.Payload); err == nil {
				err = fn(&y, x.LSN)
			}
		}
	}
	if e := it.Close(); err == nil {
		err = s.indexError(e)
	}
	return err
}
