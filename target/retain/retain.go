package retain

import (
	"sort"
	"time"

	"github.com/ais/ais"
)

// Version is a version or a delete marker, with its place among those of its key.
type Version struct {
	ID     ais.VersionID
	Marker bool
	Oldest bool       // the key has nothing older
	Next   *Successor // nil if the key has nothing newer
}

// Successor is the version or delete marker that has replaced another.
type Successor struct {
	ID           ais.VersionID
	ModifiedUnix int64 // milliseconds
}

// hidesNothing reports whether the key is absent at the same times with and without v.
func (v Version) hidesNothing() bool { return v.Marker && v.Oldest }

// Snapshots returns the snapshots that need v. The slice is a part of b.Snapshots.
func (v Version) Snapshots(b *ais.Bucket) []ais.Snapshot {
	first, end := v.span(b)
	return b.Snapshots[first:end]
}

// span returns the bounds of Snapshots in b.Snapshots.
func (v Version) span(b *ais.Bucket) (first, end int) {
	firstAfter := func(id ais.VersionID) int {
		return sort.Search(len(b.Snapshots), func(i int) bool { return b.Snapshots[i].Cut.Follows(id) })
	}
	switch first = firstAfter(v.ID); {
	case v.hidesNothing():
		return 0, 0
	case v.Next == nil:
		return first, len(b.Snapshots)
	default:
		return first, max(first, firstAfter(v.Next.ID))
	}
}

// Undoable reports whether the undo of the bucket needs v.
func (v Version) Undoable(b *ais.Bucket, now time.Time) bool {
	if b.Undo() == 0 || v.hidesNothing() {
		return false
	}
	return v.Next == nil || now.Before(b.UndoEnd(v.Next.ModifiedUnix))
}

const howToErase = "; an administrator can erase it with 'ais rm --erase' or x-amz-bypass-governance-retention"

// CheckDelete refuses to delete a version that is needed. An administrator who erases it passes undo, but no snapshot.
func (v Version) CheckDelete(b *ais.Bucket, now time.Time, erase bool) error {
	if in := v.Snapshots(b); len(in) > 0 {
		return ais.NounErrorf(ais.Denied, ais.NounRetained, "the version is part of snapshot %s@%s", b.Name, in[0].Name)
	}
	switch {
	case erase || !v.Undoable(b, now):
		return nil
	case v.Next == nil:
		return ais.NounErrorf(ais.Denied, ais.NounRetained, "bucket %q has undo, so the newest version of a key cannot be deleted by its id; 'ais bucket rollback' brings back an older one"+howToErase, b.Name)
	}
	until := b.UndoEnd(v.Next.ModifiedUnix).UTC().Format(time.RFC3339)
	return ais.NounErrorf(ais.Denied, ais.NounRetained, "bucket %q has undo, which keeps the version until %s"+howToErase, b.Name, until)
}
