package target

import (
	"slices"

	"github.com/ais/ais"
)

// tagged returns what a tag search shows of a key whose current version may be on another target. If that version does not match,
// the entry is a placeholder that hides an outdated local match; dropUnmatched removes it afterwards.
func (f *finding) tagged(r *ais.ListRequest) ([]ais.ListEntry, error) {
	entries := f.entries(r)
	if len(entries) > 0 {
		o, err := f.stat(&entries[0].Version)
		if err != nil && !ais.IsKind(err, ais.NotFound) {
			return nil, err
		}
		if err == nil && r.Tags.Matches(o.Attributes.Tags) {
			return entries, nil
		}
	}
	return []ais.ListEntry{{Name: f.o.name, DeleteMarker: true}}, nil
}

func dropUnmatched(p *ais.ListPage) {
	p.Entries = slices.DeleteFunc(p.Entries, func(e ais.ListEntry) bool { return e.DeleteMarker })
}
