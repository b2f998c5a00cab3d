package target

import (
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/volume"
)

// Node 1 returns with an abort that the new home never received. Until its backfill has dropped that, it confirms the
// upload's parts without storing them. One arrives after the home has listed the key for the drop.
func TestBackfillFetchesThePartsThatAnUnacknowledgedAbortHasHidden(t *testing.T) {
	const fetchTime = 4 * scriptStep
	for name, pending := range map[string]time.Duration{"acknowledged": 0, "pending during the drop": fetchTime + scriptStep} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 4, 4, func(s *script) {
				u, err := s.nodes[4].target.CreateUpload(s.ctx, s.b, s.key, ais.Attributes{})
				if err != nil {
					t.Fatal(err)
				}
				s.links.drop(writeMessages, 4, 3)
				s.links.drop(writeMessages, 4, 2)
				s.start(func() (string, error) { return "", s.nodes[4].target.Abort(s.ctx, s.b, s.key, u.ID) })
				s.kill(4, 1)
				s.awaitBackfill(2)
				s.fill(false)
				s.revive(1)
				s.links.fetchDelay.Store(int64(fetchTime))
				s.fill(true)
				s.await("node 1 fetches", time.Minute, func() bool { return s.links.fetches.Load() > 0 })

				slow := s.links.hold(writeMessages, 3, 2)
				part := s.start(func() (string, error) {
					_, err := s.nodes[3].target.PutPart(s.ctx, partRequest(s.b, u, 1, 100, 'a'))
					return "part", err
				})
				s.sleep(pending)
				slow.lift()
				s.wantAcknowledged(part)
				s.awaitBackfill(1)
				if got := s.stored(1); !slices.ContainsFunc(got, func(it volume.Item) bool { return it.Part == 1 }) {
					t.Errorf("node 1 is in sync with %+v, want the part too", got)
				}
			})
		})
	}
}
