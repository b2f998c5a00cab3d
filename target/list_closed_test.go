package target

import (
	"errors"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target/replica"
)

func TestClosedStoreDoesNotVouchForAListing(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		node, slot := s.nodes[1].target, s.slot(s.key)
		q := &replica.ListRaw{Map: s.Newest().Version(), Slots: &ais.SlotSet{}, Bucket: s.b.ID, Limit: 10}
		q.Slots.Add(slot)
		if list, err := node.ListRaw(s.ctx, 2, q); err != nil || !list.Whole.Has(slot) || len(list.Entries) != 1 {
			t.Fatalf("with the store open: %+v, %v", list, err)
		}
		s.fill(false) // or the other disk may have the key before the listing begins
		node.Disks().Fail(orderOf(node, slot)[0].Path.ID, errors.New("the test fails it"))
		if list, err := node.ListRaw(s.ctx, 2, q); err == nil && list.Whole.Has(slot) {
			t.Errorf("with the store closed, the node vouches for a listing of %d keys", len(list.Entries))
		}
		s.sleep(time.Minute) // an abandoned store closes in the background, and virtual time stops with the test
	})
}
