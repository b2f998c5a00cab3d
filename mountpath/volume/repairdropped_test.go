package volume

import (
	"testing"

	"github.com/ais/ais"
)

func TestRestateLeavesOutATombstoneThatWasDropped(t *testing.T) {
	c := newScript(t)
	c.put("k", noise(3, 500))
	c.delete("k")
	items, err := c.s.NameItems(plainBucket, "k")
	c.must(err)
	if len(items) != 1 || items[0].Kind != ItemTombstone {
		t.Fatalf("got %+v, want one tombstone", items)
	}
	c.must(c.s.DropName(c.ctx, plainBucket, "k", items[0].Modified, nil))
	c.must(c.s.Restate(c.ctx, items[0]))
	if items, err := c.s.NameItems(plainBucket, "k"); err != nil || len(items) > 0 {
		t.Errorf("got %+v, %v, want no item", items, err)
	}
}

func TestRepairOfADroppedObjectStoresAndHoldsNothing(t *testing.T) {
	c := newScript(t)
	c.put("k", noise(3, ais.InlineMax+1))
	items, err := c.s.NameItems(plainBucket, "k")
	c.must(err)
	records, err := c.s.ReadItem(c.ctx, items[0], false)
	c.must(err)
	writes, err := CommitWrites(records[0])
	c.must(err)
	extent, err := c.s.ReadExtent(c.ctx, writes[0].Write, 0, false)
	c.must(err)
	c.must(c.s.DropName(c.ctx, plainBucket, "k", items[0].Modified, nil))
	c.must(c.s.AdoptExtent(c.ctx, writes[0].Write, extent, true))
	c.must(c.s.SyncWrite(c.ctx, writes[0].Write))

	done := make(chan error, 1)
	c.s.Adopt(records, AdoptOptions{Cold: true, Repairs: &items[0]}, func(err error) { done <- err })
	c.must(<-done)
	if items, err := c.s.NameItems(plainBucket, "k"); err != nil || len(items) > 0 {
		t.Errorf("got %+v, %v, want no item", items, err)
	}
	c.s.writes.mu.Lock()
	defer c.s.writes.mu.Unlock()
	if state := c.s.writes.m[writes[0].Write]; state != nil && state.users > 0 {
		t.Errorf("the write has %d users, so its extents can never be reclaimed", state.users)
	}
}
