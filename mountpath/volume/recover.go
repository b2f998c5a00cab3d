package volume

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/cockroachdb/pebble/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/evidence"
	"github.com/ais/ais/mountpath/volume/internal/facts"
)

// recover makes the index say what the volumes say. With the index there, only the tails that it does
// not cover are replayed; without it everything is.
func (s *Store) recover(ctx context.Context) error {
	if err := s.space.tend(); err != nil {
		return err
	}
	if err := s.loadFiles(); err != nil {
		return err
	}
	if err := s.recognizeCopy(); err != nil {
		return err
	}
	if err := s.placeIndex(ctx); err != nil {
		return err
	}
	if !s.opt.Rebuild && !s.copied.live {
		err := s.recoverIndexed(ctx)
		if err == nil { // the volumes are about to change
			return s.place.blame(removeDir(s.place.fs, s.place.rebuilt()))
		}
		if !IsIndexError(err) {
			return err
		}
		s.event(Event{Kind: EventIndexBroken, Err: err})
		s.abandonIndex()
	}
	if s.copied.live {
		if err := s.prepareLiveCopy(); err != nil {
			return err
		}
	}
	return s.rebuild(ctx)
}

// abandonIndex forgets an index that cannot be used.
func (s *Store) abandonIndex() {
	if s.db != nil {
		// Its state does not matter any more.
		_ = s.db.Close()
	}
	s.db = nil
	s.failure.mu.Lock()
	s.failure.err, s.failure.ch = nil, make(chan struct{})
	s.failure.mu.Unlock()
	s.failed.Store(false)
	s.slots = newSlotTable()
	s.facts = facts.New(s.opt.MapVersion, s.opt.Slot)
	s.drops = newDrops()
	clear(s.versioned)
	clear(s.buried)
	s.shards = newShardTable()
	s.deferred = deferredLists{}
	s.taking.Store(0)
	s.cold.removals = nil
	s.tags.reset()
	s.uncoded = newUncodedTable()
	s.confirmed.Store(false)
}

// recoverIndexed opens the index and replays the tails.
func (s *Store) recoverIndexed(ctx context.Context) error {
	if len(s.files) > 0 {
		if names, err := s.place.fs.List(s.indexDir()); errors.Is(err, fs.ErrNotExist) || err == nil && len(names) == 0 {
			return s.indexError(fmt.Errorf("the mountpath has volumes but no index"))
		}
	}
	if err := makeDir(s.place.fs, s.indexDir()); err != nil {
		return s.place.blame(err)
	}
	db, fuse, err := s.openIndex(s.indexDir())
	s.db, s.fuse = db, fuse
	if err != nil {
		s.db = nil
		return s.indexError(err)
	}
	outdated, err := s.checkIndexVersion(len(s.files) > 0)
	if err != nil {
		return err
	}
	if err := s.loadOlderFiles(); err != nil {
		return err
	}
	if err := s.loadIndex(ctx); err != nil {
		return err
	}
	if outdated {
		if err := s.migrateIndex(ctx); err != nil {
			return err
		}
	}
	if err := s.loadUncoded(); err != nil {
		return s.indexError(err)
	}
	if err := s.dropJournal(); err != nil {
		return err
	}
	if err := s.replay(ctx, nil); err != nil {
		return err
	}
	if err := s.checkMissing(); err != nil {
		return err
	}
	if err := s.noteMissing(); err != nil {
		return err
	}
	if err := s.loadConfirmation(); err != nil {
		return err
	}
	return s.endRecovery()
}

// checkMissing tells a lost volume from an index that is older than it should be: volumes are removed
// on purpose only after the index is flushed, and after a notice in another volume. If there is such a
// notice of a volume that the index still needs, the index has gone back, and is made anew. A lost
// volume is no reason for that: the index alone knows what was in it.
func (s *Store) checkMissing() error {
	for _, f := range s.fileList() {
		if !f.missing.Load() {
			continue
		}
		gone, err := s.isKey(s.db, noticeKey(f.id))
		if err != nil {
			return err
		}
		if evidence.Weigh(evidence.Volume{ID: f.id, Row: f.row.evidence(), Gone: gone}).Fate == evidence.IndexOutdated {
			return s.indexError(fmt.Errorf("it refers to volume %s, which was deliberately removed", f.id))
		}
	}
	return nil
}

func metaKey() []byte { return []byte{spaceMeta} }

// checkIndexVersion refuses an index of another version, and one that was never finished. An outdated one
// needs migrateIndex.
func (s *Store) checkIndexVersion(hasVolumes bool) (outdated bool, err error) {
	v, ok, done, err := get(s.db, metaKey())
	if err != nil {
		return false, s.indexError(err)
	}
	if !ok {
		if hasVolumes {
			return false, s.indexError(fmt.Errorf("building it was interrupted"))
		}
		if err := s.db.Set(metaKey(), binary.LittleEndian.AppendUint32(nil, indexVersion), pebble.NoSync); err != nil {
			return false, s.indexError(err)
		}
		return false, s.flushIndex()
	}
	got := uint32(0)
	if len(v) == 4 {
		got = binary.LittleEndian.Uint32(v)
	}
	if err := done(); err != nil {
		return false, s.indexError(err)
	}
	if got != indexVersion && got != migratedVersion {
		return false, s.indexError(fmt.Errorf("it has version %d, this build has %d", got, indexVersion))
	}
	return got == migratedVersion, nil
}

// loadIndex reads into memory what the store keeps there.
func (s *Store) loadIndex(ctx context.Context) error {
	counted := true
	err := s.forVolumes(func(id ais.VolumeID, row volRow) error {
		counted = counted && row.Counted
		return s.loadVolume(id, row)
	})
	if err != nil {
		return err
	}
	return s.loadTables(ctx, counted)
}

// loadTables follows the rows of the volumes. It reads system records, shards, digests, and which buckets have versions.
func (s *Store) loadTables(ctx context.Context, counted bool) (err error) {
	if err := errors.Join(s.loadSystem(), s.loadDrops(), s.keepRefilled(), s.loadDeferred()); err != nil {
		return err
	}
	if err := s.keepUnrecorded(); err != nil {
		return err
	}
	if counted {
		err = s.loadShards()
	} else {
		err = s.countIndex(ctx)
	}
	if err != nil {
		return err
	}
	err = s.forRange([]byte{spaceDigest}, []byte{spaceDigest + 1}, func(k, v []byte) error {
		d, err := decodeDigest(v)
		if err != nil || len(k) != 4 {
			return errors.Join(err, fmt.Errorf("digest row %x", k))
		}
		s.slots.counts.Or(1 << k[3])
		key := slotKey{ais.Slot(binary.BigEndian.Uint16(k[1:])), k[3]}
		s.slots.digests[key] = &slotState{Digest: d, newest: d.Stable}
		s.slots.noteCount(key, d.Count)
		s.slots.total.Add(d.Count)
		return nil
	})
	if err != nil {
		return err
	}
	return errors.Join(s.forBuckets(spaceVersion, s.setVersioned), s.forBuckets(spaceTomb, s.setBuried), s.tags.load(s),
		s.forBuckets(spaceClosed, func(ais.BucketID) { s.slots.closedBefore = true }))
}

// forVolumes calls fn for the rows of the store's own volumes.
func (s *Store) forVolumes(fn func(ais.VolumeID, volRow) error) error {
	return s.forRange([]byte{spaceVolume}, volumeKey(nil, firstShard), func(k, v []byte) error {
		row, err := decodeVolRow(v)
		if err != nil || len(k) != 9 {
			return errors.Join(err, fmt.Errorf("volume row %x", k))
		}
		return fn(ais.VolumeID(binary.BigEndian.Uint64(k[1:])), row)
	})
}

// loadVolume joins a volume's row with its file.
func (s *Store) loadVolume(id ais.VolumeID, row volRow) error {
	f := s.files[id]
	if f == nil {
		if evidence.Weigh(evidence.Volume{ID: id, Row: row.evidence()}).Fate == evidence.Absent {
			return nil // endRecovery drops the row
		}
		if s.indexIsLater(id) {
			s.copied.live = true
			return fmt.Errorf("it was copied after the volumes, and refers to volume %s", id)
		}
		// The index was flushed before any file was removed on purpose, so this one is lost. The index is
		// all that still knows what lay in it: a rebuild would answer "not found" for that.
		f = newFile(s.handles, path.Join(s.volumesDir(), volumeFileName(id)), id, 0, row.Class)
		f.row = row
		f.row.State = StateMissing
		f.missing.Store(true)
		f.data.IndexEndsAt(row.IndexedTo)
		f.cover(&row)
		s.addFile(f)
		s.event(Event{Kind: EventMissing, Volume: id, Bytes: row.Live, Err: errors.New("it is in the index but missing from the disk")})
		return nil
	}
	f.ahead = row.State == StateOpen
	f.cover(&row)
	if row.State == StateOpen { // releases up to 0.4.0 do not set it
		row.Untorn = row.IndexedTo
	}
	if row.State == StateOpen || row.State == StateMissing {
		row.State = StateClosed
	}
	if f.unreadable.Load() {
		row.quarantine()
	}
	if f.inferred && row.Class != 0 {
		f.class = row.Class
	}
	row.Class = f.class
	f.row = row
	f.data.IndexEndsAt(row.IndexedTo)
	// The row's end may count what was given up before it was synced, and is gone.
	f.row.End = coveredTo(&row)
	verdict := evidence.Weigh(evidence.Volume{ID: id, File: &evidence.File{Size: f.size}, Row: row.evidence()})
	if verdict.CutFrom > 0 {
		f.row.quarantine()
		f.cut.Store(true)
		s.event(cutShort(id, f.size, verdict.CutFrom))
	}
	return nil
}

// quarantine notes the damage that recovery has found. An emptied volume has nothing to repair, and must keep its turn
// among those that are removed: the tombstones of its records may be in the next ones.
func (v *volRow) quarantine() {
	if v.State != StateUnlinking {
		v.State = StateQuarantined
	}
}

// cover takes over what the row of a volume that was closed says of it.
func (f *file) cover(row *volRow) {
	// Nothing is appended to a volume with known damage. For one without a header, evidence.Weigh compares with the file's size.
	if row.State != StateOpen || len(row.Bad) > 0 || f.unreadable.Load() {
		f.toldTo = row.IndexedTo
	}
	f.data.RestoreDamage(row.Bad)
}

// coveredTo is the end of the last record that the index covers.
func coveredTo(r *volRow) int64 {
	end := r.IndexedTo
	if n := len(r.Above); n > 0 {
		end = max(end, r.Above[n-1].To)
	}
	return end
}

// forRange calls fn for every key of a range of the index.
func (s *Store) forRange(lower, upper []byte, fn func(k, v []byte) error) error {
	it, err := s.db.NewIter(lower, upper)
	if err != nil {
		return s.indexError(err)
	}
	for valid := it.First(); valid && err == nil; valid = it.Next() {
		s.opt.Progress.step()
		err = fn(it.Key(), it.Value())
	}
	if err == nil {
		err = it.Error()
	}
	return s.indexError(errors.Join(err, it.Close()))
}

// forBuckets calls fn for every bucket that has rows in a key space.
func (ix *index) forBuckets(space byte, fn func(ais.BucketID)) error {
	it, err := ix.db.NewIter([]byte{space}, []byte{space + 1})
	if err != nil {
		return ix.indexError(err)
	}
	for valid := it.First(); valid; {
		bucket := binary.BigEndian.Uint64(it.Key()[1:])
		fn(ais.BucketID(bucket))
		if bucket == 1<<64-1 {
			break
		}
		valid = it.SeekGE(appendBucket(nil, space, ais.BucketID(bucket+1)))
	}
	return ix.indexError(errors.Join(it.Error(), it.Close()))
}

// tail is what has to be replayed of one volume.
type tail struct {
	f        *file
	from, to int64
	payloads bool
	gaps     []gap // as the survey has found and reported them
	bounds   gapBounds
	short    bool // the file ends before its limit

	lastEpoch bool // no later process has written to the small lane
}

// tails finds what the index does not cover.
func (s *Store) tails() ([]tail, error) {
	var l []tail
	last := s.lastSmallEpoch()
	for _, f := range s.fileList() {
		if f.missing.Load() || f.unreadable.Load() {
			continue
		}
		t := tail{f: f, from: f.row.IndexedTo, to: f.size, payloads: f.row.State != StateSealed, lastEpoch: f.id.Epoch() >= last}
		if f.row.Limit > 0 {
			t.to = min(t.to, f.row.Limit)
		}
		if t.from < t.to {
			l = append(l, t)
		} else if f.ahead {
			if err := s.makeDurable(f); err != nil {
				return nil, err
			}
		}
	}
	return l, nil
}

// makeDurable syncs a volume of a past life: a kill leaves in the page cache what a power loss would
// still take, and the index must not cover that. The space that was reserved behind its end is given
// back: a truncation to the size that the file has does that.
func (s *Store) makeDurable(f *file) error {
	w, err := s.opt.FS.OpenFile(f.path, disk.ReadWrite)
	if err != nil {
		return fmt.Errorf("volume %s: open: %w", f.id, err)
	}
	err = w.Truncate(f.size)
	if err == nil || disk.IsUnreadable(err) { // a bad last sector only keeps the reserved space
		err = w.Sync()
	}
	if e := w.Close(); err == nil {
		err = e
	}
	if err != nil {
		return fmt.Errorf("volume %s: sync of its tail: %w", f.id, err)
	}
	return nil
}

// replayBatch is how many records are applied in one index batch, those in location lists included.
const replayBatch = 4096

// replay applies what the volumes have and the index lacks: system records first, for they say what is
// dead; then extents; then the entries that name extents; what is left unnamed at the end is dead.
// Only a rebuild has a journal.
func (s *Store) replay(ctx context.Context, j *journal) error {
	tails, err := s.tails()
	if err != nil {
		return err
	}
	b := s.newBatch(true)
	defer b.close()
	b.replay = true
	r := newReplayer(s, b, tails, j)
	if err := r.surveyAll(ctx); err != nil {
		return err
	}
	r.postponeEmptied()
	late := r.takeLateNotices()
	if err := r.lookForSets(ctx); err != nil {
		return err
	}
	if err := r.applyLimits(); err != nil {
		return err
	}
	if j != nil {
		if err := j.restoreMemory(ctx); err != nil {
			return err
		}
	}
	if err := r.applySystems(ctx, stageSystems, r.systems); err != nil {
		return err
	}
	if err := r.applyLists(ctx); err != nil {
		return err
	}
	if err := r.applySystems(ctx, stageLateNotices, late); err != nil {
		return err
	}
	if err := r.run(ctx, stageExtents, func(t format.Type) bool { return t == format.TypeExtent }); err != nil {
		return err
	}
	if err := r.run(ctx, stageEntries, func(t format.Type) bool { return t != format.TypeExtent && t != format.TypeSystem }); err != nil {
		return err
	}
	for i := range tails {
		tails[i].f.wholeTo(tails[i].to)
		b.touch(tails[i].f)
	}
	return r.commit()
}

// surveyAll surveys the tails, or takes their surveys from the journal.
func (r *replayer) surveyAll(ctx context.Context) error {
	for i := range r.tails {
		t := &r.tails[i]
		var err error
		if r.begin(stageSurvey, i) {
			err = r.surveyAndSave(ctx, t)
		} else {
			err = r.restoreSurvey(ctx, t)
		}
		if err != nil {
			return err
		}
		r.doneBytes += t.to - t.from
	}
	return nil
}

// survey walks a tail once and makes it durable. It judges the gaps, keeps the system records, and notes every
// record as outstanding, so that each batch of the replay says exactly what it covers.
func (r *replayer) survey(ctx context.Context, t *tail) error {
	s := r.s
	f := t.f
	covered := f.row.Above
	f.row.Above = nil
	gaps, err := f.scan(t.from, t.to, t.payloads, func(x *found) error {
		t.bounds.pass(x)
		if err := r.advance(ctx, t, x); err != nil {
			return err
		}
		done := false
		for _, c := range covered {
			done = done || c.From <= x.at.From && x.at.To <= c.To
		}
		if !s.rebuilding {
			f.data.Found(x.at, done)
		}
		f.row.End = max(f.row.End, x.at.To)
		t.to = max(t.to, x.at.To) // a power loss can leave the last extent without its padding
		if !done && x.rec.Type == format.TypeSystem {
			return r.keep(f, x)
		}
		return nil
	})
	if err != nil {
		return err
	}
	f.setSize(max(f.size, t.to))
	if err := s.makeDurable(f); err != nil {
		return err
	}
	t.gaps = gaps
	s.judgeSurvey(t)
	return nil
}

// judgeSurvey notes and reports the gaps of a tail.
func (s *Store) judgeSurvey(t *tail) {
	f := t.f
	if t.from == headerEnd || t.from == f.row.Untorn { // otherwise an earlier recovery has surveyed the tail
		f.row.Untorn = untornTo(t.gaps, t.to)
	}
	s.judgeGaps(t, t.gaps)
}

// judgeGaps reports what a scan found between records.
func (s *Store) judgeGaps(t *tail, gaps []gap) {
	f := t.f
	for _, g := range gaps {
		e := Event{Kind: EventTornTail, Volume: f.id, Offset: g.From, Bytes: g.To - g.From}
		if g.Damage {
			e.Kind = EventDamage
			e.Err = errors.New("previously synced data is no longer a valid record")
			f.row.quarantine()
			s.hurt(f, span{g.From, g.To}) // its records cast no shadows, even if vacuum can read them
			if !t.short || g.To < f.size {
				s.noteDoubt(f, g, t.bounds.of(g))
			}
		}
		s.event(e)
	}
}

// endRecovery drops what no entry names, finishes removals that were under way, and flushes.
func (s *Store) endRecovery() error {
	if err := s.keepUnrecorded(); err != nil {
		return err
	}
	b := s.newBatch(true)
	defer b.close()
	err := s.forRange([]byte{spaceStaged}, []byte{spaceStaged + 1}, func(k, _ []byte) error {
		var w ais.WriteID
		copy(w[:], k[1:])
		b.key = append(b.key[:0], k...)
		b.del()
		b.key = writeKey(b.key[:0], spaceTrash, w)
		b.val = append(b.val[:0], w[:]...)
		b.set()
		return nil
	})
	if err != nil {
		return err
	}
	err = s.forVolumes(func(id ais.VolumeID, row volRow) error {
		if row.State == StateUnlinking && s.files[id] == nil {
			return b.forgetVolume(id, false)
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, f := range s.fileList() {
		if f.row.LastUnix == 0 { // a replay cannot tell the time, and a volume without one would never be due for inspection
			f.row.LastUnix = s.opt.Now()
		}
		s.dates.note(max(f.row.LastUnix, f.row.Checked))
		if f.inferred {
			s.noteLostHeader(f)
		}
		if f.cut.Load() && !f.unreadable.Load() { // it was replayed; inspection reads what is covered, and must find the lost end
			f.wholeTo(f.row.End)
		}
		s.publishRow(f)
		if f.late == nil || !f.row.Counted { // otherwise the index has this very row
			b.touch(f)
		}
	}
	if err := b.forgetReleased(); err != nil {
		return err
	}
	if err := b.commit(); err != nil {
		return s.indexError(err)
	}
	if err := s.findEmpties(); err != nil {
		return err
	}
	return s.flushIndex()
}
