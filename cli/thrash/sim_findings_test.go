//go:build simulation

package thrash

import (
	"errors"
	"testing/synctest"
	"time"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/test/simulated"
)

// These faults strike just before and just after a node records that one of its disks was restored.

// outgrownSnapshot returns a snapshot of the fault's disk, which has had newer writes and ticks since.
func (f *fault) outgrownSnapshot() *snapshot {
	f.awaitHealth()
	synctest.Wait()
	s := &snapshot{fault: f, only: f.bay, saved: map[*simulated.Disk]*disk.Mem{f.bay.Disk: f.bay.Snapshot()}}
	s.writeOverTicks()
	f.exposure.destroyed(f.server)
	f.checker.disturb(f.server)
	f.checker.deceive(f.server)
	return s
}

// revertAndCrash cuts the power just after a restored disk has returned. The next start must not outdate it again.
func (f *fault) revertAndCrash() bool {
	defer f.pauseClients()()
	before := f.exposure.restoresReported.Load()
	f.outgrownSnapshot().restoreWhileRunning()
	f.await("the disk is back", formMax, f.allInService)
	reported := f.exposure.restoresReported.Load()
	f.restartInService()
	f.await("only the first process reports the restore", 0, func() error {
		if reported == before || f.exposure.restoresReported.Load() != reported {
			return errors.New("none did, or both")
		}
		return nil
	})
	return true
}

// revertAndAsk starts a node with a restored disk. At no time may its old claims let another node be destroyed.
func (f *fault) revertAndAsk() bool {
	defer f.pauseClients()()
	s := f.outgrownSnapshot()
	f.await("the repair is stopped", formMax, func() error { return f.admin.configure("rebalance.enabled", "false") })
	f.server.cutPower()
	s.putBack()
	f.server.start()
	other := queryFor(except(f.targets(), f.server)[0], nil)
	other.Destroy = true
	for range 100 {
		f.wait(10 * time.Millisecond)
		f.await("ok-to-stop refuses", 0, func() error {
			if f.exposure.ask(other) == nil {
				return errors.New("it agrees")
			}
			return nil
		})
	}
	f.await("the repair goes on", formMax, func() error { return f.admin.configure("rebalance.enabled", "true") })
	return true
}
