package volume

import (
	"testing"

	"github.com/ais/ais/internal/disk"
)

func TestAllStableKnowsEntriesOfEarlierLives(t *testing.T) {
	b := newBench(t, disk.NewMem(disk.Options{}))
	b.start()
	defer b.end()
	slot := b.s.opt.Slot(testBucket, "a")
	want := func(stable bool, when string) {
		t.Helper()
		if got := b.s.AllStable(slot); got != stable {
			t.Errorf("%s: %v, want %v", when, got, stable)
		}
	}
	want(true, "an empty slot")
	b.s.SetStable(slot, 1, b.put("a", []byte("1")).Modified)
	want(true, "a committed entry")
	second := b.put("a", []byte("2")).Modified
	want(false, "an uncommitted entry")
	b.end()
	b.start()
	want(false, "the same after a restart")
	b.s.SetStable(slot, 1, second)
	want(true, "after its commit")
}
