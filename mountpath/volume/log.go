package volume

import (
	"bytes"
	"cmp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/volume/format"
)

// Item names one thing that a store holds. It is defined in package format, which pure packages may import.
type Item = format.Item

// ItemKind is what an Item is.
type ItemKind = format.ItemKind

// The kinds of items.
const (
	ItemEntry     = format.ItemEntry
	ItemMarker    = format.ItemMarker
	ItemTombstone = format.ItemTombstone
	ItemUpload    = format.ItemUpload
	ItemPart      = format.ItemPart
	ItemClosed    = format.ItemClosed
)

// Log gives up to limit items of a slot that are stamped later than after, in the order of their stamps,
// and whether there are more. A page is of one moment; what is written meanwhile comes with a later page if
// its stamp is later.
func (s *Store) Log(slot ais.Slot, copies uint8, after ais.Stamp, limit int) (items []Item, more bool, err error) {
	return s.LogWithout(nil, slot, copies, after, limit)
}

// LogWithout is Log without the items that another store has too. Those cost no lookup of their keys.
func (s *Store) LogWithout(other *Store, slot ais.Slot, copies uint8, after ais.Stamp, limit int) (items []Item, more bool, err error) {
	if other != nil {
		if err := other.enter(); err != nil {
			return nil, false, err
		}
		defer other.leave()
		if err := other.clear(slot); err != nil {
			return nil, false, err
		}
	}
	if err := s.enter(); err != nil {
		return nil, false, err
	}
	defer s.leave()
	if err := s.clear(slot); err != nil {
		return nil, false, err
	}
	snap := s.db.NewSnapshot()
	items, more, err = s.log(snap, other, slot, copies, after, limit)
	if e := snap.Close(); err == nil {
		err = s.indexError(e)
	}
	return items, more, s.readError(err)
}

func (s *Store) log(r kv.Reader, other *Store, slot ais.Slot, copies uint8, after ais.Stamp, limit int) (items []Item, more bool, err error) {
	prefix := logKey(nil, slot, copies, ais.Stamp{})[:4]
	it, err := r.NewIter(append(logKey(nil, slot, copies, after), 0),
		successor(bytes.Clone(prefix)))
	if err != nil {
		return nil, false, s.indexError(err)
	}
	for valid := it.First(); valid; valid = it.Next() {
		if other != nil {
			theirs, _ := other.valueAt(it.Key()) // after an error the item is listed
			if bytes.Equal(theirs, it.Value()) {
				continue
			}
		}
		if len(items) == limit {
			more = true
			break
		}
		// The row cache cannot serve a snapshot, but a row with the stamp of the log entry is the one that it has.
		l, ok, e := s.loggedAt(s.db, it.Value())
		if e != nil || !ok || l.kind != logEntry || !bytes.HasSuffix(it.Key(), l.row.Modified[:]) {
			if l, ok, err = s.loggedAt(r, it.Value()); err != nil {
				break
			}
		}
		if ok {
			items = append(items, l.item())
		}
	}
	if err == nil {
		err = s.indexError(it.Error())
	}
	if e := it.Close(); err == nil {
		err = s.indexError(e)
	}
	return items, more, err
}

// valueAt returns a copy of the value of a key in the index, or nil.
func (ix *index) valueAt(key []byte) ([]byte, error) {
	value, ok, done, err := get(ix.db, key)
	if err != nil || !ok {
		return nil, ix.indexError(err)
	}
	value = bytes.Clone(value)
	return value, ix.indexError(done())
}

// item is a row as other copies are told of it.
func (l *logged) item() Item {
	switch l.kind {
	case logUpload, logClosed:
		u := &l.upload
		it := Item{Kind: ItemUpload, Copies: u.Copies, Bucket: u.Bucket, Name: u.Name, Upload: l.id, Modified: u.Modified, Created: u.Modified}
		if l.kind == logClosed {
			it.Kind = ItemClosed
		}
		return it
	case logPart:
		p := &l.part
		return Item{Kind: ItemPart, Copies: l.upload.Copies, Bucket: l.bucket, Name: l.name, Upload: l.id, Part: l.number,
			Modified: p.Modified, Created: p.Modified, Size: p.Size, Hash: p.PayloadHash}
	}
	return rowItem(l.bucket, l.name, &l.row)
}

func rowItem(bucket ais.BucketID, name string, x *row) Item {
	it := Item{Kind: ItemEntry, Copies: x.Copies, Bucket: bucket, Name: name, Version: x.version(), Modified: x.Modified,
		Created: x.Created, Size: x.Size, Hash: x.PayloadHash}
	if x.stub() {
		it.Size = 0 // it has no payload to move
	}
	switch x.Kind {
	case rowMarker:
		it.Kind = ItemMarker
	case rowTomb:
		it.Kind = ItemTombstone
	}
	return it
}

// NameItems gives all that the store holds of a name: versions newest first, tombstones, open uploads with
// their parts, closed uploads, and parts whose upload is not here. A name can have any number of versions, so requests
// use NamePage or ItemsLike.
func (s *Store) NameItems(bucket ais.BucketID, name string) ([]Item, error) {
	return s.itemsOfName(bucket, name, func(snap kv.Reader) ([]logged, error) { return s.rowsOf(snap, bucket, name) })
}

// itemsOfName gives the rows of a name that read finds in a snapshot.
func (s *Store) itemsOfName(bucket ais.BucketID, name string, read func(snap kv.Reader) ([]logged, error)) ([]Item, error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	if err := s.clear(s.opt.Slot(bucket, name)); err != nil {
		return nil, err
	}
	snap := s.db.NewSnapshot()
	rows, err := read(snap)
	s.counters.nameRows.Add(int64(len(rows)))
	if e := snap.Close(); err == nil {
		err = s.indexError(e)
	}
	if err != nil {
		return nil, s.readError(err)
	}
	var l []Item
	for i := range rows {
		if rows[i].kind != logUpload || rows[i].upload.State != uploadUnknown {
			l = append(l, rows[i].item())
		}
	}
	return l, nil
}

// rowsOf gives all rows of a name, in the order of NameItems.
func (s *Store) rowsOf(r kv.Reader, bucket ais.BucketID, name string) (l []logged, err error) {
	cur, ok, err := s.rowAt(r, currentKey(nil, bucket, name))
	if err != nil {
		return nil, err
	}
	if ok {
		l = append(l, logged{kind: logEntry, bucket: bucket, name: name, at: asCurrent, row: cur})
	}
	entries := func(prefix []byte, at where) error {
		return s.forPrefix(r, prefix, func(_, v []byte) error {
			x, err := decodeRow(v)
			l = append(l, logged{kind: logEntry, bucket: bucket, name: name, at: at, row: x})
			return err
		})
	}
	if s.isVersioned(bucket) {
		if err := entries(versionPrefix(nil, bucket, name), asVersion); err != nil {
			return nil, err
		}
	}
	if s.isBuried(bucket) {
		if err := entries(appendEscaped(appendBucket(nil, spaceTomb, bucket), name), asTomb); err != nil {
			return nil, err
		}
	}
	uploads, err := s.uploadsOf(r, bucket, name)
	return append(l, uploads...), err
}

// uploadsOf gives the rows of the uploads of a name, and of their parts.
func (s *Store) uploadsOf(snap kv.Reader, bucket ais.BucketID, name string) (rows []logged, err error) {
	uploads := func(kind, space byte) error {
		return s.forPrefix(snap, appendEscaped(appendBucket(nil, space, bucket), name), func(k, _ []byte) error {
			if len(k) < 16 {
				return ais.Errorf(ais.Corrupt, "cannot decode upload key %x", k)
			}
			return s.uploadRows(snap, kind, ais.WriteID(k[len(k)-16:]), &rows)
		})
	}
	if err = uploads(logUpload, spaceUpload); err == nil {
		err = uploads(logClosed, spaceClosed)
	}
	if err == nil {
		err = s.unopenedRows(snap, bucket, name, &rows)
	}
	return rows, err
}

// uploadRows appends the row of an upload, and of an open one those of its parts.
func (s *Store) uploadRows(r kv.Reader, kind byte, id ais.WriteID, l *[]logged) error {
	u, ok, err := s.uploadAt(r, id)
	if err != nil || !ok {
		return err
	}
	*l = append(*l, logged{kind: kind, bucket: u.Bucket, name: u.Name, id: id, upload: u})
	if kind == logClosed {
		return nil
	}
	var failed error
	err = s.forParts(r, id, 0, func(number uint32, p *partRow) bool {
		part := logged{kind: logPart, bucket: u.Bucket, name: u.Name, id: id, upload: u, number: number, part: *p}
		part.upload.Copies, failed = s.partCopies(r, &u, p.Modified)
		*l = append(*l, part)
		return failed == nil
	})
	return cmp.Or(err, failed)
}

// forPrefix calls fn for every key that begins with prefix.
func (ix *index) forPrefix(r kv.Reader, prefix []byte, fn func(k, v []byte) error) error {
	it, err := r.NewIter(prefix, successor(bytes.Clone(prefix)))
	if err != nil {
		return ix.indexError(err)
	}
	for valid := it.First(); valid && err == nil; valid = it.Next() {
		err = fn(it.Key(), it.Value())
	}
	if err == nil {
		err = ix.indexError(it.Error())
	}
	if e := it.Close(); err == nil {
		err = ix.indexError(e)
	}
	return err
}
