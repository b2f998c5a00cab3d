package volume

import (
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ais/ais/internal/disk"
)

// Other replicas may have the record, so it must not count as committed before the home has stopped serving its slot.
func TestFailedWriteHoldsTheWatermarkUntilItIsAbandoned(t *testing.T) {
	c := newScript(t)
	c.put("key", []byte("old"))
	tx, err := c.s.Begin(t.Context(), plainBucket, "key")
	c.must(err)
	defer tx.End()
	p, err := tx.Prepare(Entry{Payload: []byte("new")})
	c.must(err)
	name := c.s.small.current.path
	var failed atomic.Bool
	c.mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpSync && op.Name == name && !failed.Swap(true) {
			return syscall.EIO
		}
		return nil
	})
	if p.TryWrite() == nil {
		t.Fatal("the write did not fail")
	}
	passed := func() bool { return !c.s.HomeStable(p.o.rec.Slot, p.o.copies).Less(p.Modified()) }
	if passed() {
		t.Error("the watermark has passed the failed record")
	}
	p.Abandon()
	if !passed() {
		t.Error("an abandoned record holds the watermark back")
	}
}
