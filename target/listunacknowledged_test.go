package target

import (
	"testing"

	"github.com/ais/ais"
)

// The home had written the key to its own disk only. Its backfill will drop it, so no listing may show it before.
func TestListingOmitsWhatOnlyTheBackfillingHomeHas(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.fill(false)
		lost := s.links.drop(writeMessages, 2, 1)
		s.startWrite(2, s.sibling, "interrupted", ais.Condition{})
		s.kill(2)
		lost.lift()
		s.revive(2)
		page, err := s.nodes[2].target.list(s.ctx, s.Newest().Version(), &ais.ListRequest{Bucket: s.b, Limit: 10})
		if err != nil || len(page.Entries) != 1 || page.Entries[0].Name != s.key {
			t.Errorf("got %+v, %v, want only %s", page, err, s.key)
		}
	})
}
