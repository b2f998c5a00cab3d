package job

import (
	"slices"

	"github.com/ais/ais"
)

// versionOrder keeps the versions of a key descending from page to page. A target of release 0.5.0 begins a key again if the last page
// has ended at a null version that was deleted or replaced since. A job would take the current version for an old one.
// That remains possible if the null version was the key's first entry, so the home must check before a version goes.
type versionOrder struct {
	last   ais.ListEntry
	lastID ais.VersionID // the last of that key that is not null; null if there was none
}

// withoutRepeats takes the next page, and may change it.
func (o *versionOrder) withoutRepeats(page []ais.ListEntry) []ais.ListEntry {
	if o.last.Version.IsNull() {
		page = slices.DeleteFunc(page, o.precedesNull)
	}
	for _, e := range page {
		if e.Name != o.last.Name || !e.Version.IsNull() {
			o.lastID = e.Version
		}
		o.last = e
	}
	return page
}

// precedesNull reports whether an entry is of the same key as the last one, a null version, and is known not to be older.
func (o *versionOrder) precedesNull(e ais.ListEntry) bool {
	switch {
	case e.Name != o.last.Name:
		return false
	case e.Version.IsNull():
		return true
	case o.lastID.IsNull(): // neither its id nor its time tells the place of a null version
		return false
	}
	return !ais.Stamp(e.Version).Less(ais.Stamp(o.lastID))
}
