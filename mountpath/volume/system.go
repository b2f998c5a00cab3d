package volume

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// systemRow is a system record in the index: where it lies, its LSN, and its payload.
type systemRow struct {
	Place   place
	LSN     ais.LSN
	Payload []byte
}

// systemKey is where the index has a system record: by its subject, so that the newest takes the place of the
// one before; one that has many subjects by its own LSN.
func systemKey(b []byte, y *format.System, record ais.LSN) []byte {
	b = append(b, spaceSystem, byte(y.Kind))
	switch y.Kind {
	case format.SystemFloor, format.SystemPurge, format.SystemFloors, format.SystemPurges, format.SystemMarks, format.SystemNameFloor, format.SystemClaims:
		b = binary.BigEndian.AppendUint64(b, uint64(record))
	case format.SystemLimit, format.SystemVolumeGone, format.SystemLoss:
		b = binary.BigEndian.AppendUint64(b, uint64(y.Volume))
	case format.SystemPlaces:
		b = binary.BigEndian.AppendUint64(b, uint64(y.Volume))
		b = binary.BigEndian.AppendUint64(b, uint64(record))
	}
	return b
}

func decodeSystemRow(v []byte) (systemRow, error) {
	d := decoder{b: v}
	x := systemRow{Place: d.place(), LSN: ais.LSN(d.uint64())}
	if d.bad {
		return x, ais.Errorf(ais.Corrupt, "cannot decode system row of %d bytes", len(v))
	}
	x.Payload = slices.Clone(d.b)
	return x, nil
}

func (b *batch) systemRowAt(key []byte) (systemRow, bool, error) {
	var room cachedRow
	v, err := b.s.copyRow(b.r, key, &room)
	if err != nil || len(v) == 0 {
		return systemRow{}, false, err
	}
	x, err := decodeSystemRow(v)
	return x, err == nil, err
}

// applySystem indexes a system record: the newest of its subject, by LSN. Records that it leaves without any
// subject go.
func (b *batch) applySystem(r *format.Record, payload []byte, p place) error {
	y, err := format.DecodeSystem(payload)
	if err != nil {
		return err
	}
	if y.Kind == format.SystemPlaces {
		return b.applyList(&y, r.LSN, payload, p)
	}
	key := systemKey(nil, &y, r.LSN)
	old, ok, err := b.systemRowAt(key)
	if err != nil {
		return err
	}
	if ok {
		if r.LSN < old.LSN || r.LSN == old.LSN && !b.givesWay(old.Place, p) {
			return nil
		}
		b.unlive(old.Place, false)
	}
	gone, keep := b.s.facts.Apply(&y, r.LSN)
	for _, x := range gone {
		if err := b.dropSystem(systemKey(nil, &format.System{Kind: x.Kind}, x.LSN)); err != nil {
			return err
		}
	}
	if keep {
		b.setSystem(&y, p, r.LSN, payload)
		b.enlive(p, false, ais.Stamp{})
	}
	return b.takeEffect(&y, r.LSN)
}

// takeEffect does what a system record asks of the rest of the index.
func (b *batch) takeEffect(y *format.System, record ais.LSN) error {
	switch y.Kind {
	case format.SystemLimit:
		if f := b.s.file(y.Volume); f != nil {
			f.row.Limit = int64(y.Offset)
			b.touch(f)
		}
	case format.SystemFloor:
		slots := &ais.SlotSet{}
		slots.Add(y.Slot)
		b.startDrop(slots, y.All, record)
	case format.SystemFloors:
		b.startDrop(y.Slots, y.All, record)
	case format.SystemNameFloor:
		if y.OfVersion {
			return b.dropVersion(y.Bucket, y.Name, y.VersionID)
		}
		return b.dropName(y.Bucket, y.Name)
	case format.SystemVolumeGone:
		if y.Volume.Coded() {
			return b.resumeRelease(y.Volume, record)
		}
		return b.dropIfBeforeList(y.Volume, record)
	case format.SystemVolumeList:
		// A full list is newer than every notice that a volume has gone.
		return b.dropGone(record)
	}
	return nil
}

// setSystem writes the row of a system record.
func (b *batch) setSystem(y *format.System, p place, lsn ais.LSN, payload []byte) {
	b.key = systemKey(b.key[:0], y, lsn)
	b.val = p.append(b.val[:0])
	b.val = binary.LittleEndian.AppendUint64(b.val, uint64(lsn))
	b.val = append(b.val, withoutHeads(y, payload)...)
	b.set()
}

// dropSystem takes a system record out of the index that says nothing any more.
func (b *batch) dropSystem(key []byte) error {
	x, ok, err := b.systemRowAt(key)
	if err != nil || !ok {
		return err
	}
	b.key = append(b.key[:0], key...)
	b.del()
	b.unlive(x.Place, false)
	if key[1] == byte(format.SystemPlaces) {
		b.setDeadList(ais.VolumeID(binary.BigEndian.Uint64(key[2:])), x.Place.Volume, true)
	}
	return nil
}

// dropIfBeforeList is dropGone for a notice that is applied after a newer list, which may name its volume again.
func (b *batch) dropIfBeforeList(volume ais.VolumeID, notice ais.LSN) error {
	list, ok, err := b.systemRowAt(systemKey(nil, &format.System{Kind: format.SystemVolumeList}, 0))
	if err != nil || !ok || list.LSN < notice {
		return err
	}
	return b.dropSystem(noticeKey(volume))
}

// dropGone forgets notices of removed volumes older than a full list. For those of data shards see reviewNotice.
func (b *batch) dropGone(before ais.LSN) error {
	it, err := b.r.NewIter(noticeKey(0), noticeKey(firstShard))
	if err != nil {
		return b.s.indexError(err)
	}
	for valid := it.First(); valid; valid = it.Next() {
		var x systemRow
		if x, err = decodeSystemRow(it.Value()); err != nil {
			break
		}
		if x.LSN < before {
			b.key = append(b.key[:0], it.Key()...)
			b.del()
			b.unlive(x.Place, false)
		}
	}
	if e := it.Close(); err == nil {
		err = b.s.indexError(e)
	}
	return err
}

// dead reports whether a record lies below a floor: of its slot, of its bucket in it, of its name. Extents
// never do; who names them decides.
func (s *Store) dead(r *format.Record) bool {
	if r.Type == format.TypeSystem || r.Type == format.TypeExtent {
		return false
	}
	return s.facts.Dead(r.Slot, r.Bucket, r.Key, r.LSN, r.Modified) || s.ofDeadVersion(r)
}

// loadSystem reads the system rows into memory, except those about data shards.
func (s *Store) loadSystem() error {
	learn := func(_, v []byte) error {
		x, err := decodeSystemRow(v)
		if err != nil {
			return err
		}
		y, err := format.DecodeSystem(x.Payload)
		if err != nil {
			return err
		}
		s.facts.Apply(&y, x.LSN)
		return nil
	}
	kind := func(k format.SystemKind) []byte { return []byte{spaceSystem, byte(k)} }
	return errors.Join(
		s.forRange(kind(0), noticeKey(firstShard), learn),
		s.forRange(kind(format.SystemVolumeGone+1), kind(format.SystemPlaces), learn),
		s.forRange(kind(format.SystemPlaces+1), []byte{spaceSystem + 1}, learn))
}
