package feed

import (
	"slices"

	"github.com/ais/ais"
)

//go:generate ../../.ci/tool msgp -io=false -tests=false
//msgp:replace Position with:[18]byte
//msgp:replace ais.VersionID with:[16]byte
//msgp:replace ais.ChangeKind with:uint8

// Run is all the entries of a source after some position and up to Through, in order.
type Run struct {
	Entries []Entry  `msg:"entries"`
	Through Position `msg:"through"` // End if the source has no more
}

// Entry is an ais.Change at a position.
type Entry struct {
	Position     Position       `msg:"position"`
	Name         string         `msg:"name"`
	Version      ais.VersionID  `msg:"version"`
	Kind         ais.ChangeKind `msg:"kind"`
	Deleted      bool           `msg:"deleted"`
	Current      ais.VersionID  `msg:"current"`
	Size         int64          `msg:"size"`
	Sum          [16]byte       `msg:"sum"`
	Parts        uint32         `msg:"parts"`
	ModifiedUnix int64          `msg:"modified"`
}

// SetCurrent records the current object of the entry's key; nil means that there is none.
func (e *Entry) SetCurrent(o *ais.Object) {
	if e.Deleted = o == nil; e.Deleted {
		o = &ais.Object{}
	}
	e.Current, e.Size, e.ModifiedUnix = o.Version, o.Size, o.ModifiedUnix
	e.Sum, e.Parts = o.Attributes.ETag.Sum, o.Attributes.ETag.Parts
}

func (e *Entry) change() ais.Change {
	return ais.Change{Name: e.Name, Version: e.Version, Kind: e.Kind, Stamp: e.Position.Stamp(), Deleted: e.Deleted, Current: e.Current, Size: e.Size,
		ETag: ais.ETag{Sum: e.Sum, Parts: e.Parts}, ModifiedUnix: e.ModifiedUnix}
}

// Merge joins runs that begin at the same position into one of at most limit entries. limit must be positive.
func Merge(limit int, runs ...Run) Run {
	all := Run{Through: End()}
	for _, r := range runs {
		all.Entries, all.Through = append(all.Entries, r.Entries...), Min(all.Through, r.Through)
	}
	slices.SortFunc(all.Entries, func(a, b Entry) int { return a.Position.Compare(b.Position) })
	all.Entries = slices.CompactFunc(all.Entries, func(a, b Entry) bool { return a.Position == b.Position })
	if len(all.Entries) > limit {
		all.Through = Min(all.Through, all.Entries[limit-1].Position)
	}
	all.EndAt(all.Through)
	return all
}

// EndAt drops what is after a position.
func (r *Run) EndAt(p Position) {
	r.Through = Min(r.Through, p)
	r.Entries = slices.DeleteFunc(r.Entries, func(e Entry) bool { return r.Through.Less(e.Position) })
}
