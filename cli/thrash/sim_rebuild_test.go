//go:build simulation

package thrash

import (
	"errors"
	"fmt"
	"path"
	"strings"
	"sync/atomic"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/disk"
)

const (
	// rebuildReadTime is what a slow rebuild needs for each read of a volume, so that a few volumes take minutes.
	rebuildReadTime = 15 * time.Second
	// rebuildOutlasts is longer than any timer gives a disk or node whose progress it does not see, at a short out_after.
	rebuildOutlasts = 80 * time.Second
)

// slowRebuilds makes the index rebuilds of the disk slow until the fault ends. While breaks is set, its index can create no file.
func (f *fault) slowRebuilds(breaks *atomic.Bool) {
	data := path.Join(f.bay.Dir(), ".ais")
	f.bay.Hinder(func(op disk.Op) (time.Duration, error) {
		if op.Kind == disk.OpCreate && strings.HasPrefix(op.Name, data+"/index/") && breaks.Swap(false) {
			return 0, errors.New("the simulation breaks the index")
		}
		if op.Kind != disk.OpRead || !strings.HasPrefix(op.Name, data+"/volumes/") {
			return 0, nil
		}
		if _, err := f.bay.Content().Stat(data + "/index.rebuild"); err != nil {
			return 0, nil
		}
		return rebuildReadTime, nil
	})
	f.undo = func() {
		f.bay.Hinder(nil)
		f.wait(rebuildReadTime)
	}
}

// startWithSlowRebuild restarts a node without the index of a disk, whose rebuild lasts until the fault ends.
func (f *fault) startWithSlowRebuild() bool {
	if !f.formatted() || !f.takeDisk(true) {
		return false
	}
	f.server.cutPower()
	removeIndex(f.bay)
	f.slowRebuilds(new(atomic.Bool))
	f.server.start()
	return true
}

// breakIndex is startWithSlowRebuild for a node that runs.
func (f *fault) breakIndex() bool {
	if !f.formatted() || !f.takeDisk(true) {
		return false
	}
	var breaks atomic.Bool
	breaks.Store(true)
	f.slowRebuilds(&breaks)
	f.await("the index is flushed, and breaks", 10*time.Minute, func() error {
		if !breaks.Load() {
			return nil
		}
		_ = f.tryWrites() // they may meet the broken index
		f.wait(5 * time.Second)
		return errors.New("it has created no file")
	})
	return true
}

// outlastRebuild requires service during a slow rebuild, which begins at a start with an odd variant. From variant 2 on
// the node is restarted meanwhile. Neither the disk nor its node may be given up, and the disk must return by itself.
func (f *fault) outlastRebuild() bool {
	f.recoverAll()
	f.awaitHealth()
	outage := f.beside(f.server)
	outage.bay = f.bay
	begin := outage.breakIndex
	if f.action.variant%2 == 1 {
		begin = outage.startWithSlowRebuild
	}
	if !begin() {
		return false
	}
	f.lasting = append(f.lasting, outage)
	f.checkContent()
	if f.action.variant >= 2 {
		f.await("the rebuild is in the status", serviceMax, f.showsRebuild)
		f.server.shutDown()
		_ = disk.PebbleFS(f.bay.Content()).RemoveAll(path.Join(f.bay.Dir(), ".ais", "index.rebuild")) // or the start is slow too
		removeIndex(f.bay)
		f.server.start()
		f.await("the node starts without the disk", serviceMax, f.showsRebuild)
		f.checkContent()
	}
	f.wait(rebuildOutlasts)
	f.await("some node answers", serviceMax, func() error { // one whose only disk rebuilds opens no port
		_, err := f.admin.status()
		return err
	})
	f.await("the status shows the rebuild, and nothing is given up", time.Second, f.showsRebuild)
	f.checkContent()
	f.endFaults()
	f.await("the disk returns by itself", recoverMax, func() error {
		m, err := f.admin.mountpath(f.server, f.bay)
		if err == nil && (m.State != api.StateEnabled || m.Error != "") {
			return fmt.Errorf("it is %s: %s", m.State, m.Error)
		}
		return err
	})
	return true
}

func (f *fault) showsRebuild() error {
	status, err := f.admin.status()
	if err != nil {
		return err
	}
	for _, n := range status.Nodes {
		if n.State == "out" {
			return fmt.Errorf("node %s is out", n.ID)
		}
	}
	m, err := f.admin.mountpath(f.server, f.bay)
	rebuilds := m.Reopening != nil && m.Reopening.Phase == api.ReopeningRebuilding
	if err == nil && (!rebuilds || m.Paused != (len(f.server.bays) > 1)) {
		return fmt.Errorf("the disk is %+v", m)
	}
	return err
}
