package volume

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume/format"
)

// Bounds of one list of places: it is applied in one batch, and what is live of it is moved in one step.
const (
	placesMax      = 512
	placesBytesMax = 32 << 20
)

// IsReference reports whether a record in wire form says where the record lies, in place of its payload.
func IsReference(record []byte) bool {
	rec, _, err := format.DecodeHead(record, 0, 0)
	return err == nil && rec.Type == format.TypeReference
}

// TakeOptions say what references are for.
type TakeOptions struct {
	// Held: only what is here, with just that stamp, is to lie there from now on. Else references come in the place of
	// records, to fill a copy, and are put-if-newer.
	Held   bool
	Copies uint8 // as in AdoptOptions
}

// Take has entries and extents lie in data shards: references in wire form, in any order. It returns when that is durable.
// A reference to something older than what is here changes nothing. What can be taken is, and the first error told; of kind
// Unavailable if a set is not there any more, or is just being let go here.
func (s *Store) Take(ctx context.Context, references [][]byte, o TakeOptions) error {
	return s.takeBy(ctx, references, o, s.submitAll)
}

// takeBy is Take with another way to have the lists written and applied.
func (s *Store) takeBy(ctx context.Context, references [][]byte, o TakeOptions, submit func([]*op) error) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	all := make([]taken, 0, len(references))
	for _, b := range references {
		x, err := s.referred(b)
		if err == nil && !x.at.Volume.Coded() {
			err = ais.Errorf(ais.Invalid, "reference to volume %s, which is not a data shard", x.at.Volume)
		}
		if err != nil {
			return err
		}
		if x.rec.Type == format.TypeExtent && !o.Held {
			if err := s.forgetDead(x.rec.Write); err != nil {
				return err
			}
		}
		if o.Copies != 0 {
			x.copies = o.Copies
		}
		all = append(all, x)
	}
	slices.SortFunc(all, func(a, b taken) int {
		return cmp.Or(cmp.Compare(a.at.Volume, b.at.Volume), cmp.Compare(a.at.Off, b.at.Off))
	})
	all = slices.CompactFunc(all, func(a, b taken) bool { return a.at == b.at })
	var sets [][]taken
	for len(all) > 0 {
		set, _ := all[0].at.Volume.Shard()
		n := 1
		for n < len(all) && sameSet(all[n].at.Volume, set) {
			n++
		}
		sets = append(sets, all[:n])
		all = all[n:]
	}
	return cmp.Or(flow.Map(len(sets), setsAtOnce, func(i int) error {
		set, _ := sets[i][0].at.Volume.Shard()
		return s.takeOfSet(ctx, set, sets[i], o.Held, submit)
	})...)
}

// setsAtOnce is how many sets Take lists concurrently, so that they share syncs. Each large object has a set of its own.
const setsAtOnce = 64

// forgetDead lets a write begin again whose extents came before its slot was given up. No record could name it.
func (s *Store) forgetDead(w ais.WriteID) error {
	if !s.isDead(s.writes.firstOf(w)) {
		return nil
	}
	a := s.lockAdopted(w)
	defer s.unlockAdopted(a)
	if !s.isDead(s.writes.firstOf(w)) { // another call was first
		return nil
	}
	return s.beginAgain(a)
}

func sameSet(v ais.VolumeID, set ais.SetID) bool {
	x, _ := v.Shard()
	return x == set
}

// referred reads a reference.
func (s *Store) referred(b []byte) (x taken, err error) {
	rec, n, err := decodeWire(b)
	if err != nil {
		return x, err
	}
	if rec.Type != format.TypeReference {
		return x, ais.Errorf(ais.Invalid, "a %s record is not a reference", rec.Type)
	}
	to, err := format.DecodeReference(b[n : n+int(rec.Stored)])
	if err != nil {
		return x, err
	}
	x = taken{rec: rec, copies: s.copiesOf(&rec)}
	x.rec.Type, x.rec.Stored, x.rec.PayloadHash = to.Type, to.Stored, to.PayloadHash
	x.at = place{Volume: to.Volume, Off: to.Offset, Size: to.Size, HeadLen: rec.HeadLen()}
	x.meta, err = format.DecodeMeta(rec.Meta)
	return x, err
}

// takeOfSet takes places of one set.
func (s *Store) takeOfSet(ctx context.Context, set ais.SetID, all []taken, held bool, submit func([]*op) error) error {
	release, err := s.hold(ctx, set)
	defer release()
	if err != nil {
		return err
	}
	unclaim, err := s.claims.claim(ctx, all)
	if err != nil {
		return err
	}
	defer unclaim()
	unlock := s.placing.lockShared(set)
	defer unlock()
	if slices.ContainsFunc(all, func(x taken) bool { return castsShadow(x.rec.Type) }) {
		s.taking.Add(1) // a tombstone that takes the place of something found below stays until that is listed
		defer s.taking.Add(-1)
	}
	var ops []*op
	var first error
	for len(all) > 0 {
		v := all[0].at.Volume
		if s.shards.isLeaving(v) {
			return ais.Errorf(ais.Unavailable, "shard %s is being released", v)
		}
		lsn := s.pendingFloors.lsnAbove(s.opt.Clock)
		y := &format.System{Kind: format.SystemPlaces, Volume: v, Bucket: all[0].rec.Bucket}
		var list []taken
		bytes := int64(0)
		for len(all) > 0 && all[0].at.Volume == v && all[0].rec.Bucket == y.Bucket && len(list) < placesMax && bytes < placesBytesMax {
			x := all[0]
			all = all[1:]
			wanted, err := s.wantsPlace(&x, held)
			if err != nil {
				return err
			}
			if !wanted {
				continue
			}
			x.rec.LSN = lsn
			list = append(list, x)
			bytes += x.at.Size
			y.Places = append(y.Places, uint32(x.at.Off/format.Align))
			y.End = uint32((x.at.Off + x.at.Size) / format.Align)
		}
		if len(list) == 0 {
			continue
		}
		if !s.bareLists.Load() {
			y.SetHeads(recordsOfList(list))
		}
		o := s.systemOpAt(y, lsn)
		o.taken, o.held = list, held
		ops = append(ops, o)
		s.unflushed.Add(bytes)
		if len(ops) == laneQueue/64 || len(all) == 0 {
			first = cmp.Or(first, submit(ops))
			ops = nil
		}
	}
	return cmp.Or(first, submit(ops))
}

// submitAll hands ops to the small lane together, so that they share a sync, and waits for all of them.
func (s *Store) submitAll(ops []*op) (first error) {
	for _, o := range ops {
		select {
		case s.small.queue <- o:
		case <-s.finished:
			s.abandon(o)
			o.done <- errStopped()
		}
	}
	for _, o := range ops {
		select {
		case err := <-o.done:
			first = cmp.Or(first, err)
		case <-s.finished:
			return errStopped()
		}
	}
	return first
}

// wantsPlace reports whether a reference would change anything.
func (s *Store) wantsPlace(x *taken, held bool) (bool, error) {
	rec := &x.rec
	if slot := s.opt.Slot(rec.Bucket, string(rec.Key)); slot != rec.Slot && rec.Type != format.TypeExtent {
		return false, ais.Errorf(ais.Invalid, "reference to %q is for slot %d, but the key belongs to slot %d", rec.Key, rec.Slot, slot)
	}
	if err := s.clear(rec.Slot); err != nil {
		return false, err
	}
	if rec.Type == format.TypeExtent {
		old, ok, err := s.extentAt(s.db, rec.Write, rec.Sequence)
		if err != nil || !ok {
			return !held, s.readError(err)
		}
		return old.PayloadHash == rec.PayloadHash && s.prefers(x.at, old.Place), nil
	}
	old, at, _, _, err := s.find(s.db, nil, rec.Bucket, string(rec.Key), rec.VersionID(&x.meta))
	if err != nil || at == nowhere {
		return !held, s.readError(err)
	}
	switch c := rec.Modified.Compare(old.Modified); {
	case c == 0:
		return old.Kind == rowInline && old.PayloadHash == rec.PayloadHash && s.prefers(x.at, old.Place), nil
	default:
		return c > 0 && !held, nil
	}
}

// PackedOf gives references to those of some records that lie in coded sets here, and are the very same. They are named by references
// to where they lie elsewhere.
func (s *Store) PackedOf(references [][]byte) (packed [][]byte, err error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	for _, b := range references {
		x, err := s.referred(b)
		if err != nil {
			return nil, err
		}
		var p place
		if x.rec.Type == format.TypeExtent {
			old, ok, err := s.extentAt(s.db, x.rec.Write, x.rec.Sequence)
			if err != nil {
				return nil, s.readError(err)
			}
			if ok && old.PayloadHash == x.rec.PayloadHash {
				p = old.Place
			}
		} else {
			old, at, _, _, err := s.find(s.db, nil, x.rec.Bucket, string(x.rec.Key), x.rec.VersionID(&x.meta))
			if err != nil {
				return nil, s.readError(err)
			}
			if at != nowhere && old.Kind == rowInline && old.Modified == x.rec.Modified && old.PayloadHash == x.rec.PayloadHash {
				p = old.Place
			}
		}
		if !p.Volume.Coded() {
			continue
		}
		r, _, err := s.referenceAs(disktime.Upkeep, p)
		if errors.Is(err, errMoved) {
			continue // it is being unpacked
		}
		if err != nil {
			return nil, err
		}
		packed = append(packed, r)
	}
	return packed, nil
}

// reference gives a record that lies in a data shard as a REFERENCE in wire form; errMoved: the index knows a newer place.
func (s *Store) reference(p place) ([]byte, format.Record, error) {
	return s.referenceAs(disktime.Client, p)
}

func (s *Store) referenceAs(class disktime.Class, p place) ([]byte, format.Record, error) {
	f := s.acquire(p)
	if f == nil {
		return nil, format.Record{}, s.moved(p)
	}
	defer f.release()
	b := make([]byte, p.HeadLen)
	if err := s.readPlace(f, class, b, p); err != nil {
		return nil, format.Record{}, err
	}
	rec, _, err := format.DecodeHead(b, f.placeID, p.Off)
	if err != nil {
		return nil, rec, s.corruptAt(p, "%w", err)
	}
	return referenceTo(&rec, p), rec, nil
}

// referenceTo forms the reference to a record that lies, or will lie, at a place.
func referenceTo(rec *format.Record, p place) []byte {
	to := format.Reference{Type: rec.Type, Volume: p.Volume, Offset: p.Off, Size: p.Size, Stored: rec.Stored, PayloadHash: rec.PayloadHash}
	payload := to.AppendTo(nil)
	r := *rec
	r.Type, r.LSN, r.Stored = format.TypeReference, 0, format.StoredLen(len(payload))
	r.PayloadHash, _ = format.HashPayload(payload, nil)
	b := format.AppendHead(nil, &r)
	format.Place(b, 0, 0, 0)
	return append(b, payload...)
}
