package volume

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/stripe"
	"github.com/ais/ais/mountpath/volume/format"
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

// codedFile returns a file that reads a data shard. It has no state, and pins nothing: see acquire.
func (s *Store) codedFile(id ais.VolumeID) *file {
	return newShardFile(s.handles, s.opt.Shards, id)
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
	b.shard(x.at.Volume).Listed += x.at.Size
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
		b.unliveCoded(old.Place)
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
	b.unliveCoded(old.Place)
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
	return (!old.Volume.Coded() || !sameSet(old.Volume, set)) && !s.inAbsentSet(now)
}

// placesKey is where the index has lists of places of a data shard, by LSN.
func placesKey(b []byte, v ais.VolumeID) []byte {
	return binary.BigEndian.AppendUint64(append(b, spaceSystem, byte(format.SystemPlaces)), uint64(v))
}

// readPlaces reads listed records off their shard, heads only, and calls fn for each. Key and metadata are fn's to keep.
// It costs seeks on other nodes, so it is for the lists that lack heads: see recordsOf.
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
func (s *Store) unpack(ctx context.Context, id ais.VolumeID) error {
	if err := s.emptyShard(ctx, id); err != nil {
		return err
	}
	return s.letGo(s.joinEmpties(ctx, id))
}

// Bounds of the shards that share the flushes of one release. Whoever has asked for the first sees no progress meanwhile.
const (
	releasedAtOnce = 256
	releaseTurn    = 5 * time.Second
)

// joinEmpties returns an emptied shard, and others without live records that it has emptied too. Vacuum comes back to
// one that fails or is interrupted.
func (s *Store) joinEmpties(ctx context.Context, first ais.VolumeID) []ais.VolumeID {
	ctx, cancel := context.WithTimeout(ctx, releaseTurn)
	defer cancel()
	emptied := []ais.VolumeID{first}
	for _, other := range s.shards.dueEmpties() {
		if len(emptied) == releasedAtOnce || ctx.Err() != nil {
			break
		}
		if other != first && s.emptyShard(ctx, other) == nil {
			emptied = append(emptied, other)
		}
	}
	return emptied
}

// beginRelease reserves the space for the live records of a shard. From then on nothing more of it is listed.
func (s *Store) beginRelease(id ais.VolumeID, p space.Priority) (space.Reservation, error) {
	set, _ := id.Shard()
	unlock := s.placing.lock(set)
	defer unlock()
	row, err := s.shardAt(s.db, id)
	if err != nil {
		return space.Reservation{}, s.readError(err)
	}
	if !row.Exists {
		return space.Reservation{}, ais.Errorf(ais.NotFound, "shard %s is released already", id)
	}
	room, err := s.space.reserveCopies(row, p)
	if err == nil {
		s.shards.advance(id, releaseBegun)
	}
	return room, err
}

func (s *Store) emptyShard(ctx context.Context, id ais.VolumeID) error {
	if s.deferred.hasShard(id) {
		return ais.Errorf(ais.Unavailable, "shard %s has not been readable since recovery", id)
	}
	room, err := s.beginRelease(id, space.PriorityOf(ctx))
	if err != nil {
		return err
	}
	defer room.Release()
	err = s.commitFunc(func(b *batch) error { // and no tombstone leaves
		row := b.shard(id)
		row.VacuumTo = max(row.VacuumTo, 1)
		return nil
	})
	if err != nil {
		return err
	}
	var lists [][]byte
	err = s.forPrefix(s.db, placesKey(nil, id), func(k, _ []byte) error {
		lists = append(lists, slices.Clone(k))
		return nil
	})
	if err != nil {
		return s.readError(err)
	}
	// The heads of dead records serve only to take their shadows off the tombstones, and extents cast none. If they are
	// unreadable, those tombstones stay: that costs less than keeping the set, or the remains of a freed one.
	skipDead := s.shards.isLost(id) || stripe.Is(id)
	for _, key := range lists {
		if err := ctx.Err(); err != nil {
			return ais.Errorf(ais.Canceled, "copy objects out of shard %s: %w", id, err)
		}
		row, err := s.shardAt(s.db, id)
		if err != nil {
			return s.readError(err)
		}
		if row.Count > 0 || !skipDead {
			err = s.unpackList(ctx, s.codedFile(id), key, room.Written)
			skipDead = skipDead || ais.IsKind(err, ais.Unavailable)
		}
		if row.Count == 0 && skipDead {
			err = s.commitFunc(func(b *batch) error { return b.dropSystem(key) })
		}
		if err != nil {
			return fmt.Errorf("shard %s: %w", id, err)
		}
	}
	return nil
}

// reserveCopies reserves the space for the live records of a shard. The priority is Reclaim if the copies of all
// stores take less than the set.
func (a *storeSpace) reserveCopies(row shardRow, p space.Priority) (space.Reservation, error) {
	dead := row.dead()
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
func (s *Store) unpackList(ctx context.Context, f *file, key []byte, written func(bytes int64)) error {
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
	listed, err := s.recordsOf(&y, &x)
	if err != nil {
		return err
	}
	run := &vacuumRun{s: s, f: f}
	copied, err := run.takeListed(listed)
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
			b.shard(f.id).VacuumTo += run.moves[i].from.Size
		}
		return b.dropSystem(key)
	})
	if err == nil {
		written(copied)
		s.cold.review(s)
	}
	return err
}

// forLists calls fn with each list of places whose key has a prefix.
func (ix *index) forLists(prefix []byte, fn func(*format.System, ais.LSN) error) error {
	return ix.forListRows(prefix, func(y *format.System, row *systemRow) error { return fn(y, row.LSN) })
}

// forListRows is forLists with the index row of each list.
func (ix *index) forListRows(prefix []byte, fn func(*format.System, *systemRow) error) error {
	it, err := ix.db.NewIter(prefix, successor(slices.Clone(prefix)))
	if err != nil {
		return ix.indexError(err)
	}
	for valid := it.First(); valid && err == nil; valid = it.Next() {
		var x systemRow
		var y format.System
		if x, err = decodeSystemRow(it.Value()); err == nil {
			if y, err = format.DecodeSystem(x.Payload); err == nil {
				err = fn(&y, &x)
			}
		}
	}
	if e := it.Close(); err == nil {
		err = ix.indexError(e)
	}
	return err
}

// unliveCoded is unlive for a record that is in a coded set from now on.
func (b *batch) unliveCoded(old place) {
	b.unlive(old, false)
	if old.Volume.Coded() || b.replay {
		return
	}
	b.s.counters.coded.Add(old.Size)
	if f := b.s.file(old.Volume); f != nil {
		f.coding.Begin(codingPause)
	}
}
