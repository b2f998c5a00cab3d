package volume

import (
	"encoding/binary"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
)

// An entry's extents leave the index with it, so the index must know them without the entry's record, which may be damaged by
// then. The row of an entry has its first write. An entry with more has a *write list* in spaceWrites.
//
// Extents that stayed would have no owner: nothing frees or repairs them, and a damaged one keeps its volume in quarantine.
//
// An entry that was indexed without Options.WriteLists gets its list from the next inspection of its volume.

func writeListKey(b []byte, x *row) []byte {
	return append(writeKey(b, spaceWrites, x.First), x.Modified[:]...)
}

func appendWriteList(b []byte, writes []writeOf) []byte {
	for _, w := range writes {
		b = append(b, w.ID[:]...)
		b = binary.LittleEndian.AppendUint32(b, w.Extents)
	}
	return b
}

func decodeWriteList(v []byte, count uint32) ([]writeOf, error) {
	d := decoder{b: v}
	var writes []writeOf
	for len(d.b) > 0 {
		writes = append(writes, writeOf{ID: d.write(), Extents: d.uint32()})
	}
	if d.bad || len(writes) != int(count) {
		return nil, ais.Errorf(ais.Corrupt, "cannot decode a list of %d writes from %d bytes", count, len(v))
	}
	return writes, nil
}

// writeListOf returns nil if an entry has no list.
func (ix *index) writeListOf(r kv.Reader, x *row) ([]writeOf, error) {
	if x.Writes <= 1 {
		return nil, nil
	}
	v, ok, done, err := get(r, writeListKey(nil, x))
	if err != nil || !ok {
		return nil, ix.indexError(err)
	}
	writes, err := decodeWriteList(v, x.Writes)
	if e := done(); err == nil {
		err = ix.indexError(e)
	}
	return writes, err
}

// listsWrites reports whether an entry with so many writes gets a list.
func (o *Options) listsWrites(count int) bool {
	return count > 1 && o.WriteLists != nil && o.WriteLists()
}

func (b *batch) addWriteList(e *row, writes []writeOf) {
	if b.s.opt.listsWrites(len(writes)) {
		b.key = writeListKey(b.key[:0], e)
		b.val = appendWriteList(b.val[:0], writes)
		b.set()
	}
}

func (b *batch) removeWriteList(x *row) {
	if x.Writes > 1 {
		b.key = writeListKey(b.key[:0], x)
		b.del()
	}
}

// freedWith returns the writes that no entry uses once x is removed. It must precede removeEntry.
func (b *batch) freedWith(bucket ais.BucketID, name string, x *row) ([]writeOf, error) {
	if x.Kind != rowCommit || b.usedByOthers(bucket, name, x) {
		return nil, nil
	}
	writes, err := b.s.writeListOf(b.r, x)
	if err != nil || writes != nil {
		return writes, err
	}
	writes, err = b.s.writesOf(x)
	if err != nil { // it has several writes and no list yet: its extents stay until the index is rebuilt
		b.s.event(Event{Kind: EventDamage, Volume: x.Place.Volume, Offset: x.Place.Off, Err: err})
	}
	return writes, nil
}

// completeWriteList adds the list of a live COMMIT if it lacks one.
func (v *inspector) completeWriteList(m *move, payload []byte) error {
	s, rec := v.s, &m.rec
	writes, err := writesNamedBy(rec, payload)
	if err != nil || !s.opt.listsWrites(len(writes)) {
		return err
	}
	x := row{First: writes[0].ID, Modified: rec.Modified}
	if listed, err := s.isKey(v.snap, writeListKey(nil, &x)); err != nil || listed {
		return s.readError(err)
	}
	return s.commitFunc(func(b *batch) error {
		live, err := s.pointsAt(b.r, m)
		if live {
			b.addWriteList(&x, writes)
		}
		return err
	})
}
