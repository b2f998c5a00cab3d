package listmerge

import (
	"testing"

	"github.com/ais/ais"
)

func TestPageEndsWithAPositionInPlaceOfNull(t *testing.T) {
	first := &ais.ListPage{Entries: []ais.ListEntry{{Name: "a"}, {Name: "a", Version: ais.VersionID{14: 1, 15: 0xff}}, {Name: "b"}, {Name: "c"}},
		Truncated: true, Next: "c", NextVersion: ais.VersionID{9}}
	second := &ais.ListPage{Entries: []ais.ListEntry{{Name: "d"}}}
	for i, want := range []ais.VersionID{{14: 2}, {14: 1, 15: 0xff}, EndOfKey(), {9}} {
		r := &ais.ListRequest{Versions: true, Limit: i + 1}
		if got := PagesOf(r, []*ais.ListPage{first, second}); got.Next != first.Entries[i].Name || got.NextVersion != want {
			t.Errorf("after entry %d: got %q %s, want %s", i, got.Next, got.NextVersion, want)
		}
		r.Tags = ais.ArchiveFilter(ais.ArchiveReleased)
		if got := PagesOf(r, []*ais.ListPage{first, second}); got.NextVersion != first.Entries[i].Version {
			t.Errorf("by archive state, after entry %d: got %s, want its version id", i, got.NextVersion)
		}
	}
}
