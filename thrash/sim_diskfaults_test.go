//go:build simulation

package thrash

import (
	"errors"
	"io/fs"
	"path"
	"time"

	"github.com/ais/ais/api"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/testing/simulated"
)

// takeDisk prepares a fault that may take a disk out of service.
func (f *fault) takeDisk(wholeNode bool) bool {
	if f.bay.away || !f.take(f.bay) {
		return false
	}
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
	f.undo = f.plugIn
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
	f.exposure.exceeded = f.exposure.exceeded || delay > time.Second // a node's last disk is never given up for being slow
	f.bay.SetDelay(delay)
	f.undo = func() {
		f.bay.SetDelay(0)
		f.admin.putInService(f.server, f.bay)
	}
	return true
}

// fillUp lets another program take all free space of a disk.
func (f *fault) fillUp() bool {
	if !f.takeDisk(true) {
		return false
	}
	content := f.bay.Content()
	usage, err := content.Usage(f.bay.Dir())
	must(err)
	file, err := content.OpenFile(fillerOf(f.bay), disk.Create)
	must(err)
	for offset := int64(0); usage.Free > 0; usage, _ = content.Usage(f.bay.Dir()) { // the node writes meanwhile
		if file.Preallocate(offset, usage.Free) == nil {
			offset += usage.Free
		}
	}
	must(errors.Join(file.Sync(), file.Close(), content.SyncDir(f.bay.Dir())))
	f.undo = func() { removeFiller(f.bay) }
	return true
}

func fillerOf(b *bay) string { return path.Join(b.Dir(), "filler") }

func removeFiller(b *bay) {
	if err := b.Content().Remove(fillerOf(b)); !errors.Is(err, fs.ErrNotExist) {
		must(errors.Join(err, b.Content().SyncDir(b.Dir())))
	}
}

// wipeDisk destroys a disk at the moment that ais calls that safe. The end of the fault brings a new one.
func (f *fault) wipeDisk() bool {
	if f.bay.away || f.bay.replaces != "" || !f.take(f.bay) || f.server.disksPresent() < 2 && !f.bay.drained {
		return false
	}
	defer f.pauseClients()()
	old, err := f.admin.mountpath(f.server, f.bay)
	if err != nil || old.ID == "" || !f.exposure.mayDestroy(f.server, f.bay, wipePatience) {
		return false
	}
	f.exposure.beginOutage(f, f.bay)
	f.server.machine.Unplug(f.bay.Disk)
	f.exposure.destroyed()
	*f.bay = bay{Disk: simulated.NewDisk(f.bay.Dir(), diskBytes), away: true, replaces: old.ID}
	f.awaitNotice()
	f.undo = f.plugIn
	return true
}

const wipePatience = 2 * time.Second

// awaitNotice waits until the node has noticed the loss of a disk, so that the next question counts it.
func (f *fault) awaitNotice() {
	_ = f.poll(15*time.Second, func() error { // a node that does not answer counts with none of its disks
		m, err := f.admin.mountpath(f.server, f.bay)
		if err == nil && m.ID != "" && m.State != api.StateLost && m.State != "disabled" {
			return errors.New("it is in service")
		}
		return err
	})
}

// wipeNode destroys a server at the moment that ais calls that safe. The end of the fault brings a new one.
func (f *fault) wipeNode() bool {
	if f.shape.nodes == 1 || f.server.leaving || len(f.targets()) == 1 {
		return false
	}
	defer f.pauseClients()()
	if !f.exposure.mayDestroy(f.server, nil, wipePatience) {
		return false
	}
	f.exposure.beginOutage(f, nil)
	old := f.server.nodeID()
	f.removeServer(f.server)
	f.exposure.destroyed()
	if f.oneIn(2) {
		f.admin.forget(old)
	}
	f.undo = func() {
		f.addServer(f.shape.disks).start()
		f.admin.forget(old)
	}
	return true
}
