package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// Inspected is what reading a whole volume has found.
type Inspected struct {
	Volume  ais.VolumeID
	Bytes   int64        // that were read
	Records int64        // that the index points at, and that verify
	Lost    int64        // that the index points at, and that cannot be read
	Hurt    bool         // there is damage: the volume is to be emptied
	Slots   *ais.SlotSet // of which something may be lost: LostItems tells
}

// Inspection is how a volume stands between two inspections.
type Inspection struct {
	Volume  ais.VolumeID
	Checked int64 // when it was inspected last, Unix milliseconds; 0: never
	Since   int64 // since when nobody has looked at it: the last inspection, or the last record that came
	Bytes   int64 // that there are to read
	Records int64 // that the index points at
	Hurt    bool  // damage is known in it
	Open    bool  // it is being written to
	// Pending: no inspection has ended since the damage was found. Lacking: and the volume is missing or in quarantine,
	// with records that are in use.
	Pending, Lacking bool
	// Unchecked: its header and size have not been read since the store was opened.
	Unchecked bool
}

// Inspections gives all volumes, that first which was not inspected for longest.
func (s *Store) Inspections() []Inspection {
	var all []Inspection
	for _, f := range s.fileList() {
		v, ok := f.inspection()
		if ok {
			all = append(all, v)
		}
	}
	slices.SortStableFunc(all, func(a, b Inspection) int { return cmp.Compare(a.Since, b.Since) })
	return all
}

// inspection reports false for a volume that is being removed.
func (f *file) inspection() (Inspection, bool) {
	unchecked := f.unchecked() // first, so that a check that ends meanwhile shows its damage
	row, _ := f.known()
	if f.data.Withdrawn() || row.State == StateUnlinking {
		return Inspection{}, false
	}
	out := row.State == StateQuarantined || row.State == StateMissing || f.unreadable.Load() || f.cut.Load()
	hurt, mended := out || f.data.Damaged(), f.mended.Load()
	return Inspection{Volume: f.id, Checked: row.Checked, Since: max(row.Checked, row.LastUnix), Bytes: row.End, Records: row.Count, Open: row.State == StateOpen,
		Hurt: hurt, Pending: hurt && !mended, Lacking: out && !mended && row.Count > 0, Unchecked: unchecked}, true
}

// SetChecked notes that a volume was inspected, and all that could be done about it was.
func (s *Store) SetChecked(id ais.VolumeID) error {
	return s.commitFunc(func(b *batch) error {
		if f := s.file(id); f != nil && f.row.State != StateUnlinking {
			f.row.Checked = s.date()
			f.mended.Store(f.row.State == StateQuarantined || f.row.State == StateMissing || f.data.Damaged())
			b.touch(f)
		}
		return nil
	})
}

// Inspect reads all that the index covers of a volume from the disk itself, verifies it, and holds the index to it: as many
// records are there as it points at, each where it says, and no object that it has forgotten. Where damage is found the volume
// is put into quarantine. An index that is wrong stops the store, to be made anew (IsIndexError). pace is told what was read
// and may wait. The store serves meanwhile.
func (s *Store) Inspect(ctx context.Context, id ais.VolumeID, pace func(context.Context, int64) error) (Inspected, error) {
	found := Inspected{Volume: id, Slots: &ais.SlotSet{}}
	if err := s.enter(); err != nil {
		return found, err
	}
	defer s.leave()
	f := s.file(id)
	if f == nil {
		return found, nil
	}
	if err := f.check(disktime.Upkeep); err != nil && !errors.Is(err, fs.ErrNotExist) { // read deals with a missing file
		return found, err
	}
	if err := s.quarantineChecked(); err != nil {
		return found, err
	}
	v := &inspector{s: s, f: f, pace: pace, found: &found, slots: &ais.SlotSet{}}
	err := s.commitFunc(func(b *batch) error { // between two batches: what the row says is what the index has
		v.row, v.snap = *s.publishRow(f), s.db.NewSnapshot()
		v.row.Above = slices.Clone(v.row.Above)
		return nil
	})
	if err != nil || v.row.State == StateUnlinking {
		if v.snap != nil {
			err = errors.Join(err, v.snap.Close())
		}
		return found, err
	}
	err = v.read(ctx)
	if e := v.snap.Close(); err == nil {
		err = s.indexError(e)
	}
	if errors.Is(err, errMoved) { // vacuum is emptying it
		return found, nil
	}
	if err == nil {
		err = v.judge()
	}
	if err == nil && v.row.Untorn == 0 && v.row.State == StateClosed {
		err = s.learnUntorn(f, v.untorn)
	}
	if err == nil && found.Hurt {
		err = s.flushIndex() // after a crash, damage that the index has not recorded counts as a loss of unknown records
	}
	return found, err
}

// inspector is one inspection of one volume.
type inspector struct {
	s     *Store
	f     *file
	row   volRow    // as of snap
	snap  kv.Reader // a moment's index: what is deleted or moved meanwhile is held to it all the same
	pace  func(context.Context, int64) error
	found *Inspected

	paced     int64 // up to which offset pace was told
	untorn    int64 // see volRow.Untorn
	live      int64 // bytes of records that the index points at
	bad       []span
	slots     *ais.SlotSet // of records that verify and cannot be used
	forgotten []move       // records of entries that the index lacks
}

// forgottenMax bounds inspector.forgotten: one is enough to know that the index is wrong.
const forgottenMax = 16

// read goes through the volume.
func (v *inspector) read(ctx context.Context) error {
	f := v.f
	if f.missing.Load() {
		return nil
	}
	if f.unreadable.Load() {
		return v.retryHeader()
	}
	to := coveredTo(&v.row)
	if v.row.Limit > 0 {
		to = min(to, v.row.Limit)
	}
	if !f.acquireAt(to - 1) {
		return errMoved
	}
	defer f.release()
	w := &window{f: f, to: to, size: windowSize}
	h, err := v.s.opt.FS.OpenFile(f.path, disk.ReadOnly|disk.Direct)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if err := v.vanished(); err != nil {
			return err
		}
		if f.missing.Load() {
			return nil
		}
	case err != nil:
		return fmt.Errorf("volume %s: open: %w", f.id, err)
	default:
		defer h.Close()
		if err := f.check(disktime.Upkeep); err != nil { // the file may have been away a moment ago
			return err
		}
		size, err := h.Size()
		if err != nil {
			return fmt.Errorf("volume %s: %w", f.id, err)
		}
		if size < to {
			v.bad = append(v.bad, span{size, to})
			w.to = size
		}
		w.read = func(p []byte, off int64) error { return f.data.ReadPast(h, p, off) }
		sound, err := f.soundHeader(h)
		if err != nil {
			return err
		}
		if size >= headerEnd && !sound {
			v.bad = append(v.bad, span{0, headerEnd}) // the records are readable only until the next start
		}
	}
	v.paced = headerEnd
	gaps, err := w.scan(headerEnd, true, func(x *found) error {
		if at := x.at.To; at-v.paced >= windowSize || at == w.to {
			if err := v.pace(ctx, at-v.paced); err != nil {
				return err
			}
			v.paced = at
		}
		if err := ctx.Err(); err != nil {
			return ais.Errorf(ais.Canceled, "inspection of volume %s: %w", f.id, context.Cause(ctx))
		}
		return v.record(x, w)
	})
	if err != nil {
		return err
	}
	v.found.Bytes = w.to - headerEnd
	v.untorn = untornTo(gaps, w.to)
	v.bad = append(v.bad, w.bad...) // a record verifies in spite of a bad sector if that held zeros
	for _, g := range gaps {
		// Of other gaps nobody was told that anything lies there, unless the index points into them.
		if g.Damage || v.found.Records < v.row.Count {
			v.bad = append(v.bad, span{g.From, g.To})
		}
	}
	return nil
}

// retryHeader has the index made anew if a header can be read again. The index may lack the volume's records, and the
// volume would then be removed as an empty one.
func (v *inspector) retryHeader() error {
	h, err := v.s.opt.FS.OpenFile(v.f.path, disk.ReadOnly|disk.Direct)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("volume %s: open: %w", v.f.id, err)
	}
	defer h.Close()
	sound, err := v.f.soundHeader(h)
	if err != nil || !sound {
		return err
	}
	return v.s.brokenIndex(fmt.Errorf("it may lack records of volume %s, whose header can be read again", v.f.id))
}

// soundHeader reports whether a volume's header can be read from the disk.
func (f *file) soundHeader(h disk.File) (bool, error) {
	b := make([]byte, format.HeaderSize)
	err := f.data.ReadPast(h, b, 0)
	if files.IsOutage(err) {
		return false, err
	}
	if err == nil {
		_, err = format.DecodeVolumeHeader(b)
	}
	return err == nil, nil
}

// vanished deals with a volume whose file has no name any more. As long as it is open here it is read, and then emptied.
func (v *inspector) vanished() error {
	f, s := v.f, v.s
	err := fmt.Errorf("its file is missing")
	s.event(Event{Kind: EventMissing, Volume: f.id, Bytes: v.row.Live, Err: err})
	f.data.Poison(err) // whatever is written to it would be lost with the next start
	if f.data.KeepOpen() {
		v.found.Hurt = true
		return nil
	}
	f.missing.Store(true)
	return s.setState(f, StateMissing)
}

// record holds the index to one record.
func (v *inspector) record(x *found, w *window) error {
	s, rec := v.s, &x.rec
	meta, err := format.DecodeMeta(rec.Meta)
	if err != nil {
		return err
	}
	m := move{rec: *rec, meta: meta, system: x.payload,
		from: place{Volume: v.f.id, Off: x.at.From, Size: x.at.To - x.at.From, HeadLen: rec.HeadLen()}}
	live, err := s.pointsAt(v.snap, &m)
	if err != nil {
		return s.readError(err)
	}
	if live {
		v.found.Records++
		v.live += m.from.Size
		outlived, err := s.outlivedBy(v.snap, &m)
		if err != nil {
			return err
		}
		if outlived != 0 {
			v.found.Hurt = true
		}
		if err := v.completeWriteList(&m, x.payload); err != nil {
			return err
		}
		missing, err := s.missingExtents(v.snap, rec, x.payload)
		if missing > 0 || v.f.isBad(m.from) || overlapsAny(x.at, v.bad) || overlapsAny(x.at, w.bad) { // reads refuse it, although it verifies
			v.slots.Add(rec.Slot)
		}
		return err
	}
	if x.at.From < v.row.VacuumTo || !v.row.covers(x.at) {
		return nil
	}
	forgotten, err := s.hasForgotten(v.snap, &m)
	if err != nil {
		return s.readError(err)
	}
	if forgotten && len(v.forgotten) < forgottenMax {
		m.rec.Key, m.rec.Meta, m.system = slices.Clone(rec.Key), slices.Clone(rec.Meta), nil
		v.forgotten = append(v.forgotten, m)
	}
	return nil
}

// hasForgotten reports whether the index lacks an entry or has an older one, although it covers the record.
func (s *Store) hasForgotten(r kv.Reader, m *move) (bool, error) {
	rec := &m.rec
	deletes := rec.Type == format.TypeTombstone && !m.isUploadTomb()
	if rec.Type != format.TypePut && rec.Type != format.TypeCommit && !deletes {
		return false, nil
	}
	x, at, _, _, err := s.find(r, nil, rec.Bucket, string(rec.Key), rec.VersionID(&m.meta))
	switch {
	case err != nil || s.dead(rec):
		return false, err
	case at == nowhere:
		return !deletes, nil
	}
	return x.Modified.Less(rec.Modified), nil
}

// covers reports whether the index has taken note of a record, alive or dead.
func (v *volRow) covers(at span) bool {
	return at.To <= v.IndexedTo || slices.ContainsFunc(v.Above, func(a span) bool { return a.From <= at.From && at.To <= a.To })
}

// judge says what follows from what was read.
func (v *inspector) judge() error {
	s, f, found := v.s, v.f, v.found
	if err := v.recall(); err != nil {
		return err
	}
	found.Lost = max(0, v.row.Count-found.Records)
	whole := f.missing.Load() || f.unreadable.Load()
	if found.Lost > 0 && len(v.bad) == 0 && !whole {
		return s.brokenIndex(fmt.Errorf("it points at %d records of volume %s, which has %d", v.row.Count, f.id, found.Records))
	}
	if whole {
		v.slots = s.slotsAt(damage{volume: f.id})
	}
	for _, b := range v.bad {
		s.hurt(f, b)
	}
	if found.Lost > 0 {
		for _, b := range v.bad {
			for i, slots := range s.slotsAt(damage{f.id, b.From, b.To}) {
				v.slots[i] |= slots
			}
		}
	}
	logged, err := s.loggedAmong(v.slots)
	if err != nil {
		return s.readError(err)
	}
	found.Slots = logged
	// Recovery may have put the volume into quarantine for a read error that has passed.
	found.Hurt = found.Hurt || whole || f.data.Damaged() || v.row.State == StateQuarantined
	if !found.Hurt {
		return nil
	}
	if len(v.bad) > 0 {
		s.counters.damaged.Add(1)
		s.opt.Logger.Error("damage found by inspection", "mountpath", s.opt.Mountpath, "volume", f.id, "offset", v.bad[0].From, "lost", found.Lost)
	}
	return s.commitFunc(func(b *batch) error {
		if f.row.State == StateSealed || f.row.State == StateClosed {
			f.row.State = StateQuarantined
		}
		b.touch(f)
		return nil
	})
}

// recall stops the store if the index has forgotten an object whose record is there: it is made anew from the volumes then.
func (v *inspector) recall() error {
	if len(v.forgotten) == 0 {
		return nil
	}
	var wrong error
	err := v.s.commitFunc(func(b *batch) error {
		for i := range v.forgotten {
			m := &v.forgotten[i]
			forgotten, err := b.s.hasForgotten(b.r, m)
			if err != nil {
				return err
			}
			if forgotten {
				wrong = fmt.Errorf("it lacks the entry of %q whose record is at offset %d of volume %s", m.rec.Key, m.from.Off, v.f.id)
				return nil
			}
		}
		return nil
	})
	if err == nil && wrong != nil {
		err = v.s.brokenIndex(wrong)
	}
	return err
}

// Verify reads an item and all that it names from the disk, past what is cached of it, and gives how many bytes that were. What does
// not verify is of kind Corrupt, and noted: LostItems gives it.
func (s *Store) Verify(ctx context.Context, it Item) (bytes int64, err error) {
	if err := s.enter(); err != nil {
		return 0, err
	}
	defer s.leave()
	read := func(p place) error {
		if f := s.file(p.Volume); f != nil && f.acquire() {
			if h, err := f.reader(); err == nil {
				_ = h.DropCache(p.Off, p.Size) // advice
				h.Release()
			}
			f.release()
		}
		_, _, err := s.readWire(p)
		if errors.Is(err, errMoved) {
			return nil // vacuum has just read it
		}
		bytes += p.Size
		return err
	}
	p, ok, err := s.itemPlace(&it)
	if err != nil || !ok {
		return 0, s.readError(err)
	}
	damage := read(p) // the rest is read too, so that one repair covers all
	if damage != nil && !ais.IsKind(damage, ais.Corrupt) {
		return bytes, damage
	}
	writes, err := s.writesOfItem(&it)
	if err != nil {
		return bytes, cmp.Or(damage, err)
	}
	for _, w := range writes {
		for seq := range w.Extents {
			if err := ctx.Err(); err != nil {
				return bytes, ais.Errorf(ais.Canceled, "reading %q: %w", it.Name, context.Cause(ctx))
			}
			e, ok, err := s.extentAt(s.db, w.ID, seq)
			if err != nil {
				return bytes, s.readError(err)
			}
			if !ok {
				_, current, err := s.itemPlace(&it)
				if err != nil || !current { // it was overwritten just now
					return bytes, cmp.Or(s.readError(err), damage)
				}
				damage = cmp.Or(damage, ais.Errorf(ais.Corrupt, "%q is incomplete: an extent is missing", it.Name))
				continue
			}
			if err := read(e.Place); ais.IsKind(err, ais.Corrupt) {
				damage = cmp.Or(damage, err)
			} else if err != nil {
				return bytes, err
			}
		}
	}
	return bytes, damage
}

// writesOfItem returns the writes whose extents an entry or a part names.
func (s *Store) writesOfItem(it *Item) ([]writeOf, error) {
	switch it.Kind {
	case ItemPart:
		x, ok, err := s.partAt(s.db, it.Upload, it.Part)
		if err != nil || !ok {
			return nil, s.readError(err)
		}
		return []writeOf{{x.Write, extentsOf(x.Size)}}, nil
	case ItemEntry:
		x, at, _, _, err := s.find(s.db, nil, it.Bucket, it.Name, it.Version)
		if err != nil || at == nowhere || x.Kind != rowCommit {
			return nil, s.readError(err)
		}
		return s.writesOf(&x)
	}
	return nil, nil
}
