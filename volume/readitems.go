package volume

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais/disk"
	"github.com/ais/ais/volume/format"
)

// cacheProbeEvery: ReadItems announces its reads to the kernel if one in so many is not cached. An announcement costs as
// much as a cached read.
const cacheProbeEvery = 8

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
	slices.SortFunc(order, func(a, b located) int {
		return cmp.Or(cmp.Compare(a.at.Volume, b.at.Volume), cmp.Compare(a.at.Off, b.at.Off))
	})
	cached := true
	for i := 0; cached && i < len(order); i += cacheProbeEvery {
		s.withFile(order[i].at, func(f disk.File) { cached = disk.Cached(f, order[i].at.Off) })
	}
	for i := 0; !cached && i < len(order); i++ {
		s.withFile(order[i].at, func(f disk.File) { disk.Prefetch(f, order[i].at.Off, order[i].at.Size) })
	}
	for _, x := range order {
		if ctx.Err() != nil {
			break
		}
		it := &items[x.item]
		var b []byte
		var rec format.Record
		var err error
		if n := x.at.Size; x.at.Volume.Coded() || n > int64(cap(buffer)) {
			b, rec, err = s.wire(x.at, true)
		} else {
			b, rec, err = s.readWireInto(buffer[:n:n], x.at)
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

// withFile calls use with the volume of a record, unless that is in a coded set or cannot be opened.
func (s *Store) withFile(p place, use func(disk.File)) {
	f := s.file(p.Volume)
	if p.Volume.Coded() || f == nil || !f.acquireAt(p.Off) {
		return
	}
	defer f.release()
	if h, err := f.reader(); err == nil {
		use(h.File)
		h.release()
	}
}
