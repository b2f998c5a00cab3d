package target

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Otherwise the loss of the first disk would leave the first bucket's objects unreadable until a backfill has run.
func TestSoleNodeHasTwoDisksInSyncBeforeItsFirstBucket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTown(t, 1, nil)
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
		if v := s.nodes[1].target.disks.View(0, 2); len(v.Disks) < 2 || !v.Full.Has(2) {
			t.Errorf("disks %+v, want two in sync for two copies", v.Disks)
		}
	})
}
