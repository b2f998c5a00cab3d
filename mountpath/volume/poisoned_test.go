package volume

import (
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ais/ais/internal/disk"
)

// The disk leaves service as soon as the failure is reported, and returns with its page cache.
func TestWriteWhoseSyncFailedDoesNotReplaceADurableOne(t *testing.T) {
	c := newScript(t)
	c.put("k", []byte("durable"))
	var outOfService atomic.Bool
	c.s.opt.Events = func(Event) { outOfService.Store(true) }
	c.mem.SetHook(func(op disk.Op) error {
		if outOfService.Load() || op.Kind == disk.OpSync && strings.HasSuffix(op.Name, ".vol") {
			return syscall.EIO
		}
		return nil
	})
	if _, err := putObject(c.s, plainBucket, "k", []byte("only in the cache"), false); err == nil {
		t.Fatal("the write has succeeded without a sync")
	}
	c.must(c.stop(false))

	c.mem.SetHook(nil)
	c.reopen(false)
	c.has("k", []byte("durable"))
}
