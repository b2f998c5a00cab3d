package volume

import (
	"context"
	"errors"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
)

// copiesOf returns the copy count under which a stamped record is logged.
func (s *Store) copiesOf(r *format.Record) uint8 {
	if s.opt.CopiesAt == nil {
		return s.opt.Copies(r.Bucket)
	}
	return s.opt.CopiesAt(r.Bucket, ais.MapVersion(r.Modified.MapVersion()))
}

// stamp gives a record its stamp and the copy count that belongs to that stamp.
func (s *Store) stamp(o *op) {
	for {
		key := slotKey{o.rec.Slot, o.copies}
		o.rec.Modified = s.slots.stamp(key, s.opt.Clock)
		if o.copies = s.copiesOf(&o.rec); o.copies == key.copies {
			return
		}
		s.slots.landed(key, o.rec.Modified)
	}
}

// partCopies returns the copy count under which a part is logged. It differs from that of the upload if the
// bucket's policy changed while the upload was open.
func (s *Store) partCopies(r kv.Reader, u *uploadRow, modified ais.Stamp) (uint8, error) {
	for copies := uint8(1); copies <= ais.CopiesMax; copies++ {
		if copies == u.Copies || s.HeldCounts()&(1<<copies) == 0 {
			continue
		}
		if found, err := s.isKey(r, logKey(nil, u.Slot, copies, modified)); found || err != nil {
			return copies, err
		}
	}
	return u.Copies, nil
}

func (b *batch) unlogPart(u *uploadRow, id ais.WriteID, number uint32, p *partRow) error {
	copies, err := b.s.partCopies(b.r, u, p.Modified)
	if err == nil {
		b.unlogUploadItem(u.Slot, copies, id, number, p.Modified)
		b.count(u.Slot, u.Bucket, ais.Usage{UploadBytes: -p.Size})
	}
	return err
}

// ItemsBefore returns up to limit items of a bucket in a slot that were stamped before a map version.
func (s *Store) ItemsBefore(slot ais.Slot, bucket ais.BucketID, before ais.MapVersion, limit int) (items []Item, err error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	if err := s.clear(slot); err != nil {
		return nil, err
	}
	prefix, full := []byte{spaceLog, byte(slot >> 8), byte(slot)}, errors.New("the page is full")
	snap := s.db.NewSnapshot()
	err = s.forPrefix(snap, prefix, func(k, v []byte) error {
		var stamp ais.Stamp
		if copy(stamp[:], k[len(prefix)+1:]); ais.MapVersion(stamp.MapVersion()) >= before {
			return nil
		}
		if len(v) >= 25 && v[0] == logEntry { // saves the row lookup for other buckets
			if of, _, _ := decodeLogEntry(v); of != bucket {
				return nil
			}
		}
		l, ok, err := s.loggedAt(snap, v)
		if err != nil || !ok || l.bucket != bucket {
			return err
		}
		if items = append(items, l.item()); len(items) == limit {
			return full
		}
		return nil
	})
	if closed := snap.Close(); err == nil || errors.Is(err, full) {
		err = s.indexError(closed)
	}
	return items, s.readError(err)
}

// PrepareRewrite forms a record that equals an item except for its stamp. Large payloads stay in their extents.
// The result is nil if a newer record has replaced the item.
func (t *Tx) PrepareRewrite(ctx context.Context, it Item) (*Pending, error) {
	read := t.s.opt.Clock.LSN()
	records, err := t.s.ReadItem(ctx, it, false)
	if err != nil || len(records) == 0 {
		return nil, err
	}
	old, err := t.s.wireOp(records[0])
	if err != nil {
		return nil, err
	}
	o := t.op(old.rec.Type)
	o.rec.Flags, o.rec.Logical, o.rec.Write = old.rec.Flags, old.rec.Logical, old.rec.Write
	o.meta, o.payload, o.writes = old.meta, old.payload, old.writes
	if it.Kind == ItemEntry || it.Kind == ItemMarker {
		o.meta.Created = it.Created
	}
	if err := t.form(o, space.Restore); err != nil {
		return nil, err
	}
	if t.s.facts.GivenUp(t.slot, t.bucket, read) {
		t.s.abandon(o)
		return nil, ais.Errorf(ais.StaleMap, "slot %d has left this mountpath", t.slot)
	}
	p := &Pending{s: t.s, o: o}
	p.wire = append(p.Records(), records[1:]...)
	return p, nil
}

// Restamp gives a record another stamp. When the entry was created, and its version id, stay.
func Restamp(r []byte, stamp ais.Stamp) ([]byte, error) {
	h, n, err := format.DecodeHead(r, 0, 0)
	if err != nil {
		return nil, ais.Errorf(ais.Corrupt, "record from another replica: %w", err)
	}
	meta, err := format.DecodeMeta(h.Meta)
	if err != nil {
		return nil, ais.Errorf(ais.Corrupt, "record from another replica: %w", err)
	}
	if meta.Created.IsZero() && (h.Type == format.TypePut || h.Type == format.TypeCommit) {
		meta.Created = h.Modified
	}
	h.Modified = stamp
	h.Meta = format.AppendMeta(nil, &meta)
	out := format.AppendHead(make([]byte, 0, len(r)+64), &h)
	format.Place(out, 0, 0, 0)
	return append(out, r[n:]...), nil
}
