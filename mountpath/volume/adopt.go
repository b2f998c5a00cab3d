package volume

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
)

// Bounds of one Adopt: what the small lane writes as one group.
const (
	AdoptRecordsMax = groupOps
	AdoptBytesMax   = groupBytes
)

// negligibleRecords is the bytes up to which a write that other replicas have is stored however full the disk is.
// Reads of its key, and listings, wait for it.
const negligibleRecords = 4 << 10

// AdoptOptions say how records of another copy come in.
type AdoptOptions struct {
	Cold bool // to fill a copy: through the cold lane, and at least with the priority space.Restore
	// Priority is for records that bring data. Deletes are never refused.
	Priority space.Priority
	// Overdraw is for a write that its home cannot take back. If Priority has no room, the records are stored with
	// space.Reclaim, and done still gets the refusal, so that the home sends no new ones. A repetition succeeds.
	Overdraw bool
	// Copies is the count of copies that the sender knows the bucket to have: the records go to the log of that count,
	// though the bucket may not be known here yet, or no more. 0: as this store knows it.
	Copies uint8
	// New says that most likely nothing of it is here: it is not looked up before it is written.
	New bool
	// Class is the disk class of the sync, if Cold is set.
	Class disktime.Class
	// Repairs is the item that the records restore. If it has left the store meanwhile, nothing is written.
	Repairs *Item
}

func (o AdoptOptions) priority() space.Priority {
	if o.Cold {
		return max(o.Priority, space.Restore)
	}
	return o.Priority
}

// Adopt writes records that another copy has stamped, in wire form, put-if-newer, all or none of them: at
// most AdoptRecordsMax, of AdoptBytesMax together. done is called once, when they are durable and applied,
// or will not be, by a goroutine that everybody waits for: it must be quick, and must not call the store.
// Until then the records must not be changed, and after an error never: a disk that hangs may still write them.
// Adopt itself waits for no disk, only, where 1,024 writes are waiting already, for one of them to be taken.
//
// What a COMMIT or PART refers to must be here: extents adopted before and synced, or parts of an upload;
// else nothing was written, and the error is of kind Precondition, noun payload. A record that does not
// verify is Corrupt. Of a record in whose place something newer is here nothing is written, and that is no
// error.
func (s *Store) Adopt(records [][]byte, o AdoptOptions, done func(error)) {
	if err := s.enter(); err != nil {
		done(err)
		return
	}
	first, err := s.adoptable(records, o)
	var refusal error
	if o.Overdraw && ais.IsKind(err, ais.Exhausted) {
		refusal, o.Priority = err, space.Reclaim
		first, err = s.adoptable(records, o)
	}
	if err != nil || first == nil {
		s.leave()
		done(err)
		return
	}
	first.tell = func(err error) {
		if s.told.take(first) != nil { // else it was told when the store was abandoned
			s.leave()
			done(cmp.Or(err, refusal))
		}
	}
	s.told.add(first, done)
	lane := &s.small
	if o.Cold {
		lane = &s.fills[first.rec.Slot%fillLanes]
		first.class = o.Class
	}
	s.enqueue(lane, first)
}

// decodeWire reads and verifies a record in wire form.
func decodeWire(b []byte) (rec format.Record, headLen int, err error) {
	rec, n, err := format.DecodeHead(b, 0, 0)
	if err != nil {
		return rec, 0, wireError(err)
	}
	if want := uint64(n) + uint64(rec.Stored) + uint64(rec.TableLen()); uint64(len(b)) != want {
		return rec, 0, ais.Errorf(ais.Corrupt, "received %s record has %d bytes, want %d", rec.Type, len(b), want)
	}
	if err := format.VerifyPayload(&rec, b[n:]); err != nil {
		return rec, 0, wireError(err)
	}
	return rec, n, nil
}

// adoptable makes one chain of the records that are to be written; none if all are here already.
func (s *Store) adoptable(records [][]byte, opt AdoptOptions) (first *op, err error) {
	var ops []*op
	defer func() {
		if first == nil {
			for _, o := range ops {
				s.release(o, false)
			}
		}
	}()
	var size int64
	if len(records) > AdoptRecordsMax {
		return nil, ais.Errorf(ais.Invalid, "%d records to adopt at once: at most %d", len(records), AdoptRecordsMax)
	}
	priority := space.System
	for _, b := range records {
		o, err := s.wireOp(b)
		if err != nil {
			return nil, err
		}
		if s.pendingFloors.cover(&o.rec) {
			return nil, ais.Errorf(ais.StaleMap, "%q of slot %d is being dropped from this mountpath", o.rec.Key, o.rec.Slot)
		}
		if opt.Copies != 0 {
			o.copies = opt.Copies
		}
		if size += o.rec.Size(); size > AdoptBytesMax {
			return nil, ais.Errorf(ais.Invalid, "%d bytes of records to adopt at once: at most %d", size, AdoptBytesMax)
		}
		// A delete marker is always stored, but its home must hear that the disk is full: markers can be added without end.
		marker, tell := o.rec.Flags&format.FlagDeleteMarker != 0, opt.Overdraw && opt.Priority < space.Reclaim
		if o.rec.Type != format.TypeTombstone && (!marker || tell) {
			priority = opt.priority()
		}
		wanted, err := s.wanted(o, opt)
		if err != nil {
			return nil, err
		}
		if wanted {
			ops = append(ops, o)
		}
	}
	// The records have their LSNs, so a floor that comes after this check covers them.
	if opt.Repairs != nil {
		if _, present, err := s.itemPlace(opt.Repairs); err != nil || !present {
			return nil, s.readError(err)
		}
	}
	if len(ops) == 0 {
		return nil, nil
	}
	if priority == space.Restore && s.space.TakesLocations() && !slices.ContainsFunc(ops, func(o *op) bool { return o.rec.Type == format.TypePut }) {
		priority = space.Reclaim // they only name extents, which may be in coded sets
	}
	if priority == space.Reclaim && size <= negligibleRecords {
		priority = space.System
	}
	ops[0].adds = priority < space.Reclaim
	if ops[0].room, err = s.space.admit(priority, size); err != nil {
		return nil, err
	}
	for i, o := range ops[1:] {
		ops[i].also = o
	}
	return ops[0], nil
}

// wireOp makes the op of a record that another copy has stamped. Payload and table alias b, as they are;
// the head gets an LSN of its own.
func (s *Store) wireOp(b []byte) (*op, error) {
	rec, n, err := decodeWire(b)
	if err != nil {
		return nil, err
	}
	switch rec.Type {
	case format.TypePut, format.TypeCommit, format.TypeTombstone, format.TypeUpload, format.TypePart:
	default:
		return nil, ais.Errorf(ais.Invalid, "a %s record cannot be adopted", rec.Type)
	}
	name := string(rec.Key)
	if slot := s.opt.Slot(rec.Bucket, name); slot != rec.Slot {
		return nil, ais.Errorf(ais.Invalid, "record of %q is for slot %d, but the key belongs to slot %d", name, rec.Slot, slot)
	}
	if err := s.clear(rec.Slot); err != nil {
		return nil, err
	}
	o := &op{rec: rec, copies: s.copiesOf(&rec), adopted: true}
	if o.meta, err = format.DecodeMeta(rec.Meta); err != nil {
		return nil, err
	}
	o.payload = b[n : n+int(rec.Stored)]
	o.table = b[n+int(rec.Stored):]
	switch rec.Type {
	case format.TypeCommit:
		parts, err := format.DecodeCommit(o.payload)
		if err != nil {
			return nil, err
		}
		o.writes = writesOfParts(parts)
	case format.TypePart:
		o.writes = writesOfPart(&rec)
	}
	o.rec.LSN = s.opt.Clock.LSN()
	o.head = format.AppendHead(nil, &o.rec)
	return o, nil
}

// writesOfPart names the write of a PART.
func writesOfPart(r *format.Record) []writeOf {
	return []writeOf{{r.Write, extentsOf(int64(r.Logical))}}
}

// wanted reports whether a record is to be written: it is not if something as new is here. If it is, what it
// refers to is here, and stays.
func (s *Store) wanted(o *op, opt AdoptOptions) (bool, error) {
	if len(o.writes) > 0 && !s.take(o) {
		return false, notHere(o)
	}
	if (!opt.Cold || opt.New) && opt.Priority < space.Reclaim && o.rec.Type != format.TypeUpload && len(o.writes) == 0 {
		return true, nil // most likely it is new, and if not, the committer finds out
	}
	rank, err := s.ranks(o)
	if err != nil || rank < 0 {
		s.release(o, false)
		return false, s.readError(err)
	}
	if len(o.writes) == 0 {
		return rank > 0, nil
	}
	staged := false
	for _, w := range o.writes {
		list, here, st, err := s.isHereOrCarried(w)
		if list != nil {
			here = here && !opt.Cold && mayCarry(&o.rec, &o.meta, o.writes)
			o.carries = list
		}
		if err == nil && !here {
			err = notHere(o)
		}
		if err != nil {
			s.release(o, false)
			return false, err
		}
		staged = staged || st
	}
	if rank == 0 && !staged {
		s.release(o, false)
		return false, nil
	}
	return true, nil
}

func notHere(o *op) error {
	return ais.NounErrorf(ais.Precondition, ais.NounPayload, "a %s of %q refers to data that is missing on this mountpath", o.rec.Type, o.rec.Key)
}

// ranks compares a record with what is here in its place: below 0 if that is newer, 0 if it is the same, above
// 0 if the record is newer, or all that is here is lost.
func (s *Store) ranks(o *op) (int, error) {
	rec := &o.rec
	judge := func(modified ais.Stamp, p place) int {
		c := rec.Modified.Compare(modified)
		if c == 0 && s.mayBeLost(p) {
			return 1
		}
		return c
	}
	switch {
	case rec.Type == format.TypeUpload:
		u, ok, err := s.uploadAt(s.db, rec.Write)
		if err != nil || !ok || u.State == uploadUnknown {
			return 1, err
		}
		if u.State == uploadOpen && (s.lost(u.Place) || u.Modified.Less(rec.Modified)) {
			return 1, nil
		}
		return 0, nil // it is open here, or closed
	case rec.Type == format.TypePart:
		u, ok, err := s.uploadAt(s.db, o.meta.Upload)
		if err != nil {
			return 0, err
		}
		if ok && (u.State == uploadCompleted || u.State == uploadAborted) {
			return -1, nil
		}
		p, ok, err := s.partAt(s.db, o.meta.Upload, o.meta.PartNumber)
		if err != nil || !ok {
			return 1, err
		}
		return judge(p.Modified, p.Place), nil
	case rec.Type == format.TypeTombstone && !o.meta.Upload.IsZero():
		u, ok, err := s.uploadAt(s.db, o.meta.Upload)
		if err != nil || !ok || u.State == uploadOpen || u.State == uploadUnknown || u.Place.Size == 0 {
			return 1, err
		}
		return judge(u.Modified, u.Place), nil
	}
	x, at, _, _, err := s.find(s.db, nil, rec.Bucket, string(rec.Key), rec.VersionID(&o.meta))
	if err != nil || at == nowhere {
		return 1, err
	}
	return judge(x.Modified, x.Place), nil
}

// isHere reports whether all extents of a write are here and durable, and whether no entry names them yet.
func (s *Store) isHere(w writeOf) (here, staged bool, err error) { return s.isHereFrom(w, 0) }

// isHereFrom takes the extents before first for granted.
func (s *Store) isHereFrom(w writeOf, first uint32) (here, staged bool, err error) {
	if w.Extents == 0 {
		return true, false, nil
	}
	if s.isDead(s.writes.firstOf(w.ID)) {
		return false, false, nil
	}
	dead, err := s.isKey(s.db, writeKey(nil, spaceTrash, w.ID))
	if err != nil || dead {
		return false, false, s.readError(err)
	}
	for seq := first; seq < w.Extents; seq++ {
		if here, err = s.extentHere(w.ID, seq); err != nil || !here {
			return false, false, err
		}
	}
	staged, err = s.isKey(s.db, writeKey(nil, spaceStaged, w.ID))
	return true, staged, s.readError(err)
}

// take notes that an op will refer to its writes; false if one of them is being taken out.
func (s *Store) take(o *op) bool {
	o.uses = s.writes.use(o.writes)
	return o.uses
}

// release ends take. With named set the batch that is being made names the writes.
func (s *Store) release(o *op, named bool) {
	if o.uses {
		o.uses = false
		s.writes.unuse(o.writes, named)
	}
}

// Missing gives the writes that records refer to and that are not here whole; none for a record in whose
// place something newer is here.
func (s *Store) Missing(records [][]byte) ([]WriteRange, error) { return s.missing(records, false) }

// Lacking is Missing for records that are to take the place of whatever is here, newer or not: see DropName.
func (s *Store) Lacking(records [][]byte) ([]WriteRange, error) { return s.missing(records, true) }

func (s *Store) missing(records [][]byte, always bool) ([]WriteRange, error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	var l []WriteRange
	for _, b := range records {
		o, err := s.wireOp(b)
		if err != nil {
			return nil, err
		}
		if len(o.writes) == 0 {
			continue
		}
		rank, err := s.ranks(o)
		if err != nil {
			return nil, s.readError(err)
		}
		if rank < 0 && !always {
			continue
		}
		for _, w := range o.writes {
			here, _, err := s.isHere(w)
			if err != nil {
				return nil, err
			}
			if !here {
				l = append(l, WriteRange{w.ID, w.Extents})
			}
		}
	}
	return l, nil
}
