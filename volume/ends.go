package volume

import "github.com/ais/ais"

// Ends says how far the volumes of a store were durable at one moment. A volume that has lost its last records looks like
// one whose last write was torn, and the index knows better only after a flush. Ends that were kept elsewhere tell the two apart.
type Ends struct {
	// SealedTo is the newest sealed volume. Each older one that Unsealed omits was sealed too.
	SealedTo ais.VolumeID
	Unsealed map[ais.VolumeID]End
}

// End is the durable part of a volume without a footer.
type End struct {
	Bytes int64 // 0 if the volume may become shorter
	Open  bool  // no write in it was torn: this process has written all of it, or recovery has read it
}

// Ends returns the current ends. It does not wait for the disk.
func (s *Store) Ends() Ends { return s.volumes.ends() }

func (t *volumeTable) ends() Ends {
	t.mu.Lock()
	defer t.mu.Unlock()
	ends := Ends{SealedTo: t.sealedTo, Unsealed: map[ais.VolumeID]End{}}
	for _, f := range t.ranks[rankActive] {
		row, _ := f.known()
		switch {
		case row.State == StateSealed:
			ends.SealedTo = max(ends.SealedTo, f.id)
		case row.keepsItsEnd() && row.Untorn > 0:
			ends.Unsealed[f.id] = End{Bytes: row.Untorn, Open: true}
		case row.keepsItsEnd():
			ends.Unsealed[f.id] = End{Bytes: row.IndexedTo, Open: row.State == StateOpen}
		default:
			ends.Unsealed[f.id] = End{}
		}
	}
	return ends
}

// extendUntorn adds a surveyed tail to the part of its volume that has no torn write.
func (t *tail) extendUntorn() {
	row := &t.f.row
	switch {
	case t.from != headerEnd && t.from != row.Untorn: // an earlier recovery has surveyed it
	case len(t.gaps) == 0:
		row.Untorn = t.to
	case t.gaps[0].to == t.to:
		row.Untorn = t.gaps[0].from
	default:
		row.Untorn = 0
	}
}

// keepsItsEnd reports whether a volume has no footer, no known damage, and no reason to become shorter.
func (r *volRow) keepsItsEnd() bool {
	return (r.State == StateOpen || r.State == StateClosed) && r.Limit == 0
}

// FallsShort reports whether the store was opened with less than it had before, apart from the damage that it knows.
func (s *Store) FallsShort(before Ends) bool {
	for _, f := range s.volumes.active() {
		row, _ := f.known()
		if row.keepsItsEnd() && f.size > 0 && f.fallsShort(before) {
			return true
		}
	}
	return false
}

// fallsShort is FallsShort for a volume of a past life.
func (f *file) fallsShort(before Ends) bool {
	if end, listed := before.Unsealed[f.id]; listed {
		tornWithin := end.Open && f.tornAt > 0 && f.tornAt < end.Bytes
		return f.size < end.Bytes || tornWithin
	}
	if f.id > before.SealedTo {
		return false
	}
	sealed, err := f.hasFooter() // the index may be older than the footer
	return err == nil && !sealed
}
