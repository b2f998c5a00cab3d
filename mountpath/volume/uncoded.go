package volume

import (
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// For each bucket that is erasure-coded, the index lists the PUT and EXTENT records in the store's own volumes. A plan therefore
// reads neither other buckets nor what is coded already. The store *follows* a bucket from the first time that somebody asks
// about it, and scans the index for the records that it had before (uncodedscan.go).
//
// A row of the list is only a hint. It stays when its record dies, moves or is coded, and the next reader removes it.
// So nothing but the addition of a record has to know of the list.

const (
	spaceUncoded      byte = 0x80 // bucket, volume id, offset → what finds the record's row
	spaceFollowed     byte = 0x81 // bucket → the key at which the scan goes on, or nothing once it has ended
	spaceFollowEpoch  byte = 0x82 // → the last boot epoch in which the lists were kept
	spaceScanPromoted byte = 0x83 // what has moved during the scan: a COMMIT as in spaceVersion, or bucket, escaped name, write id → nothing
)

// uncodedPage is how many rows of the list are read, added or removed at once.
const uncodedPage = 1024

// uncodedTable is what a store keeps of the lists in memory. Only the committer changes buckets and epoch. mu is a leaf.
type uncodedTable struct {
	wake chan struct{} // asked is not empty
	turn chan struct{} // holds a token during a step of a scan

	outdated chan struct{} // a tally is

	mu      sync.Mutex
	buckets map[ais.BucketID]*followed
	asked   map[ais.BucketID]bool  // for the next step of their scan, or the end of their list
	epoch   ais.Epoch              // as in spaceFollowEpoch
	tallies map[ais.VolumeID]tally // of the volumes in any list
	scans   int                    // counts the ends of scans and of lists, which outdate a count that is under way
	steps   int64                  // counts the steps of all scans
}

// followed is the state of one bucket.
type followed struct {
	volumes []ais.VolumeID // that have rows in the list, in order
	cursor  []byte         // as in spaceFollowed
}

func newUncodedTable() *uncodedTable {
	return &uncodedTable{wake: make(chan struct{}, 1), turn: make(chan struct{}, 1), outdated: make(chan struct{}, 1),
		buckets: map[ais.BucketID]*followed{}, asked: map[ais.BucketID]bool{}, tallies: map[ais.VolumeID]tally{}}
}

// addVolume reports whether the bucket is followed.
func (t *uncodedTable) addVolume(bucket ais.BucketID, v ais.VolumeID) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	f := t.buckets[bucket]
	if f == nil {
		return false
	}
	i, known := slices.BinarySearch(f.volumes, v)
	if !known {
		f.volumes = slices.Insert(f.volumes, i, v)
		t.outdate(v, +1)
	}
	return true
}

func (t *uncodedTable) removeVolume(bucket ais.BucketID, v ais.VolumeID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f := t.buckets[bucket]
	if f == nil {
		return
	}
	i, known := slices.BinarySearch(f.volumes, v)
	if known {
		f.volumes = slices.Delete(f.volumes, i, i+1)
		t.outdate(v, -1)
	}
}

// outdate has a volume counted again, and changes the number of its buckets. mu is held.
func (t *uncodedTable) outdate(v ais.VolumeID, buckets int) {
	x := t.tallies[v]
	x.buckets += buckets
	x.counted = false
	if x.buckets == 0 {
		delete(t.tallies, v)
	} else {
		t.tallies[v] = x
	}
}

// outdateAll is outdate for the volumes of a bucket whose records have begun or ceased to count. mu is held.
func (t *uncodedTable) outdateAll(f *followed, buckets int) {
	t.scans++
	for _, v := range f.volumes {
		t.outdate(v, buckets)
	}
}

func (t *uncodedTable) allTallies() map[ais.VolumeID]tally {
	t.mu.Lock()
	defer t.mu.Unlock()
	return maps.Clone(t.tallies)
}

// bucketsIn returns the buckets that have a volume in their list, and the value for setTally.
func (t *uncodedTable) bucketsIn(v ais.VolumeID) (buckets []ais.BucketID, scans int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for bucket, f := range t.buckets {
		if _, listed := slices.BinarySearch(f.volumes, v); listed {
			buckets = append(buckets, bucket)
		}
	}
	return buckets, t.scans
}

func (t *uncodedTable) setTally(v ais.VolumeID, scans int, live, other int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if x, listed := t.tallies[v]; listed && scans == t.scans {
		t.tallies[v] = tally{buckets: x.buckets, counted: true, live: live, other: other}
	}
}

func (t *uncodedTable) volumesOf(bucket ais.BucketID) []ais.VolumeID {
	t.mu.Lock()
	defer t.mu.Unlock()
	f := t.buckets[bucket]
	if f == nil {
		return nil
	}
	return slices.Clone(f.volumes)
}

// cursorOf returns where the scan of a bucket goes on. That is nil if it has ended, or the bucket is not followed.
func (t *uncodedTable) cursorOf(bucket ais.BucketID) (cursor []byte, isFollowed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f := t.buckets[bucket]
	if f == nil {
		return nil, false
	}
	return f.cursor, true
}

func (t *uncodedTable) setCursor(bucket ais.BucketID, cursor []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.buckets[bucket] == nil {
		t.buckets[bucket] = &followed{}
	}
	t.buckets[bucket].cursor = cursor
	t.steps++
	if cursor != nil {
		return
	}
	t.outdateAll(t.buckets[bucket], 0)
	for _, v := range t.buckets[bucket].volumes { // the last count took the bucket's records for other ones
		t.tallies[v] = tally{buckets: t.tallies[v].buckets}
	}
}

func (t *uncodedTable) remove(bucket ais.BucketID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if f := t.buckets[bucket]; f != nil {
		t.outdateAll(f, -1)
	}
	delete(t.buckets, bucket)
}

// followed returns the buckets, and the epoch that the index has.
func (t *uncodedTable) followed() ([]ais.BucketID, ais.Epoch) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Sorted(maps.Keys(t.buckets)), t.epoch
}

func (t *uncodedTable) setEpoch(e ais.Epoch) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.epoch = e
}

func (t *uncodedTable) ask(bucket ais.BucketID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.asked[bucket] = true
	wake(t.wake)
}

// askUnlisted asks for the buckets whose scan has not ended. It reports whether there are none.
func (t *uncodedTable) askUnlisted(buckets ...ais.BucketID) (listed bool, steps int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	listed = true
	for _, bucket := range buckets {
		if f := t.buckets[bucket]; f == nil || f.cursor != nil {
			listed = false
			t.asked[bucket] = true
			wake(t.wake)
		}
	}
	return listed, t.steps
}

func (t *uncodedTable) takeAsked() []ais.BucketID {
	t.mu.Lock()
	defer t.mu.Unlock()
	asked := slices.Sorted(maps.Keys(t.asked))
	clear(t.asked)
	return asked
}

// Uncoded returns the volumes that Plan.Gather would look at for a bucket. It does not wait for the disk. While the store has
// not listed the bucket's records, it returns none and has that done in the background.
func (s *Store) Uncoded(bucket ais.BucketID, idle time.Duration, all bool) map[ais.VolumeID]Packable {
	if listed, _ := s.uncoded.askUnlisted(bucket); !listed {
		return nil
	}
	return s.packableOf(s.filesOf(s.uncoded.volumesOf(bucket)), idle, all)
}

// VacuumingUncoded reports whether vacuum is emptying a volume that may have records of a bucket to be erasure-coded.
func (s *Store) VacuumingUncoded(bucket ais.BucketID) bool {
	return slices.ContainsFunc(s.filesOf(s.uncoded.volumesOf(bucket)), (*file).beingVacuumed)
}

// hint is a row of the list.
type hint struct {
	bucket ais.BucketID
	volume ais.VolumeID
	off    int64
	typ    format.Type

	name    string // of a PUT
	version ais.VersionID

	slot     ais.Slot // of an EXTENT
	write    ais.WriteID
	sequence uint32
}

func entryHint(bucket ais.BucketID, name string, x *row) hint {
	return hint{bucket: bucket, volume: x.Place.Volume, off: x.Place.Off, typ: format.TypePut, name: name, version: x.version()}
}

func extentHint(r *format.Record, p place) hint {
	return hint{bucket: r.Bucket, volume: p.Volume, off: p.Off, typ: format.TypeExtent, slot: r.Slot, write: r.Write, sequence: r.Sequence}
}

func uncodedPrefix(b []byte, bucket ais.BucketID, v ais.VolumeID) []byte {
	return binary.BigEndian.AppendUint64(appendBucket(b, spaceUncoded, bucket), uint64(v))
}

func (h *hint) appendKey(b []byte) []byte {
	return binary.BigEndian.AppendUint32(uncodedPrefix(b, h.bucket, h.volume), uint32(h.off/format.Align))
}

func (h *hint) appendValue(b []byte) []byte {
	b = append(b, byte(h.typ))
	if h.typ == format.TypePut {
		b = append(b, h.version[:]...)
		return append(b, h.name...)
	}
	b = append(b, h.write[:]...)
	b = binary.LittleEndian.AppendUint32(b, h.sequence)
	return binary.LittleEndian.AppendUint16(b, uint16(h.slot))
}

func decodeHint(k, v []byte) (hint, error) {
	key := decoder{b: k[1:]}
	h := hint{bucket: ais.BucketID(binary.BigEndian.Uint64(key.take(8)))}
	h.volume = ais.VolumeID(binary.BigEndian.Uint64(key.take(8)))
	h.off = int64(binary.BigEndian.Uint32(key.take(4))) * format.Align
	d := decoder{b: v}
	h.typ = format.Type(d.byte())
	if h.typ == format.TypePut {
		h.version = ais.VersionID(d.stamp())
		h.name = string(d.b)
	} else {
		h.write = d.write()
		h.sequence = d.uint32()
		h.slot = ais.Slot(binary.LittleEndian.Uint16(d.take(2)))
	}
	if key.bad || d.bad {
		return h, ais.Errorf(ais.Corrupt, "cannot decode the index row %x", k)
	}
	return h, nil
}

// listUncoded adds a row to the list if its bucket is followed. It overwrites b.key and b.val.
func (b *batch) listUncoded(h hint) {
	if h.volume.Coded() || !b.s.uncoded.addVolume(h.bucket, h.volume) {
		return
	}
	b.key = h.appendKey(b.key[:0])
	b.val = h.appendValue(b.val[:0])
	b.set()
}

// uncodedRecord is a live record as the index describes it. Of its metadata, rec has only what names the version.
type uncodedRecord struct {
	rec format.Record
	at  place
}

// size is that of the record without the padding of a large volume.
func (x *uncodedRecord) size() int64 {
	unaligned := int64(x.at.HeadLen) + int64(x.rec.Stored) + int64(x.rec.TableLen())
	return (unaligned + format.Align - 1) &^ (format.Align - 1)
}

// reference names the record for PackedOf. It is not fit for Take.
func (x *uncodedRecord) reference() []byte {
	at := x.at
	at.Size = x.rec.Size()
	return referenceTo(&x.rec, at)
}

// lookUp finds the record of a hint. live is false if the index points elsewhere, which it then does for good.
func (s *Store) lookUp(h *hint) (x uncodedRecord, live bool, err error) {
	if h.typ == format.TypeExtent {
		e, found, err := s.extentAt(s.db, h.write, h.sequence)
		x.at = e.Place
		x.rec = format.Record{Type: h.typ, Slot: h.slot, Bucket: h.bucket, Write: h.write, Sequence: h.sequence,
			Stored: e.Stored, Logical: e.Logical, PayloadHash: e.PayloadHash}
		return x, found && h.isAt(e.Place), err
	}
	e, at, _, _, err := s.find(s.db, nil, h.bucket, h.name, h.version)
	if err != nil || at == nowhere || !h.isAt(e.Place) {
		return x, false, err
	}
	x.at = e.Place
	x.rec = format.Record{Type: h.typ, Slot: s.opt.Slot(h.bucket, h.name), Bucket: h.bucket, Key: []byte(h.name), Modified: e.Modified,
		Stored: format.StoredLen(e.Size - e.Saved), Logical: format.LogicalLen(e.Size), PayloadHash: e.PayloadHash, Meta: format.AppendMeta(nil, &format.Meta{Created: e.Created})}
	if e.Null {
		x.rec.Flags = format.FlagNullVersion
	}
	return x, true, nil
}

func (h *hint) isAt(p place) bool { return p.Volume == h.volume && p.Off == h.off }

// forUncoded calls visit with the live records of a bucket in a volume, in order from an offset on, until it returns an
// error. It removes the rows of the other records that it passes.
func (s *Store) forUncoded(ctx context.Context, bucket ais.BucketID, v ais.VolumeID, from int64, visit func(*uncodedRecord) error) error {
	next := hint{bucket: bucket, volume: v, off: from}
	empty := from == 0
	for {
		if ctx.Err() != nil {
			return ais.Errorf(ais.Canceled, "list the records to be erasure-coded: %w", ctx.Err())
		}
		page, err := s.hintsFrom(&next)
		if err != nil {
			return s.readError(err)
		}
		if len(page) == 0 {
			break
		}
		dead, visitErr := s.visitHints(page, visit)
		err = s.unlist(dead)
		if err != nil {
			return err
		}
		if visitErr != nil {
			return visitErr
		}
		empty = empty && len(dead) == len(page)
		next.off = page[len(page)-1].off + format.Align
	}
	if !empty {
		return nil
	}
	return s.commitFunc(func(b *batch) error { return b.forgetIfUnlisted(bucket, v) })
}

// errPageEnd ends an iteration over the index.
var errPageEnd = errors.New("the page is full")

// hintsFrom returns a page of the rows of one bucket and volume.
func (s *Store) hintsFrom(first *hint) (page []hint, err error) {
	err = s.forRange(first.appendKey(nil), successor(uncodedPrefix(nil, first.bucket, first.volume)), func(k, v []byte) error {
		if len(page) == uncodedPage {
			return errPageEnd
		}
		h, err := decodeHint(k, v)
		page = append(page, h)
		return err
	})
	if errors.Is(err, errPageEnd) {
		err = nil
	}
	return page, err
}

// visitHints returns the rows whose records are not live.
func (s *Store) visitHints(page []hint, visit func(*uncodedRecord) error) (dead []hint, err error) {
	if s.file(page[0].volume) == nil {
		return page, nil
	}
	for i := range page {
		x, live, err := s.lookUp(&page[i])
		if err != nil {
			return dead, s.readError(err)
		}
		if !live {
			dead = append(dead, page[i])
			continue
		}
		err = visit(&x)
		if err != nil {
			return dead, err
		}
	}
	return dead, nil
}

func (s *Store) unlist(dead []hint) error {
	if len(dead) == 0 {
		return nil
	}
	s.unflushed.Add(1) // so that the interval brings a flush
	return s.commitFunc(func(b *batch) error {
		for i := range dead {
			b.key = dead[i].appendKey(b.key[:0])
			b.del()
		}
		return nil
	})
}

// forgetIfUnlisted looks once more, because a batch notes its volume in the table before its rows can be read.
func (b *batch) forgetIfUnlisted(bucket ais.BucketID, v ais.VolumeID) error {
	page, err := b.s.hintsFrom(&hint{bucket: bucket, volume: v})
	if err == nil && len(page) == 0 {
		b.s.uncoded.removeVolume(bucket, v)
	}
	return err
}
