//go:build simulation

package thrash

import (
	"cmp"
	"errors"
	"slices"
	"testing/synctest"
	"time"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/test/simulated"
)

// tickMax is how long a node may take to record that a disk was written.
const tickMax = 2500 * time.Millisecond

// snapshot is a fault that saves disks of a server, and restores them at its end.
type snapshot struct {
	*fault
	only      *bay // nil: the whole server
	saved     map[*simulated.Disk]*disk.Mem
	installed []*simulated.Disk
	replaces  map[*bay]string // the destroyed mountpaths that the node still listed
	ticks     []byte          // what the node's directory remembered of its disks
	evident   bool            // the disk has recorded later writes, so the node must report the restore
	changes   int             // exposure.changes at that time
}

func (f *fault) revert() bool { return f.takeSnapshot(f.bay, f.bay.Disk) }

func (f *fault) rollback() bool {
	return f.takeSnapshot(nil, append(f.server.installed(), f.server.machine.Root())...)
}

func (f *fault) takeSnapshot(only *bay, disks ...*simulated.Disk) bool {
	if !f.formatted() {
		return false
	}
	s := &snapshot{fault: f, only: only, saved: map[*simulated.Disk]*disk.Mem{}, installed: f.server.installed(), changes: f.exposure.changes}
	synctest.Wait() // all disks at the same moment
	for _, d := range disks {
		s.saved[d] = d.Snapshot()
	}
	s.replaces = map[*bay]string{}
	for _, b := range f.server.bays {
		s.replaces[b] = b.replaces
	}
	s.ticks, _ = f.server.machine.Root().Content().ReadFile(ticksFile) // a new node has none
	if f.shape.nodes == 1 || f.oneIn(3) {                              // without peers, only a tick reveals the restore
		s.evident = s.writeOverTicks()
	} else {
		f.write()
	}
	f.undo = s.restore
	return true
}

const ticksFile = stateDir + "/ticks"

// writeOverTicks reports whether all disks were written in two rounds of ticks, undisturbed.
func (s *snapshot) writeOverTicks() bool {
	written := len(s.lasting) == 0 && s.repairDone() == nil
	for range 2 {
		before := map[*bay][]record{}
		for _, b := range s.server.bays {
			before[b] = newestOn(b, 1)
		}
		s.write()
		for b, newest := range before {
			written = written && !slices.Equal(newest, newestOn(b, 1))
		}
		s.wait(tickMax)
	}
	return written
}

func (s *snapshot) restore() {
	defer s.pauseClients()()
	if !slices.Equal(s.installed, s.server.installed()) || !s.allReachable() || !s.exposure.mayDestroy(s.server, s.only, wipePatience) {
		s.count(-1)
		return
	}
	s.evident = s.evident && s.changes == s.exposure.changes && len(s.lasting) == 0 && s.admin.idle() == nil && !s.server.leaving
	reports := s.exposure.restoresReported.Load()
	s.exposure.beginOutage(s.fault, s.only)
	s.exposure.destroyed(s.server)
	s.checker.disturb(s.server)
	s.checker.deceive(s.server)
	if s.only != nil && !s.only.away && s.server.disksPresent() > 1 && s.oneIn(2) {
		s.restoreWhileRunning()
	} else {
		s.goBack(s.restoreWhileOff)
	}
	s.await("the restore is reported", formMax, func() error {
		if s.evident && s.exposure.restoresReported.Load() == reports {
			return errors.New("no node has found it")
		}
		return nil
	})
}

func (s *snapshot) restoreWhileRunning() {
	s.say("%s%s returns in an earlier state", s.server.name(), s.only.Dir())
	s.server.machine.Unplug(s.only.Disk)
	s.only.away = true
	s.awaitNotice()
	s.putBack()
	s.plugIn()
}

func (s *snapshot) restoreWhileOff() {
	s.putBack()
	if s.evident && s.ticks != nil && len(s.server.bays) > 1 && s.oneIn(2) {
		s.say("the ticks in its directory go back too")
		must(s.server.machine.Root().Content().WriteFileSync(ticksFile, s.ticks))
	}
}

func (s *snapshot) putBack() {
	for d, content := range s.saved {
		d.Restore(content)
	}
	for _, b := range s.server.bays {
		must(b.RemoveFiller())
		if s.only == nil { // the operator must repeat a replacement that the snapshot does not have
			b.replaces = cmp.Or(s.replaces[b], b.replaces)
		}
	}
}

func (s *server) installed() (disks []*simulated.Disk) {
	for _, b := range s.bays {
		disks = append(disks, b.Disk)
	}
	return disks
}
