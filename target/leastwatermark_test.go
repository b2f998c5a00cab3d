package target

import (
	"errors"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// Node 3 has two local replicas. The second has been away, and is given a record that was never acknowledged. That is below
// the commit watermark of the first, from which the backfill could otherwise start.
func TestBackfillStartsAtTheLeastWatermarkOfItsDisks(t *testing.T) {
	runScript(t, 3, 4, func(s *script) {
		s.b = &ais.Bucket{ID: s.b.ID, Name: s.b.Name, Policy: s.b.Policy, MinCopies: 1}
		blocked := s.links.drop(writeMessages, 3, 1)
		alsoBlocked := s.links.drop(writeMessages, 3, 2)
		s.startPut(3, "stranded")
		stranded := s.intercepted(blocked).Records
		s.kill(3)
		blocked.lift()
		alsoBlocked.lift()
		s.advanceWatermark()
		s.revive(3)
		s.settleMap()
		s.wantConverged("old", 3, 2, 1)

		s.fill(false)
		second := orderOf(s.nodes[3].target, s.slot(s.key))[1]
		s.nodes[3].target.Disks().Fail(second.Path.ID, errors.New("the test fails it"))
		s.sleep(townLife)
		s.must(orderOf(s.nodes[3].target, s.slot(s.key))[0].Store().Flush()) // with its watermark
		s.kill(3)
		s.advanceWatermark()
		s.revive(3)
		returned := s.nodes[3].target.disks.Replicas(s.slot(s.key), 4)[1].Store()
		s.must(copyAcross(s.ctx, returned, returned, stranded))
		s.awaitBackfill(3)

		want := s.stampOf(1, volume.ItemEntry)
		for _, on := range s.nodes[3].target.disks.Replicas(s.slot(s.key), 4) {
			items, err := on.Store().NameItems(s.b.ID, s.key)
			if err != nil || !slices.EqualFunc(items, s.stored(1), func(a, b volume.Item) bool { return a.Modified == b.Modified }) {
				t.Errorf("%s has %+v, %v, want the stamp %v", on.Path.Dir, items, err, want)
			}
		}
	})
}
