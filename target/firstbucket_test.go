package target

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Otherwise the loss of the first disk would leave the first bucket's objects unreadable until a backfill has run. On a
// slow machine that bucket can be created before the target starts.
func TestNewSoleNodeHasTwoDisksInSyncWithoutABackfill(t *testing.T) {
	for _, buckets := range [][]int{nil, {2}} {
		synctest.Test(t, func(t *testing.T) {
			w := newTown(t, 1, nil, buckets...)
			defer w.end()
			s := &script{teller: &teller{town: w}}
			s.locked(func() { w.lagMost, w.frozen, w.few = 1, true, []ais.Slot{0} })
			s.locked(func() { // a real node has joined when its target starts
				w.nodes[1] = newCitizen(w, 1)
				w.nodes[1].due = []time.Time{time.Now()}
				w.nodes[1].asked, w.nodes[1].at = time.Now(), 1
				w.agree(w.newest().Join(cmap.Node{ID: 1, Roles: ais.RoleTarget, Weight: 1, Epoch: 1, Seat: 1}))
			})
			w.nodes[1].start()
			s.settleMap()
			node := s.nodes[1].target
			run, _ := node.Rebalance(node.Map().Version())
			if v := node.disks.View(0, 2); len(v.Disks) < 2 || !v.Full.Has(2) || run.SlotsTotal != 0 {
				t.Errorf("buckets %v: disks %+v after a backfill of %d slots, want two in sync and no backfill", buckets, v.Disks, run.SlotsTotal)
			}
		})
	}
}
