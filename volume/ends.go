package volume

import (

	"github.com/ais/ais"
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
	Bytes int64 // 0 if the volume may become shorter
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
		case row.Limit > 0 || f.leaving.Load() || row.State == StateUnlinking || row.State == StateMissing:
			ends.Unsealed[f.id] = End{}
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
		return gaps[0].from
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

// keepsItsEnd reports whether a volume has no footer, no known damage, and no reason to become shorter.
func (r *volRow) keepsItsEnd() bool {
	return (r.State == StateOpen || r.State == StateClosed) && r.Limit == 0
}

// FallsShort reports whether the store was opened with less than it had before, apart from the damage that it knows.
func (s *Store) FallsShort(before Ends) bool {
	for _, f := range s.volumes.active() {
		row, _ := f.known()
		if row.keepsItsEnd() && f.size > 0 && f.fallsShort(&row, before) {
			return true
		}
	}
	for id, end := range before.Unsealed {
		if end.Bytes > headerEnd && s.vanishedWithItsList(id, before.LSN) {
			return true
		}
	}
	return false
}

// vanishedWithItsList reports whether a volume is gone that existed at an LSN, and that no list names. The first list to
// name a small volume lies in it.
func (s *Store) vanishedWithItsList(id ais.VolumeID, existed ais.LSN) bool {
	if s.file(id) != nil || s.enter() != nil {
		return false
	}
	defer s.leave()
	removed, err := s.isKey(s.db, noticeKey(id))
	list := s.facts.List()
	if existed != 0 && list.LSN > existed { // a later list has replaced the notice of its removal
		return false
	}
	listed := list.Volumes
	return err == nil && !removed && (len(listed) == 0 || listed[len(listed)-1] < id)
}

// fallsShort is FallsShort for a volume of a past life.
func (f *file) fallsShort(row *volRow, before Ends) bool {
	if end, listed := before.Unsealed[f.id]; listed {
		tornWithin := end.Open && row.Untorn > 0 && row.Untorn < end.Bytes
		return f.size < end.Bytes || tornWithin
	}
	if f.id > before.SealedTo {
		return false
	}
	sealed, err := f.hasFooter() // the index may be older than the footer
	return err == nil && !sealed
}
