package volume

import (
	"testing"

	"github.com/ais/ais"
)

func TestListShowsAKeyThatIsReplacedWhileSlotsAreDropped(t *testing.T) {
	c := newScript(t)
	c.put("key", []byte("acknowledged"))
	acknowledged := c.keepCopies("key")["key"].records
	c.put("key", []byte("never acknowledged"))
	var other ais.SlotSet
	other.Add(c.s.opt.Slot(plainBucket, "key") + 1)
	c.must(c.s.GiveUp(c.ctx, &other, nil, 1))
	if c.s.Dropping() == 0 {
		t.Fatal("no slot is being dropped")
	}

	page, err := c.s.List(&ais.ListRequest{Bucket: &ais.Bucket{ID: plainBucket}, Limit: 10}, func(ais.Slot) bool {
		c.must(c.s.DropName(c.ctx, plainBucket, "key", c.itemOf("key").Modified, acknowledged))
		return true
	})
	if err != nil || len(page.Entries) != 1 {
		t.Fatalf("got %+v, %v, want the key", page, err)
	}
}
