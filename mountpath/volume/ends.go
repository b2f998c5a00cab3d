package volume

import (
	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/internal/evidence"
)

// Ends says how far the volumes of a store were durable at one moment. A volume that has lost its last records looks like
// one whose last write was torn, and the index knows better only after a flush. Ends that were kept elsewhere tell the two apart.
type Ends struct {
	// SealedTo is the newest sealed volume. Each older one that Unsealed omits was sealed too.
	SealedTo ais.VolumeID
	Unsealed map[ais.VolumeID]End
	// LSN is below that of each later record, or 0 if it is unknown. That includes the notice of the removal of each
	// volume whose end is not 0.
	LSN ais.LSN
}

// End is the durable part of a volume without a footer.
type End struct {
	Bytes int64 // 0 if the volume is being removed
	Open  bool  // no write in it was torn: this process has written all of it, or recovery has read it
}

// Ends returns the current ends. It does not wait for the disk.
func (s *Store) Ends() Ends { return s.volumes.ends(s.opt.Clock) }

func (t *volumeTable) ends(clock *Clock) Ends {
	t.mu.Lock()
	defer t.mu.Unlock()
	// Taken under the lock, the LSN follows the creation of each volume that gets an end, and precedes its removal.
	ends := Ends{SealedTo: t.sealedTo, Unsealed: map[ais.VolumeID]End{}, LSN: clock.LSN()}
	for _, f := range t.ranks[rankActive] {
		row, _ := f.known()
		switch {
		case row.State == StateSealed, row.State == StateQuarantined && row.Footer > 0:
			ends.SealedTo = max(ends.SealedTo, f.id)
		case f.leaving.Load() || row.State == StateUnlinking:
			ends.Unsealed[f.id] = End{}
		case row.Limit > 0: // only a rebuilt index is held to it, and may take a later shortening for a loss
			ends.Unsealed[f.id] = End{Bytes: min(row.Limit, row.IndexedTo)}
		case row.Untorn > 0:
			ends.Unsealed[f.id] = End{Bytes: row.Untorn, Open: true}
		default:
			ends.Unsealed[f.id] = End{Bytes: row.IndexedTo}
		}
	}
	return ends
}

// untornTo is where the first gap of a scan begins, or the end of the scan.
func untornTo(gaps []gap, end int64) int64 {
	if len(gaps) > 0 {
		return gaps[0].From
	}
	return end
}

// learnUntorn completes the row of a volume that a release up to 0.4.0 has closed.
func (s *Store) learnUntorn(f *file, untorn int64) error {
	return s.commitFunc(func(b *batch) error {
		if s.file(f.id) == f && f.row.State == StateClosed {
			f.row.Untorn = untorn
			b.touch(f)
		}
		return nil
	})
}

// evidence returns what a row says about its volume's existence and end.
func (v *volRow) evidence() *evidence.Row {
	return &evidence.Row{
		Unlinking:   v.State == StateUnlinking,
		Records:     v.Count,
		IndexedTo:   coveredTo(v),
		KeepsItsEnd: (v.State == StateOpen || v.State == StateClosed) && v.Limit == 0,
		Untorn:      v.Untorn,
	}
}

// of returns what the ends say about one volume.
func (e Ends) of(id ais.VolumeID) evidence.Tick {
	end, unsealed := e.Unsealed[id]
	return evidence.Tick{Unsealed: unsealed, Bytes: end.Bytes, Untorn: end.Open, SealedTo: e.SealedTo, LSN: e.LSN}
}

// FallsShort reports whether the store was opened with less than it had before, apart from the damage that it knows.
func (s *Store) FallsShort(before Ends) bool {
	for _, f := range s.volumes.active() {
		if f.fallsShort(before) {
			return true
		}
	}
	for id := range before.Unsealed {
		if s.vanished(id, before) {
			return true
		}
	}
	return false
}

// vanished is FallsShort for a volume that the store may not know.
func (s *Store) vanished(id ais.VolumeID, before Ends) bool {
	if s.file(id) != nil || s.enter() != nil {
		return false
	}
	defer s.leave()
	gone, err := s.isKey(s.db, noticeKey(id)) // before the list, which may replace the notice
	if err != nil {
		return false
	}
	return evidence.Weigh(evidence.Volume{ID: id, List: s.facts.List(), Gone: gone, Tick: before.of(id)}).FallsShort
}

// fallsShort is FallsShort for a volume that the store knows.
func (f *file) fallsShort(before Ends) bool {
	row, _ := f.known()
	known := evidence.Volume{ID: f.id, File: &evidence.File{Size: f.size}, Row: row.evidence(), Tick: before.of(f.id)}
	if evidence.Weigh(known).NeedsFooter {
		sealed, err := f.hasFooter()
		known.File.NoFooter = err == nil && !sealed
	}
	return evidence.Weigh(known).FallsShort
}
