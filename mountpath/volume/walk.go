package volume

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume/format"
)

// Walker reads the live records of a store in the order in which they are stored, for a bulk copy. It omits records
// that are unreadable, or that are written or moved behind its position, so the copy must be verified afterwards.
// Its reads have the disk class of their context. It is safe for concurrent use.
type Walker struct{ s *Store }

// NewWalker returns the walker of a store.
func NewWalker(s *Store) Walker { return Walker{s} }

// Position is a point of a walk. It stays valid across restarts and vacuums. The zero value is the start.
type Position struct {
	Volume ais.VolumeID
	Offset int64
}

// Compare orders positions as a walk passes them.
func (p Position) Compare(other Position) int {
	return cmp.Or(cmp.Compare(p.Volume, other.Volume), cmp.Compare(p.Offset, other.Offset))
}

// Walk selects records.
type Walk struct {
	From, Until Position // a zero Until is the end
	// Wants returns the wanted copy counts of a slot, as a set with bit c for count c. It is called concurrently.
	Wants func(ais.Slot) uint32
	// Before, unless it is zero, omits the records with this stamp or a later one.
	Before ais.Stamp
}

// Stretch is the result of one step of a walk. It may have no items.
type Stretch struct {
	Items []WalkedItem
	Next  Position
	// Ahead is the volumes that are not finished, and 0 at the end. A step that stays in its volume counts only that one.
	Ahead int
}

// WalkedItem is the records of one item, as ReadItem returns them with references.
type WalkedItem struct {
	Slot    ais.Slot
	Copies  uint8
	Object  bool  // it is an object version or a part
	Size    int64 // as CopiedBytes returns it
	Records [][]byte
}

// listsPerSeek is how many location lists a walk reads and decodes in the time of a seek. It passes over all of them.
const listsPerSeek = 64

// Estimate returns the seeks that a walk needs to find its records, and the mean bytes of an item with its extents.
func (w Walker) Estimate() (seeks, itemBytes int64) {
	seeks = w.s.shards.total().inUse / listsPerSeek
	var live int64
	for _, f := range w.s.fileList() {
		row, _ := f.known()
		live += row.Live
		if !f.walkable() {
			continue
		}
		seeks++
		if row.State == StateClosed && row.Live/row.Count < 2*ais.InlineMax { // it has no table, and no extents
			seeks += row.End / seekBytes
		}
	}
	return seeks, live / int64(max(1, w.s.slots.entries()))
}

// Step reads about as many bytes as buffer has, in one pass of the disk. The records may alias buffer, which must not
// be reused after an error.
func (w Walker) Step(ctx context.Context, walk Walk, buffer []byte) (Stretch, error) {
	return unlessAbandoned(w.s, func() (Stretch, error) {
		step := walkStep{s: w.s, walk: walk, class: disktime.Of(ctx), buffer: buffer, roomBytes: len(buffer)}
		return step.run()
	})
}

// walkStep is one call of Step.
type walkStep struct {
	s         *Store
	walk      Walk
	class     disktime.Class
	buffer    []byte // the unused part
	roomBytes int
	items     []WalkedItem
}

func (w *walkStep) run() (Stretch, error) {
	next := w.walk.From
	f, ahead := w.s.file(next.Volume), 1
	if f == nil || !f.walkable() {
		f, ahead = w.firstVolume(next.Volume)
	}
	if f == nil {
		return Stretch{Next: next}, nil
	}
	if f.id != next.Volume {
		next = Position{Volume: f.id}
	}
	row, _ := f.known()
	offset, err := w.readVolume(f, span{max(next.Offset, row.VacuumTo, headerEnd), row.End})
	if err != nil {
		return Stretch{}, w.s.readError(err)
	}
	next.Offset = offset
	if offset >= row.End {
		f.table.Store(nil)
		f, ahead = w.firstVolume(f.id + 1)
		if f != nil {
			next = Position{Volume: f.id}
		}
	}
	if w.beyond(next) {
		next = w.walk.Until
		ahead++
	}
	return Stretch{Items: w.items, Next: next, Ahead: ahead}, nil
}

func (w *walkStep) beyond(p Position) bool {
	return w.walk.Until != Position{} && p.Compare(w.walk.Until) >= 0
}

// firstVolume returns the first walkable volume from an id on, and how many there are.
func (w *walkStep) firstVolume(from ais.VolumeID) (first *file, count int) {
	for _, f := range slices.Backward(w.s.fileList()) {
		if f.id < from {
			break
		}
		if f.walkable() {
			first = f
			count++
		}
	}
	return first, count
}

// sparsest is how many times its buffer a step examines of a volume, so that a small step is cheap.
const sparsest = 64

// readVolume reads the first wanted records in a part of a volume, and returns the offset at which to continue.
func (w *walkStep) readVolume(f *file, part span) (next int64, err error) {
	if part.From >= part.To || !f.acquireAt(part.From) {
		return max(part.From, part.To), nil
	}
	defer f.release()
	entries, next := f.entriesIn(w.class, part, max(passBytes, sparsest*int64(w.roomBytes)))
	anyLists := w.s.shards.hasHad(nil)
	var pass diskPass
	for _, e := range entries {
		at := placeOfEntry(f, e)
		if pass.full(at, w.roomBytes) || w.beyond(Position{f.id, at.Off}) {
			next = at.Off
			break
		}
		wanted := e.Type != format.TypeExtent && w.walk.Wants(e.Slot) != 0
		if e.Type == format.TypeSystem {
			wanted = anyLists
		}
		if wanted && !f.isBad(at) {
			pass.add(at)
		}
	}
	w.s.loadPlaces(w.class, pass.places)
	records := w.readRecords(f, pass.places)
	if err := w.lookUp(records); err != nil {
		return 0, err
	}
	for i := range records {
		r := &records[i]
		switch {
		case i > 0 && w.roomBytes <= 0: // location lists expand
			return r.from.Off, nil
		case r.rec.Type == format.TypeSystem:
			if err := w.readList(&r.move); err != nil {
				return 0, err
			}
		case r.copies != 0:
			w.addRecord(r)
		}
	}
	return next, nil
}

// storedRecord is a verified record of a volume.
type storedRecord struct {
	move
	bytes  []byte
	copies uint8 // 0 unless it is live and wanted
}

// readRecords omits what it cannot read. It reports no damage, because such a record may be dead or torn.
func (w *walkStep) readRecords(f *file, places []place) []storedRecord {
	records := make([]storedRecord, 0, len(places))
	for _, at := range places {
		b := cutBuffer(&w.buffer, at.Size)
		if f.readFullAs(w.class, b, at.Off) != nil {
			continue
		}
		rec, headLen, err := format.DecodeHead(b, f.placeID, at.Off)
		if err != nil || format.VerifyPayload(&rec, b[headLen:]) != nil {
			continue
		}
		meta, err := format.DecodeMeta(rec.Meta)
		if err != nil {
			continue
		}
		at.HeadLen = headLen
		m := move{rec: rec, meta: meta, from: at}
		if rec.Type == format.TypeSystem {
			m.system = b[headLen : headLen+int(rec.Stored)]
		}
		records = append(records, storedRecord{move: m, bytes: b})
	}
	return records
}

// lookupsAtOnce bounds the concurrent lookups of a step. One that is not cached waits behind all clients of the disk.
const lookupsAtOnce = 64

// lookUp sets the copy counts of records.
func (w *walkStep) lookUp(records []storedRecord) error {
	return cmp.Or(flow.Map(len(records), lookupsAtOnce, func(i int) (err error) {
		if r := &records[i]; r.rec.Type != format.TypeSystem {
			r.copies, err = w.liveCopies(&r.move)
		}
		return err
	})...)
}

func (w *walkStep) addRecord(r *storedRecord) {
	if r.rec.Flags&format.FlagUploadCompleted != 0 && w.s.Stable(r.rec.Slot, r.copies).Less(r.rec.Modified) {
		return // it travels only with its COMMIT, which no other replica may have
	}
	records := [][]byte{toWire(r.bytes, &r.rec)}
	if r.rec.Type == format.TypeCommit {
		closing, err := w.s.closing(&r.rec)
		if err != nil {
			return
		}
		if closing != nil {
			records = append(records, closing)
		}
	}
	w.add(&r.move, r.copies, records...)
}

// readList adds references to the live objects of a location list. It reads no shard.
func (w *walkStep) readList(list *move) error {
	y, err := format.DecodeSystem(list.system)
	if err != nil || y.Kind != format.SystemPlaces || !y.HasHeads {
		return nil
	}
	live, err := w.s.pointsAt(w.s.db, list)
	if err != nil || !live {
		return err
	}
	listed, err := w.s.readHeads(list.from)
	if err != nil {
		return nil
	}
	for i := range listed {
		m := move{rec: listed[i].rec, meta: listed[i].meta, from: listed[i].at}
		if m.rec.Type != format.TypePut || w.s.lost(m.from) {
			continue
		}
		copies, err := w.liveCopies(&m)
		if err != nil {
			return err
		}
		if copies != 0 {
			w.add(&m, copies, referenceTo(&m.rec, m.from))
		}
	}
	return nil
}

// liveCopies returns the copy count of a record that is live and wanted, or 0. It asks the slot's log, and not the row
// of the key: a walk meets stamps roughly in order, so it needs only one cached block of the index for each slot.
func (w *walkStep) liveCopies(m *move) (uint8, error) {
	rec := &m.rec
	wanted := w.walk.Wants(rec.Slot)
	tooNew := !w.walk.Before.IsZero() && !rec.Modified.Less(w.walk.Before)
	if wanted == 0 || tooNew || w.s.dead(rec) {
		return 0, nil
	}
	if w.s.clear(rec.Slot) != nil {
		return 0, nil
	}
	entry := appendLogEntry(nil, rec.Bucket, rec.VersionID(&m.meta), string(rec.Key))
	for copies := uint8(1); copies <= ais.CopiesMax; copies++ {
		if wanted&(1<<copies) == 0 {
			continue
		}
		logged, err := w.s.valueAt(logKey(nil, rec.Slot, copies, rec.Modified))
		if err != nil {
			return 0, err
		}
		if logged == nil {
			continue
		}
		if bytes.Equal(logged, entry) && !w.mayBeRecoded(m) {
			return copies, nil
		}
		live, err := w.s.pointsAt(w.s.db, m)
		if err != nil || live {
			return copies, err
		}
	}
	return 0, nil
}

// mayBeRecoded reports whether a live object may have left this place for a coded set, or come back from one.
func (w *walkStep) mayBeRecoded(m *move) bool {
	if m.rec.Type != format.TypePut || !w.s.shards.hasHad(&m.rec.Bucket) {
		return false
	}
	if m.from.Volume.Coded() {
		row, err := w.s.shardAt(w.s.db, m.from.Volume)
		return err != nil || !row.Exists || row.dead() > 0
	}
	f := w.s.file(m.from.Volume)
	if f == nil {
		return true
	}
	_, dead := f.known()
	return dead > 0
}

// bringsContents is false for an object that is erasure-coded, or only in the archive.
func (w *walkStep) bringsContents(m *move, record []byte) bool {
	if m.rec.Type == format.TypePut {
		return !m.from.Volume.Coded()
	}
	writes, _ := CommitWrites(record) // it has been verified
	return len(writes) > 0 && !w.s.isCoded(writes)
}

func (w *walkStep) add(m *move, copies uint8, records ...[]byte) {
	item := WalkedItem{Slot: m.rec.Slot, Copies: copies, Records: records}
	switch m.rec.Type {
	case format.TypePart:
		item.Object = true
	case format.TypePut, format.TypeCommit:
		item.Object = m.rec.Flags&format.FlagDeleteMarker == 0
	}
	if item.Object && w.bringsContents(m, records[0]) {
		item.Size = int64(m.rec.Logical) - m.rec.Saved(&m.meta)
	}
	w.items = append(w.items, item)
	w.roomBytes -= len(records[0])
}
