package target

import (
	"testing"

	"github.com/ais/ais"
)

// The new home fetches the marker, and leaves the large version on its neighbor. Lifecycle rules and undo count the age of
// that version from the marker's time.
func TestBackfillingHomeListsTheTimeOfADeleteMarker(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		b := *s.b
		b.Versioning = ais.VersioningEnabled
		s.b = &b
		old := s.nodes[2].target
		if _, err := old.Put(s.ctx, putRequest(s.b, s.key, content("large", adoptMost+1))); err != nil {
			t.Fatal(err)
		}
		if _, err := old.Delete(s.ctx, &ais.DeleteRequest{Bucket: s.b, Name: s.key}); err != nil {
			t.Fatal(err)
		}
		history, err := old.History(s.ctx, s.b, s.key)
		if err != nil {
			t.Fatal(err)
		}
		s.sleep(2 * stableEvery)
		s.fill(false)
		s.addNode()
		s.wantValue(absent, 3)

		request := &ais.ListRequest{Bucket: s.b, Prefix: s.key, Versions: true, Limit: 10}
		page, err := s.nodes[3].target.list(s.ctx, s.Newest().Version(), request)
		if err != nil || len(page.Entries) < 2 {
			t.Fatalf("got %+v, %v, want the marker and the version", page, err)
		}
		if got, want := page.Entries[0], history.Newest().ModifiedUnix; !got.DeleteMarker || got.ModifiedUnix != want {
			t.Errorf("got %+v, want a marker with the time %d", got, want)
		}
	})
}
