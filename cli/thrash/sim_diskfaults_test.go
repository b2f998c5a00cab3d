//go:build simulation

package thrash

import (
	"path"
	"sync"
	"time"

	"github.com/ais/ais/internal/disk"
)

// takeDisk prepares a fault that may take a disk out of service.
func (f *fault) takeDisk(wholeNode bool) bool {
	if f.bay.away || !f.take(f.bay) {
		return false
	}
	f.checker.disturb(f.server)
	f.exposure.noteLeaving(f.server, f.bay)
	if wholeNode || f.server.disksPresent() == 1 {
		return f.takeAway(f.bay)
	}
	f.exposure.beginOutage(f, f.bay)
	return true
}

// unplug takes a disk away, and brings it back with its data.
func (f *fault) unplug() bool {
	if f.server.disksPresent() == 1 && len(f.server.bays) > 1 || !f.formatted() || !f.takeDisk(false) {
		return false
	}
	f.server.machine.Unplug(f.bay.Disk)
	f.bay.away = true
	f.undo = func() {
		f.awaitNotice() // it cannot be mounted again while the node has files open
		f.plugIn()
	}
	return true
}

// formatted reports whether the node has taken the disk into use. Before that, it would use the empty mount point.
func (f *fault) formatted() bool { return len(volumesOn(f.bay)) > 0 }

func (f *fault) plugIn() {
	f.server.machine.Plug(f.bay.Disk)
	f.bay.away = false
	f.admin.putInService(f.server, f.bay)
}

// slowDown gives a disk the speed of a hard disk, of a busy one, or of one that is failing.
func (f *fault) slowDown() bool {
	if !f.takeDisk(true) {
		return false
	}
	delay := oneOf(f.random, 8*time.Millisecond, 8*time.Millisecond, 100*time.Millisecond, 3*time.Second)
	if delay > time.Second { // it stays in service, and writes wait for it
		f.exposure.exceed()
	}
	f.bay.SetDelay(delay)
	f.undo = func() {
		f.bay.SetDelay(0)
		f.admin.putInService(f.server, f.bay)
	}
	return true
}

const (
	pauseNoticed = 14 * time.Second // a node has taken a hung disk out of service by then
	// pauseMax is twice the time after which Linux resets a disk. Work that has reached the disk waits for that.
	pauseMax = time.Minute
)

// pauseDisk makes a disk hang: with an odd variant for longer than its node waits, and else maybe only for a moment.
func (f *fault) pauseDisk() bool {
	if !f.formatted() || !f.takeDisk(true) {
		return false
	}
	resume := sync.OnceFunc(f.bay.Pause())
	time.AfterFunc(pauseMax, resume)
	if f.action.variant%2 == 1 {
		f.wait(pauseNoticed)
	}
	f.undo = func() {
		resume()
		if f.oneIn(2) {
			f.wait(4 * time.Second) // it returns by itself
		}
	}
	return true
}

func (f *fault) failWrite() bool { return f.failOnce(disk.OpWrite) }

func (f *fault) failSync() bool { return f.failOnce(disk.OpSync) }

// failOnce makes one operation fail, on a disk that works before and afterwards.
func (f *fault) failOnce(kind disk.OpKind) bool {
	if !f.formatted() || !f.takeDisk(true) {
		return false
	}
	within := oneOf(f.random, "/volumes/", "/volumes/", "/volumes/", "/index/", "/shards/", "")
	f.say("a %s fails in %q", kind, within)
	cancel := f.bay.FailOnce(kind, within)
	f.write()
	if within == "/index/" || within == "/shards/" { // only background work writes there
		f.addCold()
		f.vacuum()
	}
	f.undo = func() {
		if cancel() {
			f.wait(2 * time.Second) // two probes, after which the node may have taken the disk out of service
		} else {
			f.count(-1)
		}
		f.admin.putInService(f.server, f.bay)
	}
	return true
}

// fillUp lets another program take all free space of a disk.
func (f *fault) fillUp() bool {
	if !f.formatted() || !f.takeDisk(true) { // a new node rightly refuses a disk that is full
		return false
	}
	must(f.bay.Fill(false))
	f.undo = func() { must(f.bay.RemoveFiller()) }
	return true
}

// refillDisks lets the programs of fillUp take what vacuum has freed. A disk that has regained half of its reserve cannot
// be told from one that clients have filled, so its node would stay in service and refuse writes.
func (w *world) refillDisks() {
	for _, f := range w.lasting {
		if f.action.kind == nemesisFull {
			f.bay.TakeFreeSpace()
		}
	}
}

// loseIndex restarts a node without the index of a disk, so that the volumes alone must give the same state.
func (f *fault) loseIndex() bool {
	if !f.take(processOf{f.server}) {
		return false
	}
	f.exposure.beginRestart(f)
	f.interrupt(f.server.cutPower)
	removeIndex(f.bay)
	f.server.start()
	return true
}

func removeIndex(b *bay) {
	data := path.Join(b.Dir(), ".ais")
	must(disk.PebbleFS(b.Content()).RemoveAll(path.Join(data, "index")))
	_ = b.Content().SyncDir(data) // a new disk has none
}
