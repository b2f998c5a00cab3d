//go:build simulation

package thrash

import (
	"context"
	"errors"
	"slices"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/simulated"
)

// wipeDisk destroys a disk at the moment that ais calls that safe. The end of the fault brings a new one.
func (f *fault) wipeDisk() bool {
	if f.bay.away || f.bay.replaces != "" || !f.take(f.bay) || f.server.disksPresent() < 2 && !f.bay.drained {
		return false
	}
	defer f.pauseClients()()
	old, err := f.admin.mountpath(f.server, f.bay)
	rejoins := err == nil && f.awaitsAdmission()
	if err != nil || old.ID == "" || !f.exposure.mayDestroy(f.server, f.bay, wipePatience) {
		return false
	}
	f.destroyDisk(old.ID)
	if rejoins {
		f.bay.rejoined = time.Now()
	}
	f.undo = f.plugIn
	return true
}

// awaitsAdmission reports whether the map has the server, which answers, as down or out.
func (f *fault) awaitsAdmission() bool {
	c, err := f.admin.status()
	return err == nil && slices.ContainsFunc(c.Nodes, func(n api.Node) bool {
		return n.ID == f.server.nodeID() && (n.State == "down" || n.State == "out")
	})
}

func (f *fault) destroyDisk(id string) {
	f.exposure.destroyed(f.server)
	f.checker.disturb(f.server)
	f.server.machine.Unplug(f.bay.Disk)
	*f.bay = bay{Disk: simulated.NewDisk(f.bay.Dir(), diskBytes), away: true, replaces: id, capacity: f.bay.capacity}
	f.checker.install(f.server, f.server.installed())
	f.exposure.beginOutage(f, f.bay) // afterwards, because it takes time in which the consent could lapse
	defer f.challenger.suspend()()   // ok-to-stop cannot allow for a loss that the node has not noticed
	f.awaitNotice()
}

// forgetDisk destroys a disk that ais can do without, and forgets it by force. Before that, another disk of the node
// drops out. Nothing is written until that one has returned, so nothing may be lost.
func (f *fault) forgetDisk() bool {
	defer f.pauseClients()()
	if f.server.disksPresent() < 3 || len(f.outages()) > 0 || f.converted() != nil || f.repairDone() != nil {
		return false
	}
	other := f.beside(f.server)
	other.bay = oneOf(f.random, except(f.server.bays, f.bay)...)
	old, err := f.admin.mountpath(f.server, f.bay)
	if err != nil || old.ID == "" || !f.exposure.mayDestroy(f.server, f.bay, 0) || !other.unplug() {
		return false
	}
	other.awaitNotice()
	f.wait(f.upTo(time.Second))
	f.destroyDisk(old.ID)
	f.await("the disk is forgotten", time.Minute, func() error { // the node refuses that until it has recorded the loss
		return f.admin.do(func(ctx context.Context, c *api.Client) error {
			_, err := c.ForgetMountpath(ctx, f.server.nodeID(), old.ID, true)
			return err
		})
	})
	f.say("%s is away, and %s is forgotten", other.bay.Dir(), f.bay.Dir())
	f.wait(f.upTo(2 * time.Second))
	other.undo()
	f.plugIn()
	f.recoverAll()
	f.checkContent()
	return true
}

const wipePatience = 2 * time.Second

// awaitNotice waits until the node has noticed the loss of a disk, so that the next question counts it.
// A paused node is resumed for that, because it would keep its files of the disk, and trip over them long after the return.
func (f *fault) awaitNotice() {
	for _, other := range slices.Clone(f.lasting) {
		if other.server == f.server && other.action.kind == nemesisStop {
			f.endFault(other.action.label)
		}
	}
	if !f.reachable(f.server) || f.server.disksPresent() == 0 { // it cannot be asked
		if f.server.process != nil {
			f.wait(2 * time.Second) // two probes
		}
		return
	}
	f.await("the node notices that a disk is gone", time.Minute, func() error {
		if !f.reachable(f.server) {
			return nil
		}
		m, err := f.admin.mountpath(f.server, f.bay)
		if err != nil || m.ID == "" || m.State == api.StateLost || m.State == "disabled" {
			return nil
		}
		return errors.New("it is in service")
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
	f.exposure.destroyed(f.server)
	f.removeServer(f.server)
	if f.oneIn(2) {
		f.admin.forget(old)
	}
	f.undo = func() {
		f.addServer(f.shape.disks).start()
		f.admin.forget(old)
	}
	return true
}
