package volume

import (
	"bytes"
	"cmp"
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/volume/format"
)

// LostItems gives what the store holds of a slot and cannot read: where damage is known, in a missing volume, or because the
// index has not all that it names. Adopting them anew, from another copy, puts sound ones in their place.
func (s *Store) LostItems(slot ais.Slot) (items []Item, err error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	if err := s.clear(slot); err != nil {
		return nil, err
	}
	snap := s.db.NewSnapshot()
	prefix := []byte{spaceLog, byte(slot >> 8), byte(slot)}
	err = s.forPrefix(snap, prefix, func(_, v []byte) error {
		l, ok, err := s.loggedAt(snap, v)
		if err != nil || !ok {
			return err
		}
		if lost, err := s.isLost(snap, &l); err != nil || !lost {
			return err
		}
		items = append(items, l.item())
		return nil
	})
	if e := snap.Close(); err == nil {
		err = s.indexError(e)
	}
	return items, s.readError(err)
}

// WithIntactRecords returns those of some lost items whose own record is not known to be lost, so that only extents are.
// It reads only the index.
func (s *Store) WithIntactRecords(lost []Item) (items []Item, _ error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	for i := range lost {
		p, present, err := s.itemPlace(&lost[i])
		if err != nil {
			return nil, s.readError(err)
		}
		if present && !s.lost(p) {
			items = append(items, lost[i])
		}
	}
	return items, nil
}

// loggedAmong returns those of the slots that have a row in the slot log. The digests cannot tell, because they do not
// count closed uploads.
func (ix *index) loggedAmong(slots *ais.SlotSet) (*ais.SlotSet, error) {
	logged := &ais.SlotSet{}
	it, err := ix.db.NewIter([]byte{spaceLog}, []byte{spaceLog + 1})
	if err != nil {
		return nil, ix.indexError(err)
	}
	for slot := range slots.All() {
		if prefix := []byte{spaceLog, byte(slot >> 8), byte(slot)}; it.SeekGE(prefix) && bytes.HasPrefix(it.Key(), prefix) {
			logged.Add(slot)
		} else if it.Error() != nil {
			break
		}
	}
	return logged, ix.indexError(it.Close())
}

// isLost reports whether a row's record, or an extent that it names, cannot be read.
func (s *Store) isLost(r kv.Reader, l *logged) (bool, error) {
	var writes []writeOf
	switch l.kind {
	case logUpload, logClosed:
		return l.upload.Place.Size > 0 && s.lost(l.upload.Place), nil
	case logPart:
		if s.lost(l.part.Place) {
			return true, nil
		}
		writes = []writeOf{{l.part.Write, extentsOf(l.part.Size)}}
	default:
		if s.lost(l.row.Place) {
			return true, nil
		}
		if l.row.Kind == rowCommit {
			var err error
			if writes, err = s.writesOf(&l.row); ais.IsKind(err, ais.Corrupt) {
				_ = s.corruptRead(&l.row, l.bucket, l.name, err) // only known damage is replaced by an equal record
				return true, nil
			} else if err != nil {
				return false, err
			}
		}
	}
	for _, w := range writes {
		for seq := range w.Extents {
			x, ok, err := s.extentAt(r, w.ID, seq)
			if err != nil || !ok || s.lost(x.Place) {
				return true, err
			}
		}
	}
	return false, nil
}

// writesNamedBy returns the writes of a COMMIT or PART. Other records name none.
func writesNamedBy(rec *format.Record, payload []byte) ([]writeOf, error) {
	switch rec.Type {
	case format.TypePart:
		return []writeOf{{rec.Write, extentsOf(int64(rec.Logical))}}, nil
	case format.TypeCommit:
		parts, err := format.DecodeCommit(payload)
		return writesOfParts(parts), err
	}
	return nil, nil
}

// missingExtents counts the extents that a record names and the index lacks.
func (s *Store) missingExtents(r kv.Reader, rec *format.Record, payload []byte) (missing int, err error) {
	writes, err := writesNamedBy(rec, payload)
	if err != nil {
		return 0, err
	}
	for _, w := range writes {
		for seq := range w.Extents {
			_, ok, err := s.extentAt(r, w.ID, seq)
			if err != nil {
				return 0, s.readError(err)
			}
			if !ok {
				missing++
			}
		}
	}
	return missing, nil
}

// Restate writes anew what the index alone tells wholly: a delete marker, the tombstone of a version, or that an upload is closed,
// whose record is lost and of which no other copy is left. What a completed upload became is not told again: it counts as
// aborted, and to complete it once more finds no upload. Of anything else it is an error of kind Precondition.
func (s *Store) Restate(ctx context.Context, it Item) error {
	r := format.Record{Type: format.TypeTombstone, Slot: s.opt.Slot(it.Bucket, it.Name), Bucket: it.Bucket, Modified: it.Modified, Key: []byte(it.Name)}
	var m format.Meta
	switch it.Kind {
	case ItemMarker:
		r.Type, r.Flags = format.TypePut, format.FlagDeleteMarker
		if it.Created != it.Modified {
			m.Created = it.Created
		}
	case ItemTombstone:
		if m.Version = it.Version; it.Version.IsNull() && it.Created != it.Modified {
			m.Created = it.Created
		}
	case ItemClosed:
		r.Flags, m.Upload = format.FlagUploadAborted, it.Upload
	default:
		return ais.Errorf(ais.Precondition, "cannot rewrite %q: its data is lost", it.Name)
	}
	if it.Kind != ItemClosed && it.Version.IsNull() {
		r.Flags |= format.FlagNullVersion
	}
	m.ModifiedUnix = s.opt.clusterNow()
	r.Meta = format.AppendMeta(nil, &m)
	wire := format.AppendHead(nil, &r)
	format.Place(wire, 0, 0, 0)
	done := make(chan error, 1)
	s.Adopt([][]byte{wire}, AdoptOptions{Copies: it.Copies, Repairs: &it}, func(err error) { done <- err })
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ais.Errorf(ais.Canceled, "rewrite %q: %w", it.Name, context.Cause(ctx))
	}
}

// RestateFacts writes the system records anew that are lost: the index has their whole content.
func (s *Store) RestateFacts() error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	var lost []systemRow
	err := s.forRange([]byte{spaceSystem}, []byte{spaceSystem + 1}, func(_, v []byte) error {
		x, err := decodeSystemRow(v)
		if err == nil && s.lost(x.Place) {
			lost = append(lost, x)
		}
		return err
	})
	if err != nil {
		return s.readError(err)
	}
	for i := range lost {
		y, err := format.DecodeSystem(lost[i].Payload)
		if err != nil {
			return s.readError(err)
		}
		if y.Kind == format.SystemPlaces {
			y.HasHeads = false // the index has none: CompleteLists adds them
			err = s.rewriteList(&y, lost[i].LSN)
		} else {
			err = s.submit(s.systemOpAt(&y, lost[i].LSN))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// dropLostOrphans gives up the unreadable extents that no entry names. No repair replaces them, so they would keep their
// volume in quarantine. A writer that still needs one has to send it again.
func (s *Store) dropLostOrphans(ctx context.Context) error {
	var failed error
	s.dropIdle(0, func(w ais.WriteID) (lost bool) {
		err := s.forPrefix(s.db, writeKey(nil, spaceExtent, w), func(_, v []byte) error {
			x, err := decodeExtentRow(v)
			lost = lost || err == nil && s.lost(x.Place)
			return err
		})
		failed = cmp.Or(failed, err)
		return lost
	})
	if failed != nil {
		return s.readError(failed)
	}
	return s.reap(ctx)
}

// readmit takes a volume out of quarantine, so that it can be emptied.
func (s *Store) readmit(f *file) error {
	return s.commitFunc(func(b *batch) error {
		if f.row.State == StateQuarantined {
			f.row.State = StateClosed
			b.touch(f)
		}
		return nil
	})
}

// WasRecord reports whether what is left of an entry's head proves that it had the attributes of a record in wire form.
func (s *Store) WasRecord(it Item, record []byte) bool {
	if s.enter() != nil {
		return false
	}
	defer s.leave()
	rec, _, err := format.DecodeHead(record, 0, 0)
	if err != nil {
		return false
	}
	x, at, _, _, err := s.find(s.db, nil, it.Bucket, it.Name, it.Version)
	if err != nil || at == nowhere || x.Modified != rec.Modified || x.PayloadHash != rec.PayloadHash {
		return false
	}
	f := s.acquire(x.Place)
	if f == nil {
		return false
	}
	defer f.release()
	rec.LSN = x.LSN
	stored := make([]byte, x.Place.HeadLen)
	return f.readFullAs(disktime.Client, stored, x.Place.Off) == nil && format.WasHead(stored, &rec, f.placeID, x.Place.Off)
}
