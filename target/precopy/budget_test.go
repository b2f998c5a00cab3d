package precopy

import (
	"testing"
	"time"

	"github.com/ais/ais/internal/disk"
)

// A write-back cache makes syncs as quick as those of flash, but each small page would still cost a seek.
func TestACopySyncsOftenOnlyWhileQuickWritesWait(t *testing.T) {
	for name, c := range map[string]struct {
		usual, last time.Duration
		often       bool
	}{
		"quick writes":           {time.Millisecond, time.Millisecond, false},
		"quick writes that wait": {time.Millisecond, time.Second, true},
		"slow writes that wait":  {24 * time.Millisecond, time.Second, false},
	} {
		withDisks(t, func(t *testing.T, from *testSource, to *testDisk) {
			from.put(0, 120, smallBytes)
			for range 8 {
				from.budget.Served()
				from.budget.Wrote(c.usual)
			}
			from.budget.Wrote(c.last)
			to.take(disk.OpSync)
			from.copyTo(testSlots, to)
			syncs := len(to.take(disk.OpSync))
			if often := syncs >= 8; often != c.often || from.pages > 6 || to.equalSlots(from.testDisk) != testSlots {
				t.Errorf("%s: %d slots took %d pages and %d syncs", name, to.equalSlots(from.testDisk), from.pages, syncs)
			}
		})
	}
}
