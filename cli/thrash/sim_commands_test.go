//go:build simulation

package thrash

import (
	"context"
	"errors"
	"slices"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/xact"
)

// drain has a disk emptied and taken out of service.
func (f *fault) drain() bool {
	if f.bay.away || f.bay.drained || f.bay.replaces != "" || f.server.disksPresent() < 2 || len(f.exposure.damaged) > 0 {
		return false
	}
	verb := oneOf(f.random, api.DisableMountpath, api.DisableMountpath, api.DetachMountpath)
	if verb == api.DetachMountpath {
		f.exposure.changes++ // it returns as another mountpath
	}
	if f.admin.changeDisk(f.server, verb, f.bay.Dir()) != nil {
		return false
	}
	f.bay.drained = true
	f.undo = func() {
		f.bay.drained = false
		f.admin.putInService(f.server, f.bay)
	}
	return true
}

func (f *fault) attach() bool {
	if len(f.server.bays) > f.shape.disks+1 {
		return false
	}
	f.server.addBay()
	f.admin.putInService(f.server, f.server.bays[len(f.server.bays)-1])
	return true
}

// join adds a server. At the end another is decommissioned, and destroyed as soon as the cluster has let it go.
func (f *fault) join() bool {
	if f.shape.nodes == 1 || len(f.targets()) != f.shape.nodes || slices.ContainsFunc(f.servers, func(s *server) bool { return s.leaving }) || !f.take(setting("members")) {
		return false
	}
	f.exposure.changes++
	f.addServer(f.shape.disks).start()
	f.undo = func() {
		f.exposure.changes++
		f.server.leaving = true
		f.admin.plan(f.server.name()+" leaves", f.decommission)
	}
	return true
}

// outlivePeers keeps a server off until every node that it knows has been replaced. With variant 1, those still run.
func (f *fault) outlivePeers() bool {
	defer f.pauseClients()()
	peers := except(f.servers, f.server)
	f.exposure.beginOutage(f, nil)
	f.server.cutPower()
	for range peers {
		f.addServer(f.shape.disks).start()
	}
	for _, peer := range peers {
		peer.leaving = true
		f.await(peer.name()+" leaves", recoverMax, f.beside(peer).leaveMap)
		f.servers = except(f.servers, peer) // the administrator does not ask it
		if f.action.variant != 1 {
			peer.cutPower()
		}
	}
	f.wait(time.Minute) // a removed node passes the state on for as long as it knows a primary
	f.server.start()
	f.await("all nodes and disks serve", idleMax, f.allInService)
	for _, peer := range peers {
		f.removeServer(peer)
	}
	return true
}

// leaveMap decommissions the server, and leaves it running.
func (f *fault) leaveMap() error {
	c, err := f.admin.status()
	if err != nil {
		return err
	}
	i := slices.IndexFunc(c.Nodes, func(n api.Node) bool { return n.ID == f.server.nodeID() })
	switch {
	case i >= 0 && c.Nodes[i].State == "decommission":
		f.server.dismissed = true
		return errors.New("it is being drained")
	case i >= 0 || !f.server.dismissed:
		err := f.admin.changeNode(f.server.nodeID(), api.Decommission)
		f.server.dismissed = f.server.dismissed || i >= 0
		return errors.Join(errors.New("it has not begun"), err)
	}
	return nil
}

func (f *fault) decommission() error {
	if f.server.gone {
		return nil
	}
	if err := f.leaveMap(); err != nil {
		return err
	}
	f.say("%s has left", f.server.name())
	if f.checker.isDisturbed(f.server) { // the shards of a disk that is out of service are rebuilt, not moved
		f.exposure.destroyed(f.server)
	}
	f.removeServer(f.server)
	return nil
}

// maintain stops a node as the manual describes.
func (f *fault) maintain() bool {
	if f.shape.nodes == 1 || f.server.leaving || !f.takeAway(processOf{f.server}) || f.admin.changeNode(f.server.nodeID(), api.Maintain) != nil {
		return false
	}
	f.server.shutDown()
	f.undo = func() {
		f.server.start()
		f.admin.activate(f.server)
	}
	return true
}

func (a *administrator) activate(s *server) {
	a.plan(s.name()+" is activated", func() error {
		if s.gone || s.leaving {
			return nil
		}
		return a.changeNode(s.nodeID(), api.Activate)
	})
}

func (f *fault) movePrimary() bool {
	return f.shape.nodes > 1 && f.admin.changeNode(f.server.nodeID(), api.MakePrimary) == nil
}

func (f *fault) anyBucket() string {
	if f.large != nil && f.oneIn(3) {
		return largeBucket
	}
	if f.undoLog != nil && f.oneIn(3) {
		return undoBucket
	}
	if f.versions != nil && f.oneIn(3) {
		return versionsBucket
	}
	if f.cold != nil && f.oneIn(3) {
		return coldBucket
	}
	return f.bucket
}

func (f *fault) changePolicy() bool {
	return f.setPolicy(f.anyBucket(), f.shape.drawPolicy(f.random))
}

func (f *fault) setPolicy(bucket, policy string) bool {
	f.exposure.changes++
	f.say("%s gets the policy %s", bucket, policy)
	if len(f.outages()) > 0 { // they were allowed under the old policy
		f.exposure.exceed()
	}
	defer f.maybeCrash()
	return f.admin.do(func(ctx context.Context, c *api.Client) error {
		_, err := c.ChangeBucket(ctx, bucket, api.BucketChange{Policy: &policy})
		return err
	}) == nil
}

func (f *fault) startJob() bool {
	encode := api.XactionStart{Kind: xact.EC, Bucket: f.anyBucket()}
	_, err := f.admin.startJob(oneOf(f.random, encode, encode, api.XactionStart{Kind: xact.Vacuum}))
	f.maybeCrash()
	return err == nil
}

// maybeCrash interrupts the work that a command has started, which with so little data would end before the next step.
func (f *fault) maybeCrash() {
	if f.oneIn(3) {
		f.reboot()
	} else if f.oneIn(2) {
		f.rebootAtRareSync()
	}
}

// rebootAtRareSync cuts the power just before a sync of an index or a shard. Among all syncs those would seldom be hit.
func (f *fault) rebootAtRareSync() {
	if f.server.process == nil || !f.take(processOf{f.server}) {
		return
	}
	f.exposure.beginRestart(f)
	ctx, cancel := context.WithTimeout(f.ctx, 3*time.Second)
	defer cancel()
	f.server.process.PauseAtSync(ctx, oneOf(f.random, 1, 1, 2, 4), oneOf(f.random, "/index/", "/index/", "/shards/"))
	f.server.cutPower()
	f.server.start()
}
