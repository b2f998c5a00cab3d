package volume

import (
	"errors"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/volume/format"
)

// keepExtents is up to how many extents of an object are looked up and pinned when it is opened. The
// extents of larger objects are looked up as the read comes to them.
const keepExtents = inlineReap

// readChunk is how many bytes are read, verified and sent at once: few enough to stay in the cache.
const readChunk = 4 * ais.BlockSize

// Reader reads one object version; it is an ais.ObjectReader.
type Reader struct {
	s      *Store
	object ais.Object
	row    row

	buf    []byte // pooled: the record of the entry
	inline []byte // payload inside buf

	partList
	extents []extentRow // of a small enough single write, with their volumes pinned
	files   []*file     // of extents
	pinned  bool        // the first write is pinned
	closed  bool
	streak  readStreak
}

// movesMax is how often a read follows an entry that vacuum or other writers move under it.
const movesMax = 1000

// errMoved: the place that the index gave is gone; the index knows a newer one.
var errMoved = errors.New("moved")

// Stat gives an object version with all its attributes. v nil is the current version. Not found is
// of kind NotFound and noun object, version, or delete-marker.
func (s *Store) Stat(bucket ais.BucketID, name string, v *ais.VersionID) (*ais.Object, error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	for tries := 0; ; tries++ {
		r, latest, err := s.lookup(bucket, name, v)
		if err != nil {
			return nil, err
		}
		if listed, ok := s.listedHead(&r, name); ok {
			return objectOf(&r, &listed, bucket, name, latest)
		}
		buf := bufpool.Get(r.Place.HeadLen)
		rec, err := s.readHead(&r, name, buf)
		if err == nil {
			var o *ais.Object
			if o, err = objectOf(&r, &rec, bucket, name, latest); err == nil {
				bufpool.Put(buf)
				return o, nil
			}
		}
		bufpool.Put(buf)
		if !errors.Is(err, errMoved) || tries > movesMax {
			return nil, s.corruptRead(&r, bucket, name, err)
		}
	}
}

// Open opens an object version for reading; the caller closes it.
func (s *Store) Open(bucket ais.BucketID, name string, v *ais.VersionID) (*Reader, error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	rd, err := s.openCounted(bucket, name, v)
	if err != nil {
		s.leave()
	}
	return rd, err
}

// openCounted is Open for a caller that the gate has let in; the reader's Close lets it out.
func (s *Store) openCounted(bucket ais.BucketID, name string, v *ais.VersionID) (*Reader, error) {
	for tries := 0; ; tries++ {
		r, latest, err := s.lookup(bucket, name, v)
		if err != nil {
			return nil, err
		}
		rd, err := s.open(&r, bucket, name, latest)
		if err == nil {
			return rd, nil
		}
		if errors.Is(err, errMoved) && tries > movesMax { // nothing moves so often: the index has no place for some of it
			err = ais.Errorf(ais.Corrupt, "the data of %q is not in the index", name)
			r.Place = place{} // the record that names the data is intact
		}
		if !errors.Is(err, errMoved) {
			return nil, s.corruptRead(&r, bucket, name, err)
		}
	}
}

// errLost marks an error about damage that is known: nobody need be told again.
var errLost = errors.New("the local copy is lost")

// corruptRead reports what a reader found.
func (s *Store) corruptRead(r *row, bucket ais.BucketID, name string, err error) error {
	if ais.IsKind(err, ais.Corrupt) && !errors.Is(err, errLost) {
		s.event(Event{Kind: EventCorruptRead, Volume: r.Place.Volume, Offset: r.Place.Off, Err: err, Bucket: bucket, Name: name})
	}
	return err
}

// lookup finds the row of a version; latest says whether it is the newest of its name.
func (s *Store) lookup(bucket ais.BucketID, name string, v *ais.VersionID) (r row, latest bool, err error) {
	if s.drops.left.Load() > 0 {
		if err := s.clear(s.opt.Slot(bucket, name)); err != nil {
			return row{}, false, err
		}
	}
	if v == nil {
		var scratch [128]byte
		r, ok, err := s.rowAt(s.db, currentKey(scratch[:0], bucket, name))
		if err != nil || ok {
			return r, true, s.readError(err)
		}
		m, ok, err := s.newestVersion(s.db, bucket, name, ais.Stamp{})
		if err != nil {
			return row{}, false, s.readError(err)
		}
		if ok && m.Kind == rowMarker {
			return m, true, ais.NounErrorf(ais.NotFound, ais.NounMarker, "%s", m.version())
		}
		return row{}, false, ais.NounErrorf(ais.NotFound, ais.NounObject, "no object %q", name)
	}
	if cut := ais.CutOf(v); !cut.IsZero() {
		r, err := s.lookupAt(bucket, name, cut)
		return r, true, err
	}
	x, at, _, hasCur, err := s.find(s.db, nil, bucket, name, *v)
	if err != nil {
		return row{}, false, s.readError(err)
	}
	if at == nowhere || at == asTomb {
		return row{}, false, ais.NounErrorf(ais.NotFound, ais.NounVersion, "no version %s of object %q", *v, name)
	}
	if x.Kind == rowMarker {
		return x, false, ais.NounErrorf(ais.NotFound, ais.NounMarker, "%s", *v)
	}
	latest = at == asCurrent
	if at == asVersion && !hasCur {
		m, ok, err := s.newestVersion(s.db, bucket, name, ais.Stamp{})
		if err != nil {
			return row{}, false, s.readError(err)
		}
		latest = ok && m.Created == x.Created
	}
	return x, latest, nil
}

// readHead reads and verifies the head of a row's record into buf, which has room for it.
func (s *Store) readHead(r *row, name string, buf []byte) (format.Record, error) {
	f := s.acquire(r.Place)
	if f == nil {
		return format.Record{}, s.moved(r.Place)
	}
	defer f.release()
	if err := f.readFull(buf[:r.Place.HeadLen], r.Place.Off); err != nil {
		return format.Record{}, err
	}
	return s.checkHead(f, r, name, buf)
}

// moved is errMoved, or an error if the volume is not on its way out but lost.
func (s *Store) moved(p place) error {
	f := s.file(p.Volume)
	if f != nil && f.missing.Load() {
		return ais.Errorf(ais.Corrupt, "volume %s is missing: %w", p.Volume, errLost)
	}
	return errMoved
}

func (s *Store) checkHead(f *file, r *row, name string, buf []byte) (format.Record, error) {
	rec, _, err := format.DecodeHead(buf, f.placeID, r.Place.Off)
	if err != nil {
		return rec, ais.Errorf(ais.Corrupt, "volume %s: record at %d: %w", f.id, r.Place.Off, err)
	}
	if string(rec.Key) != name || rec.Modified != r.Modified {
		return rec, ais.Errorf(ais.Corrupt, "volume %s: record at %d does not belong to %q", f.id, r.Place.Off, name)
	}
	return rec, nil
}

func objectOf(r *row, rec *format.Record, bucket ais.BucketID, name string, latest bool) (*ais.Object, error) {
	m, err := format.DecodeMeta(rec.Meta)
	if err != nil {
		return nil, ais.Errorf(ais.Corrupt, "metadata of %q: %w", name, err)
	}
	return &ais.Object{Bucket: bucket, Name: name, Version: r.version(), Latest: latest, DeleteMarker: r.Kind == rowMarker,
		Modified: r.Modified, Created: r.Created, Size: r.Size, ModifiedUnix: r.ModifiedUnix,
		PartCount: int(m.PartCount), Attributes: m.Attributes}, nil
}

func (s *Store) open(r *row, bucket ais.BucketID, name string, latest bool) (*Reader, error) {
	f := s.acquire(r.Place)
	if f == nil {
		return nil, s.moved(r.Place)
	}
	defer f.release()
	rd := &Reader{s: s, row: *r}
	if err := rd.load(f, bucket, name, latest); err != nil {
		rd.unpin()
		return nil, err
	}
	if r.Kind == rowCommit {
		if err := rd.pin(bucket, name); err != nil {
			rd.unpin()
			return nil, err
		}
	}
	return rd, nil
}

// load reads the record and verifies it. If its part list is cached, it reads only the head.
func (rd *Reader) load(f *file, bucket ais.BucketID, name string, latest bool) error {
	r := &rd.row
	size, id, cached := int(r.Place.Size), partListID{r.First, r.Modified}, false
	if r.Writes >= cachedPartsMin {
		if rd.partList, cached = rd.s.partLists.Get(id); cached {
			size = r.Place.HeadLen
		}
	}
	rd.buf = bufpool.Get(size)
	rest := rd.buf[r.Place.HeadLen:]
	verify := r.Kind == rowInline && (r.Saved > 0 || rd.s.config.Load().VerifyGet) || r.Kind == rowCommit && !cached
	var rec format.Record
	err := rd.s.readChecked(f, rd.buf, r.Place.Off, verify, func() (err error) {
		if rec, err = rd.s.checkHead(f, r, name, rd.buf); err != nil || !verify {
			return err
		}
		if err := format.VerifyPayload(&rec, rest); err != nil {
			return ais.Errorf(ais.Corrupt, "volume %s: record at %d: %w", f.id, r.Place.Off, err)
		}
		return nil
	})
	if err != nil {
		return err
	}
	o, err := objectOf(r, &rec, bucket, name, latest)
	if err != nil {
		return err
	}
	rd.object = *o
	if !cached && format.StoredLen(len(rest)) < rec.Stored {
		return ais.Errorf(ais.Corrupt, "volume %s: record at %d is longer than its index entry says", f.id, r.Place.Off)
	}
	if r.Kind == rowInline {
		return rd.loadInline(&rec, rest[:rec.Stored:rec.Stored])
	}
	if !cached {
		if rd.partList, err = decodePartList(rest[:rec.Stored], o.Attributes.Encryption); err != nil {
			return ais.Errorf(ais.Corrupt, "volume %s: commit at %d: %w", f.id, r.Place.Off, err)
		}
		if r.Writes >= cachedPartsMin {
			rd.s.partLists.Add(id, rd.partList, rd.bytes())
		}
	}
	rd.object.Attributes.Encryption = rd.envelope
	bufpool.Put(rd.buf)
	rd.buf = nil
	return nil
}

// loadInline gives the reader the content of a PUT, whose payload is in rd.buf.
func (rd *Reader) loadInline(rec *format.Record, payload []byte) (err error) {
	if rd.inline, err = contentOf(rd.s.codec, rec, payload); err != nil {
		return err
	}
	if rec.Compressed() {
		bufpool.Put(rd.buf)
		rd.buf = rd.inline
	}
	return nil
}

// pin keeps the extents of the object where a read finds them. The row is read again after the pin: if
// it is still the same, the extents were not given up before the pin could be seen.
func (rd *Reader) pin(bucket ais.BucketID, name string) error {
	s, r := rd.s, &rd.row
	if r.Writes == 0 {
		return nil
	}
	s.pins.add(r.First)
	rd.pinned = true
	if r.Writes == 1 && rd.parts[0].Extents <= keepExtents {
		for seq := range rd.parts[0].Extents {
			x, f, err := s.pinExtent(r.First, seq)
			if err != nil {
				return err
			}
			rd.extents = append(rd.extents, x)
			rd.files = append(rd.files, f)
		}
		return nil
	}
	x, at, _, _, err := s.find(s.db, nil, bucket, name, r.version())
	if err != nil {
		return s.readError(err)
	}
	if at == nowhere || x.First != r.First {
		return errMoved
	}
	return nil
}

// pinExtent looks an extent up and pins its volume.
func (s *Store) pinExtent(w ais.WriteID, seq uint32) (extentRow, *file, error) {
	for range 100 {
		forgotten := s.shards.forgotten.Load()
		x, ok, err := s.extentAt(s.db, w, seq)
		if err != nil {
			return x, nil, s.readError(err)
		}
		if !ok {
			return x, nil, errMoved
		}
		if s.isBad(x.Place) && !s.hasReturned(x.Place) {
			return x, nil, ais.Errorf(ais.Corrupt, "volume %s: extent at %d: %w", x.Place.Volume, x.Place.Off, errLost)
		}
		f := s.acquire(x.Place)
		// The extent is read when the caller can no longer begin again, so the pin of a shard must be in time.
		late := x.Place.Volume.Coded() && s.shards.forgotten.Load() != forgotten
		if f != nil && !late {
			return x, f, nil
		}
		if f != nil {
			f.release()
		}
		if err := s.moved(x.Place); !errors.Is(err, errMoved) {
			return x, nil, err
		}
	}
	return extentRow{}, nil, ais.Errorf(ais.Unavailable, "extent %s/%d keeps moving", w, seq)
}

func (ix *index) extentAt(r kv.Reader, w ais.WriteID, seq uint32) (extentRow, bool, error) {
	var scratch [32]byte
	v, ok, done, err := get(r, extentKey(scratch[:0], w, seq))
	if err != nil || !ok {
		return extentRow{}, false, ix.indexError(err)
	}
	x, err := decodeExtentRow(v)
	if e := done(); err == nil {
		err = ix.indexError(e)
	}
	return x, err == nil, err
}

// writesOf gives the writes that a COMMIT names: from the row if it is one, else from its record.
func (s *Store) writesOf(r *row) ([]writeOf, error) { return s.writesOfAs(disktime.Client, r) }

func (s *Store) writesOfAs(class disktime.Class, r *row) ([]writeOf, error) {
	if r.Writes == 1 {
		return []writeOf{{r.First, extentsOf(r.Size)}}, nil
	}
	if r.Writes == 0 {
		return nil, nil
	}
	f := s.file(r.Place.Volume)
	if f == nil || !f.acquireAt(r.Place.Off) {
		return nil, ais.Errorf(ais.Corrupt, "volume %s, which a commit record refers to, is missing", r.Place.Volume)
	}
	defer f.release()
	buf := make([]byte, r.Place.Size)
	if err := f.readFullAs(class, buf, r.Place.Off); err != nil {
		return nil, err
	}
	rec, n, err := format.DecodeHead(buf, f.placeID, r.Place.Off)
	if err == nil {
		err = format.VerifyPayload(&rec, buf[n:])
	}
	if err != nil {
		return nil, ais.Errorf(ais.Corrupt, "volume %s: commit at %d: %w", f.id, r.Place.Off, err)
	}
	parts, err := format.DecodeCommit(buf[n : n+int(rec.Stored)])
	if err != nil {
		return nil, err
	}
	return writesOfParts(parts), nil
}

// Object is the entry. It stays valid after Close.
func (rd *Reader) Object() *ais.Object { return &rd.object }

// Inline is the verified payload of a small object; valid until Close.
func (rd *Reader) Inline() []byte { return rd.inline }

// Part gives offset and size of a part.
func (rd *Reader) Part(n int) (offset, size int64, ok bool) {
	if rd.object.PartCount == 0 {
		return 0, rd.object.Size, n == 1
	}
	i, ok := rd.numbered(n)
	if !ok {
		return 0, 0, false
	}
	return rd.starts[i], int64(rd.parts[i].Size), true
}

// PartChecksum returns the checksum of one part of a multipart object.
func (rd *Reader) PartChecksum(n int) (sum ais.Checksum, ok bool) {
	i, ok := rd.numbered(n)
	if ok {
		sum = rd.parts[i].Checksum
	}
	return sum, ok
}

// Parts are the parts of a multipart object.
func (rd *Reader) Parts() []ais.PartInfo {
	l := make([]ais.PartInfo, 0, len(rd.parts))
	for i := range rd.parts {
		p := &rd.parts[i]
		l = append(l, ais.PartInfo{Number: int(p.Number), Size: int64(p.Size), ETag: p.ETag, Checksum: p.Checksum})
	}
	return l
}

// Close releases what the reader pins.
func (rd *Reader) Close() error {
	if rd.closed {
		return nil
	}
	rd.unpin()
	rd.s.leave()
	return nil
}

// unpin gives back what the reader holds.
func (rd *Reader) unpin() {
	rd.closed = true
	if rd.buf != nil {
		bufpool.Put(rd.buf)
		rd.buf, rd.inline = nil, nil
	}
	for _, f := range rd.files {
		f.release()
	}
	if rd.pinned && rd.s.pins.drop(rd.row.First) {
		rd.s.wakeReaper()
	}
}
