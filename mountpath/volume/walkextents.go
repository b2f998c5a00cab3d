package volume

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/volume/format"
)

// ExtentID names one extent of a write.
type ExtentID struct {
	Write    ais.WriteID
	Sequence uint32
}

// Extents returns the first extents of a list, at least one, as ReadExtent does with references. One that is gone or
// unreadable is nil. The buffer is used as in Step.
func (w Walker) Extents(ctx context.Context, ids []ExtentID, buffer []byte) ([][]byte, error) {
	return unlessAbandoned(w.s, func() ([][]byte, error) {
		places, err := w.locate(ids, len(buffer))
		if err != nil {
			return nil, w.s.readError(err)
		}
		w.s.loadPlaces(disktime.Of(ctx), places)
		heads := listedHeads{s: w.s, class: disktime.Of(ctx)}
		records := make([][]byte, len(places))
		for i, at := range places {
			var b []byte
			var rec format.Record
			switch {
			case at.Size == 0:
				continue
			case at.Volume.Coded():
				b, rec, err = heads.reference(at)
			default:
				b, rec, err = w.s.readWireInto(disktime.Of(ctx), cutBuffer(&buffer, at.Size), at)
			}
			if err == nil && rec.Type == format.TypeExtent && ids[i] == (ExtentID{rec.Write, rec.Sequence}) {
				records[i] = b
			}
		}
		return records, nil
	})
}

// locate returns the places of as many extents as one pass reads. That of a missing one is zero.
func (w Walker) locate(ids []ExtentID, roomBytes int) ([]place, error) {
	var places []place
	var pass diskPass
	for _, id := range ids {
		x, found, err := w.s.extentAt(w.s.db, id.Write, id.Sequence)
		if err != nil {
			return nil, err
		}
		if found && !x.Place.Volume.Coded() {
			if pass.full(x.Place, roomBytes) {
				break
			}
			pass.add(x.Place)
		}
		places = append(places, x.Place)
	}
	return places, nil
}

// listedHeads forms references from the store's location lists. Reading a head from its shard costs a seek on another node.
type listedHeads struct {
	s     *Store
	class disktime.Class
	known map[place]format.Record
}

// reference is Store.reference.
func (h *listedHeads) reference(at place) ([]byte, format.Record, error) {
	if _, ok := h.known[at]; !ok {
		h.readListOf(at)
	}
	rec, ok := h.known[at]
	if !ok || h.s.lost(at) {
		return h.s.reference(at)
	}
	return referenceTo(&rec, at), rec, nil
}

// readListOf learns the heads in the list that names a place, if it can.
func (h *listedHeads) readListOf(at place) {
	var list place
	err := h.s.forPrefix(h.s.db, placesKey(nil, at.Volume), func(_, value []byte) error {
		row, err := decodeSystemRow(value)
		if err != nil {
			return err
		}
		y, err := format.DecodeSystem(row.Payload)
		if y.HasHeads && slices.Contains(y.Places, uint32(at.Off/format.Align)) {
			list = row.Place
		}
		return err
	})
	f := h.s.file(list.Volume)
	if err != nil || f == nil || !f.acquireAt(list.Off) {
		return
	}
	defer f.release()
	h.s.loadPlaces(h.class, []place{list})
	listed, _ := h.s.readHeads(list) // the shard has the heads too
	if h.known == nil {
		h.known = map[place]format.Record{}
	}
	for i := range listed {
		h.known[listed[i].at] = listed[i].rec
	}
}
