//go:build simulation

package thrash

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	api "github.com/ais/ais/api/client"
)

// Hardware does not ask ok-to-stop before it dies. These faults strike while a server is away, and require that whatever
// the intact disks hold can be recovered. The loss of one disk may cost nothing at all.

// What dies, selected by the variant of the step "lose-unasked".
const (
	oneDiskDies = iota
	oneNodeDies
	allOthersDie
	unaskedVariants
)

// loseUnasked keeps a server off while clients write, destroys others, and then recovers as the manual says.
func (f *fault) loseUnasked() bool {
	c := f.shape
	replicated := strings.HasPrefix(c.policy, "copies=") && c.policy != "copies=1"
	if c.nodes < 2 || c.nodes > 3 || !replicated || c.feed || c.undo || c.filled > 0 || len(f.objectLogs()) > 0 {
		return false
	}
	f.recoverAll()
	defer f.pauseClients()()
	defer f.challenger.suspend()()
	variant := f.action.variant % unaskedVariants
	victims := except(f.targets(), f.server)
	if variant != allOthersDie {
		victims = victims[:1]
	}
	onlyDisk := variant == oneDiskDies && c.disks > 1
	if c.nodes == 3 && !onlyDisk { // once one of three is out, the only voter may be a victim
		f.addVoters()
	}

	f.exposure.exceed()
	f.server.cutPower()
	f.wait(absenceMin)
	f.changeKeys(0, simulatedKeys/2)
	f.wait(absenceMin)
	if onlyDisk {
		f.loseOneDisk(victims[0])
	} else {
		f.loseServers(victims)
	}
	f.recoverAll()
	f.rewriteExcused()
	f.checkContent()
	return true
}

// addVoters makes the quorum outlast all three targets.
func (f *fault) addVoters() {
	for len(f.servers)-len(f.targets()) < 4 {
		f.addServer(0).start()
	}
	f.await("the proxies join", formMax, f.admin.allAlive)
	f.awaitHealth()
}

func (f *fault) loseOneDisk(s *server) {
	victim := f.beside(s)
	victim.bay = s.bays[f.action.disk%len(s.bays)]
	old, err := f.admin.mountpath(s, victim.bay)
	f.await("the node names its disk", 0, func() error { return err })
	victim.destroyDisk(old.ID)
	f.server.start()
	victim.plugIn()
}

// loseServers destroys servers, starts the one that was away, and only then forgets them.
func (f *fault) loseServers(victims []*server) {
	var ids []string
	for _, s := range victims {
		ids = append(ids, s.nodeID())
	}
	f.exposure.destroyed(victims...)
	if len(victims)*f.shape.disks > 1 {
		f.checker.excuseBeyond(victims)
	}
	for _, s := range victims {
		f.removeServer(s)
	}
	f.server.start()
	f.wait(absenceMin)
	_ = f.readKeys(f.hasty, f.names.every()) // before the command, no old value may be served
	for _, id := range ids {
		f.await("a dead node is forgotten", recoverMax, func() error { return f.forceForget(id) })
	}
	for range victims {
		f.addServer(f.shape.disks).start()
	}
}

func (f *fault) forceForget(id string) error {
	c, err := f.admin.status()
	if err != nil {
		return err
	}
	is := func(id, state string) bool {
		return slices.ContainsFunc(c.Nodes, func(n api.Node) bool { return n.ID == id && (state == "" || n.State == state) })
	}
	switch {
	case !is(f.server.nodeID(), "alive"):
		return errors.New("the other node has not returned")
	case !is(id, ""):
		return nil
	}
	return f.admin.doWithin(clusterMax, func(ctx context.Context, c *api.Client) error {
		_, err := c.ForceForget(ctx, id)
		return err
	})
}

// excuseBeyond gives up the promises whose last change is only on some servers.
func (c *diskChecker) excuseBeyond(victims []*server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	intact := c.readWhere(func(s *server) bool { return !slices.Contains(victims, s) })
	promises := c.world.allPromises(c.world.now())
	var names []string
	for _, p := range promises {
		older := promise{name: p.name, values: p.replaced}
		if p.optional && slices.ContainsFunc(intact, older.listedOn) || !p.optional && !p.readableFrom(intact) {
			names = append(names, p.name)
		}
	}
	c.world.excused.Store(&names)
	c.world.say("%d of %d keys may be lost", len(names), len(promises))
}

// isExcused reports whether a key may have any value until it is written again.
func (w *world) isExcused(name string) bool {
	names := w.excused.Load()
	return names != nil && slices.Contains(*names, name)
}

// rewriteExcused overwrites those keys before any client reads them, so that their histories stay linearizable.
func (f *fault) rewriteExcused() {
	for name, h := range f.names.every() {
		if !f.isExcused(name) {
			continue
		}
		f.await("a lost key is written again", serviceMax, func() error {
			if prober := f.probers[0]; prober.putAt(f.ctx, f.currentNode(), h) != Done {
				return fmt.Errorf("%s: %s", name, prober.why)
			}
			return nil
		})
	}
	f.excused.Store(nil)
}
