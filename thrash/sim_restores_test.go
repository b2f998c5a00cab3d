//go:build simulation

package thrash

import (
	"slices"
	"testing/synctest"
	"time"

	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/testing/simulated"
)

// truncate cuts the power, and a disk loses its last synced records, as with a write cache that ignores flushes.
func (f *fault) truncate() bool {
	defer f.pauseClients()()
	lose := func() {
		must(dropRecords(f.bay.Content(), newestOn(f.bay, 1+f.random.IntN(newestCount)), f.oneIn(2)))
		if f.oneIn(2) {
			removeIndex(f.bay) // which would know of them
		}
	}
	switch {
	case f.shape.nodes == 1: // only other nodes can notice it
		return false
	case f.writesAreOnTwoNodes() && (!f.allReachable() || f.oneIn(2)):
		f.goBackUnseen(lose)
	case f.allReachable() && f.mayDecay():
		f.goBack(lose)
	default:
		return false
	}
	return true
}

// writesAreOnTwoNodes reports whether another node has each write of the server, although it may be away or not in sync.
func (f *fault) writesAreOnTwoNodes() bool {
	e := &f.exposure
	if f.shape.nodes < 3 || f.shape.policy == "copies=1" || f.shape.outAfter < hour || e.thinned {
		return false
	}
	return f.reachable(f.server) && !f.peerLacksDisk() && !f.bay.away && f.converted() == nil
}

// peerLacksDisk reports whether a disk of another server may be out of service. That server cannot vouch for the disk's
// slots, so it reveals no lost write in them, and ok-to-stop must decide.
func (f *fault) peerLacksDisk() bool {
	for _, s := range f.targets() {
		for _, b := range s.bays {
			enabling := slices.ContainsFunc(f.admin.chores, func(c chore) bool { return c.name == serviceChore(s, b) })
			if s != f.server && (b.away || enabling) {
				return true
			}
		}
	}
	return false
}

// goBackUnseen restarts the server from an earlier state while peers are away. It may serve old values until they are
// back, so the clients wait for that. Then every write must have returned.
func (f *fault) goBackUnseen(change func()) {
	if !f.allReachable() {
		f.checkContent() // waits until another node stands in
	}
	f.write()
	f.exposure.hidden(f.server)
	witness := oneOf(f.random, f.targets()...)
	absent := witness != f.server && f.reachable(witness) && f.oneIn(2)
	if absent {
		f.say("%s is off meanwhile", witness.name())
		witness.cutPower()
	}
	f.restartChanged(change)
	f.endFaults()
	if absent {
		f.wait(f.upTo(10 * time.Second))
		witness.start()
	}
	f.awaitHealth()
	f.checkContent()
}

// revert takes a snapshot of a disk, and restores it when the fault ends.
func (f *fault) revert() bool { return f.snapshot(f.bay, f.bay.Disk) }

// rollback does the same with the whole server.
func (f *fault) rollback() bool {
	disks := []*simulated.Disk{f.server.machine.Root()}
	for _, b := range f.server.bays {
		disks = append(disks, b.Disk)
	}
	return f.snapshot(nil, disks...)
}

// snapshot plans the restore of some disks. They hold no data beyond that of one bay, unless that is nil.
func (f *fault) snapshot(only *bay, disks ...*simulated.Disk) bool {
	if !f.formatted() {
		return false
	}
	installed := f.server.installed()
	saved := map[*simulated.Disk]*disk.Mem{}
	synctest.Wait() // all disks at the same moment
	for _, d := range disks {
		saved[d] = d.Snapshot()
	}
	f.write()
	if f.shape.nodes == 1 || f.oneIn(3) {
		f.wait(5 * time.Second) // without peers, only a tick reveals the restore
	}
	f.undo = func() {
		defer f.pauseClients()()
		if !slices.Equal(installed, f.server.installed()) || !f.allReachable() || !f.exposure.mayDestroy(f.server, only, wipePatience) {
			f.count(-1)
			return
		}
		f.exposure.beginOutage(f, only)
		f.exposure.destroyed()
		restore := func() {
			for d, snapshot := range saved {
				d.Restore(snapshot)
			}
			for _, b := range f.server.bays {
				removeFiller(b)
			}
		}
		if only != nil && !only.away && f.server.disksPresent() > 1 && f.oneIn(2) {
			f.say("%s%s returns in an earlier state", f.server.name(), only.Dir())
			f.server.machine.Unplug(only.Disk)
			only.away = true
			f.awaitNotice()
			restore()
			f.plugIn()
			return
		}
		f.goBack(restore)
	}
	return true
}

func (s *server) installed() (disks []*simulated.Disk) {
	for _, b := range s.bays {
		disks = append(disks, b.Disk)
	}
	return disks
}

func (w *world) allReachable() bool {
	return !slices.ContainsFunc(w.servers, func(s *server) bool { return !w.reachable(s) })
}

// goBack restarts the server from an earlier state, and reads once it has asked its peers.
func (f *fault) goBack(change func()) {
	f.restartChanged(change)
	f.wait(time.Second)
	f.read()
}

func (f *fault) restartChanged(change func()) {
	f.say("%s goes back", f.server.name())
	f.server.cutPower()
	change()
	f.server.start()
	f.wait(time.Second)
}
