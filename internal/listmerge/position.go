package listmerge

import (
	"slices"

	"github.com/ais/ais"
)

// A listing of versions continues below a stamp. The id of a version is such a position even after the version is deleted,
// but null is not. A page that ends with a null version names a stamp in its place.

// EndOfKey returns the position after all versions of a key.
func EndOfKey() ais.VersionID { return ais.VersionID{len(ais.VersionID{}) - 1: 1} }

// ByPosition reports whether a listing continues at a position. One by archive state goes by version ids.
func ByPosition(r *ais.ListRequest) bool { return r.Versions && r.Tags == nil }

// positionAfter returns the position after entry i of a page. Entries do not carry the stamp of a null version, so
// it is taken from what follows.
func positionAfter(p *ais.ListPage, i int) ais.VersionID {
	e := &p.Entries[i]
	last := i == len(p.Entries)-1
	switch {
	case e.IsPrefix || !e.Version.IsNull():
		return e.Version
	case !last && p.Entries[i+1].Name == e.Name:
		return above(p.Entries[i+1].Version)
	case last && p.Truncated && p.Next == e.Name:
		return p.NextVersion
	}
	return EndOfKey()
}

// above returns the lowest position that v is below.
func above(v ais.VersionID) ais.VersionID {
	for i := range slices.Backward(v[:]) {
		if v[i]++; v[i] != 0 {
			break
		}
	}
	return v
}
