package volume

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/volume/format"
)

// DropName makes all records of a name that are here and stamped up to upTo dead, and puts the given ones (in
// wire form, as a witness has them) in their place, all or nothing. What they refer to must be here; else the
// error is of kind Precondition, noun payload, and nothing was written. upTo is the newest stamp that the
// caller has seen of the name here: what has come since stays. Adopt meanwhile refuses records up to it as StaleMap.
//
// The records become durable first and stay pending, then the floor of the name; one batch then shows both. A
// crash between the two leaves the records to be merged as any others, and the floor undone.
func (s *Store) DropName(ctx context.Context, bucket ais.BucketID, name string, upTo ais.Stamp, records [][]byte) error {
	tx, err := s.Begin(ctx, bucket, name)
	if err != nil {
		return err
	}
	defer tx.End()
	return tx.DropName(upTo, records)
}

// DropName is Store.DropName for who has the latch of the name.
func (t *Tx) DropName(upTo ais.Stamp, records [][]byte) error {
	return t.drop(format.System{UpTo: upTo}, records)
}

// drop writes a floor of the name, of which y has the extent, and the records that take the place of the dead.
func (t *Tx) drop(y format.System, records [][]byte) error {
	s, bucket, name, upTo := t.s, t.bucket, t.name, y.UpTo
	covers := func(r *format.Record) bool {
		return r.Bucket == bucket && string(r.Key) == name && !upTo.Less(r.Modified)
	}
	lsn, end := s.pendingFloors.begin(s.opt.Clock, covers) // before those of the records, which it does not cover
	defer end()
	first, err := s.replacement(bucket, name, records)
	if err != nil {
		return err
	}
	if first != nil {
		first.hold, first.done = true, make(chan error, 1)
		if err := s.submit(first); err != nil {
			return err
		}
	}
	y.Kind, y.Bucket, y.Name, y.LSN = format.SystemNameFloor, bucket, name, lsn
	floor := s.systemOpAt(&y, lsn)
	floor.hold = true
	if err := s.submit(floor); err != nil {
		s.giveBack(first)
		return err
	}
	invariant.Mark(s.opt.Logger, invariant.Event{Step: invariant.KeyDropped})
	return s.show(floor, first)
}

// replacement makes the chain of records that take the place of a name's.
func (s *Store) replacement(bucket ais.BucketID, name string, records [][]byte) (first *op, err error) {
	var last *op
	fail := func(err error) (*op, error) {
		for o := first; o != nil; o = o.also {
			s.release(o, false)
		}
		return nil, err
	}
	for _, b := range records {
		o, err := s.wireOp(b)
		if err != nil {
			return fail(err)
		}
		if o.rec.Bucket != bucket || string(o.rec.Key) != name {
			return fail(ais.Errorf(ais.Invalid, "found a record of %q, expected %q", o.rec.Key, name))
		}
		if first == nil {
			first = o
		} else {
			last.also = o
		}
		last = o
		if len(o.writes) == 0 {
			continue
		}
		if !s.take(o) {
			return fail(notHere(o))
		}
		for _, w := range o.writes {
			here, _, err := s.isHere(w)
			if err == nil && !here {
				err = notHere(o)
			}
			if err != nil {
				return fail(err)
			}
		}
	}
	return first, nil
}

// show applies a floor of a name and what takes the place of its records, in one batch.
func (s *Store) show(floor, first *op) error {
	s.takePending(floor)
	floor.hold = false
	if first != nil {
		s.takePending(first)
		first.hold = false
		floor.also = first
	}
	select {
	case s.commits <- &unit{ops: []*op{floor}}:
	case <-s.finished:
		return errStopped()
	}
	select {
	case err := <-floor.done:
		return err
	case <-s.finished:
		return errStopped()
	}
}

// giveBack shows records that are durable, and in whose place nothing died: they are merged as any others.
func (s *Store) giveBack(first *op) {
	if first == nil || !s.takePending(first) {
		return
	}
	first.hold = false
	select {
	case s.commits <- &unit{ops: []*op{first}}:
	case <-s.finished:
	}
}

// dropName takes the rows of a name out of the index that lie below a floor.
func (b *batch) dropName(bucket ais.BucketID, name string) error {
	rows, err := b.s.rowsOf(b.r, bucket, name)
	if err != nil {
		return err
	}
	slot := b.s.opt.Slot(bucket, name)
	var uploads []*logged // last, when it is known which of their parts stay
	for i := range rows {
		l := &rows[i]
		if !b.s.facts.Dead(slot, bucket, []byte(name), l.lsn(), l.modified()) {
			continue
		}
		if l.kind == logUpload {
			uploads = append(uploads, l)
			continue
		}
		if err := b.dropRow(slot, l); err != nil {
			return err
		}
	}
	for _, l := range uploads {
		if err := b.dropOpening(l.id, &l.upload); err != nil {
			return err
		}
	}
	return b.liftCurrent(bucket, name)
}

// unopenedRows appends the uploads of a name whose UPLOAD is not here, and their parts.
func (s *Store) unopenedRows(r kv.Reader, bucket ais.BucketID, name string, l *[]logged) error {
	return s.forPrefix(r, unclosedUploads.prefix(), func(k, _ []byte) error {
		id := ais.WriteID(k[2:])
		u, ok, err := s.uploadAt(r, id)
		if err != nil || !ok || u.State != uploadUnknown || u.Bucket != bucket || u.Name != name {
			return err
		}
		return s.uploadRows(r, logUpload, id, l)
	})
}

// dropOpening takes the UPLOAD of an upload out of the index. The parts that are left wait for another, as in a replay.
func (b *batch) dropOpening(id ais.WriteID, u *uploadRow) error {
	if u.State == uploadOpen {
		b.unlistUpload(id, u)
	}
	hasParts, err := b.s.hasParts(b.r, id)
	if err != nil {
		return err
	}
	if hasParts {
		b.putUpload(id, &uploadRow{State: uploadUnknown, Copies: u.Copies, Bucket: u.Bucket, Name: u.Name, Slot: u.Slot})
	} else {
		b.deleteUpload(id)
	}
	return nil
}

// liftCurrent makes the newest version of a name current that has lost its current one, or whose delete marker
// has gone.
func (b *batch) liftCurrent(bucket ais.BucketID, name string) error {
	_, ok, err := b.s.rowAt(b.r, currentKey(nil, bucket, name))
	if err != nil || ok {
		return err
	}
	next, ok, err := b.s.newestVersion(b.r, bucket, name, ais.Stamp{})
	if err != nil || !ok || !next.live() {
		return err
	}
	b.delVersion(bucket, name, &next)
	b.putEntry(bucket, name, asCurrent, &next)
	b.count(b.s.opt.Slot(bucket, name), bucket, ais.Usage{Objects: +1})
	return nil
}
