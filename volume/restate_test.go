package volume

import "testing"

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
