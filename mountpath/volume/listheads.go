package volume

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/volume/format"
)

// A location list has the heads of the records that it names, so recovery and the release of a shard read no shard.

func recordsOfList(list []taken) []format.Record {
	records := make([]format.Record, len(list))
	for i := range list {
		records[i] = list[i].rec
	}
	return records
}

// withoutHeads returns the payload of a system record as the index keeps it. Heads stay in the volumes: every start reads
// all system rows.
func withoutHeads(y *format.System, payload []byte) []byte {
	if len(y.Heads) == 0 {
		return payload
	}
	short := *y
	short.Heads = nil
	return format.AppendSystem(nil, &short)
}

// recordsOf returns the records at y.Places, which are some or all of an indexed location list. It reads their heads
// from the shard only if the list is bare or unreadable, or vacuum has just moved it.
func (s *Store) recordsOf(y *format.System, list *systemRow) ([]taken, error) {
	f := s.file(list.Place.Volume)
	if !y.HasHeads || f == nil || !f.acquireAt(list.Place.Off) {
		return s.readList(y, list.LSN)
	}
	all, err := s.readHeadsIn(f, list.Place)
	f.release()
	all = slices.DeleteFunc(all, func(x taken) bool {
		_, asked := slices.BinarySearch(y.Places, uint32(x.at.Off/format.Align))
		return !asked || x.at.Volume != y.Volume || x.rec.LSN != list.LSN
	})
	if err != nil || len(all) != len(y.Places) {
		return s.readList(y, list.LSN)
	}
	return all, nil
}

// readHeads returns the records that the location list at p names.
func (s *Store) readHeads(p place) ([]taken, error) { return s.readHeadsIn(s.file(p.Volume), p) }

func (s *Store) readHeadsIn(f *file, p place) ([]taken, error) {
	w := &window{f: f, to: p.Off + p.Size, size: int(p.Size), strict: true}
	list, payload, err := w.record(p.Off, true)
	if err != nil {
		return nil, err
	}
	y, err := format.DecodeSystem(payload)
	if err != nil {
		return nil, err
	}
	records, err := y.DecodeHeads()
	if err != nil {
		return nil, err
	}
	all := make([]taken, len(records))
	for i, rec := range records {
		all[i], err = s.listedAt(y.Volume, int64(y.Places[i])*format.Align, rec, list.LSN)
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// listedHead returns the head of an erasure-coded object from its location list, if that is faster than its shard.
// It decodes the whole list.
func (s *Store) listedHead(r *row, name string) (format.Record, bool) {
	if !r.Place.Volume.Coded() || s.opt.SlowShards == nil || !s.opt.SlowShards() {
		return format.Record{}, false
	}
	heads := listedHeads{s: s, class: disktime.Client}
	heads.readListOf(r.Place)
	rec, ok := heads.known[r.Place]
	return rec, ok && string(rec.Key) == name && rec.Modified == r.Modified
}

// listedAt describes the record at an offset of a data shard, which the list with the given LSN names.
func (s *Store) listedAt(shard ais.VolumeID, off int64, rec format.Record, list ais.LSN) (taken, error) {
	rec.LSN = list
	meta, err := format.DecodeMeta(rec.Meta)
	at := place{Volume: shard, Off: off, Size: rec.Size(), HeadLen: rec.HeadLen()}
	return taken{rec: rec, meta: meta, at: at, copies: s.copiesOf(&rec)}, err
}
