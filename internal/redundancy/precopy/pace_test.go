package precopy

import (
	"path"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais/disk"
)

func TestOnlyFlashWithClientsIsPaced(t *testing.T) {
	const objects, cores = 40, 0.125
	for name, c := range map[string]struct {
		sync           time.Duration
		clients, paced bool
	}{
		"flash":      {sync: time.Millisecond, clients: true, paced: true},
		"idle flash": {sync: time.Millisecond},
		"hard disk":  {sync: 24 * time.Millisecond, clients: true},
	} {
		withDisks(t, func(t *testing.T, from *testSource, to *testDisk) {
			var syncs atomic.Int64
			to.mem.SetHook(func(op disk.Op) error {
				if op.Kind == disk.OpSync && path.Ext(op.Name) == ".vol" {
					syncs.Add(1)
					<-time.After(c.sync)
				}
				return nil
			})
			for range 20 {
				to.put(testSlots-1, 1, 1)
			}
			from.put(0, 2*objects, smallBytes)
			from.pace = &Pace{Clients: func() bool { return c.clients }, Cores: func() float64 { return cores }}
			syncs.Store(0)
			began := time.Now()
			from.copyTo(testSlots/2, to)
			busy := float64(syncs.Load()) * float64(c.sync) / float64(time.Since(began))
			smallSteps := syncs.Load() >= objects
			rested := busy < 1.1*cores
			if smallSteps != c.paced || rested != c.paced || to.equalSlots(from.testDisk) != testSlots/2 {
				t.Errorf("%s: %d slots took %d syncs, in %.2f of the time", name, to.equalSlots(from.testDisk), syncs.Load(), busy)
			}
		})
	}
}

func TestAPacedCopyReadsAHardDiskInFullPages(t *testing.T) {
	withDisks(t, func(t *testing.T, from *testSource, to *testDisk) {
		from.mem.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpSync && path.Ext(op.Name) == ".vol" {
				<-time.After(24 * time.Millisecond)
			}
			return nil
		})
		to.put(testSlots-1, 1, 1)
		from.put(0, 80, smallBytes)
		from.pace = &Pace{Clients: func() bool { return true }, Cores: func() float64 { return 1 }}
		from.copyTo(testSlots/2, to)
		if from.pages > 5 || to.equalSlots(from.testDisk) != testSlots/2 {
			t.Errorf("%d slots took %d pages", to.equalSlots(from.testDisk), from.pages)
		}
	})
}
