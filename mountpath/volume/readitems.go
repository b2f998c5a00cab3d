package volume

import (
	"context"
	"slices"

	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/volume/format"
)

// ReadItems returns the records of each item, as ReadItem does with references, and reads them in disk order. An item
// that was replaced or cannot be read has no records; ReadItem tells which of the two it is. The records use the
// capacity of buffer as far as it reaches; rest is its unused part.
func (s *Store) ReadItems(ctx context.Context, items []Item, buffer []byte) (records [][][]byte, rest []byte) {
	records = make([][][]byte, len(items))
	if s.enter() != nil {
		return records, buffer
	}
	defer s.leave()
	type located struct {
		item int
		at   place
	}
	order := make([]located, 0, len(items))
	for i := range items {
		if s.clear(s.opt.Slot(items[i].Bucket, items[i].Name)) != nil {
			continue
		}
		if p, ok, err := s.itemPlace(&items[i]); err == nil && ok {
			order = append(order, located{i, p})
		}
	}
	slices.SortFunc(order, func(a, b located) int { return byPlace(a.at, b.at) })
	places := make([]place, len(order))
	for i := range order {
		places[i] = order[i].at
	}
	s.loadPlaces(disktime.Of(ctx), places)
	for _, x := range order {
		if ctx.Err() != nil {
			break
		}
		it := &items[x.item]
		var b []byte
		var rec format.Record
		var err error
		if n := x.at.Size; x.at.Volume.Coded() || n > int64(cap(buffer)) {
			b, rec, err = s.wire(ctx, x.at, true)
		} else {
			b, rec, err = s.readWireInto(disktime.Of(ctx), buffer[:n:n], x.at)
			buffer = buffer[n:n]
		}
		if err != nil || rec.Modified != it.Modified || string(rec.Key) != it.Name {
			continue
		}
		list := [][]byte{b}
		if rec.Type == format.TypeCommit {
			tomb, err := s.closing(&rec)
			if err != nil {
				continue
			}
			if tomb != nil {
				list = append(list, tomb)
			}
		}
		records[x.item] = list
	}
	return records, buffer
}
