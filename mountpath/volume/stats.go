package volume

import (
	"slices"

	"github.com/ais/ais/mountpath/space"
)

// Stats is a snapshot of a store for people and metrics. Sizes are bytes.
type Stats struct {
	Total, Free, Reserve int64 // of the filesystem
	Index                int64
	IndexSeparate        bool // the index is on a separate device
	Refusing             bool // a client's write was refused for lack of space within the last minute
	Volumes              int
	Quarantined, Missing int
	Records              int64
	Live, Dead, Tombs    int64
	Waiting              int64 // emptied volumes and freed shards that stay for a copy that may be under way
	Packed, PackedBytes  int64 // live records that lie in coded sets
	Vacuumed, Reclaimed  int64 // volumes removed, and their bytes, since the start
	Torn, Damaged        int64 // findings since the start
	Pending              int
	Doubted              int // slots with keys in doubt: see Doubts
	Shortfall            *Shortfall
	EarlyEnds            EarlyEnds
	Failed               bool
}

// Stats returns running totals. It does not wait for the disk.
func (s *Store) Stats() Stats {
	x := Stats{Total: s.space.Total(), Free: s.space.Free(), Reserve: s.space.Reserved(), Index: s.space.indexBytes.Load(),
		Vacuumed: s.counters.vacuumed.Load(), Reclaimed: s.counters.reclaimed.Load(),
		Torn: s.counters.torn.Load(), Damaged: s.counters.damaged.Load(), Failed: s.failed.Load(), IndexSeparate: s.place.separate}
	x.Refusing = slices.ContainsFunc(s.space.Shortages(), func(w space.Shortage) bool { return w.Priority == space.Client })
	volumes, sum := s.volumes.totals()
	x.Volumes = volumes
	x.Doubted = s.Doubts().Count()
	x.Quarantined = int(sum.quarantined)
	x.Missing = int(sum.missing)
	x.Records = sum.records
	x.Live = sum.live
	x.Dead = sum.dead
	x.Tombs = sum.tombs
	x.Waiting = s.Loans().Kept()
	x.Shortfall = s.Shortfall()
	x.EarlyEnds = s.early.recent(s)
	coded := s.shards.total()
	x.Packed = coded.records
	x.PackedBytes = coded.live
	s.pendingMu.Lock()
	x.Pending = len(s.pending)
	s.pendingMu.Unlock()
	return x
}

// Volumes gives what is known of every volume, in order of id.
func (s *Store) Volumes() []VolumeInfo {
	var l []VolumeInfo
	for _, f := range s.fileList() {
		row, dead := f.known()
		l = append(l, VolumeInfo{ID: f.id, State: row.State.String(), Class: row.Class.String(), End: row.End, Live: row.Live,
			Dead: dead, Tombs: row.Tombs, Records: row.Count, VacuumTo: row.VacuumTo, Limit: row.Limit})
	}
	return l
}

// TombstonesAdded counts the tombstones that volumes have got since the store opened.
func (s *Store) TombstonesAdded() uint64 { return s.counters.tombstones.Load() }

// Tombstones is the bytes of tombstones that no agreed purge covers.
func (s *Store) Tombstones() int64 { return s.volumes.tombsAfter(s.purgedTo()) }
