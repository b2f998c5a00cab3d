//go:build simulation

package thrash

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/mountpath/volume/format"
)

// This file checks what the nodes rely on: that a write is durable, that a disk is in sync, and that no other node serves.

// nodeState is what the marks of one process have shown.
type nodeState struct {
	server *server
	alive  context.Context

	id       ais.NodeID
	applied  *cmap.Map // nil before the first
	leaseEnd time.Time
	judged   invariant.Event // the last DisksJudged; zero until the target has started
}

// mayServe reports whether the process may answer from its own disks, by the map that it has applied.
func (n *nodeState) mayServe() bool {
	return n.alive.Err() == nil && n.applied != nil && n.judged.Map != nil && time.Now().Before(n.leaseEnd)
}

// nodeStates is that of all nodes.
type nodeStates struct {
	byID      map[ais.NodeID]*nodeState // the last process of each target
	newest    ais.MapVersion            // that any target has used
	takenOver map[ais.Slot]*cmap.Map    // the last under which a home has compared its slot with all replicas

	firstMember map[ais.NodeID]ais.MapVersion // the first map in which each target knew itself as a member
}

func newNodeStates() nodeStates {
	return nodeStates{byID: map[ais.NodeID]*nodeState{}, takenOver: map[ais.Slot]*cmap.Map{}, firstMember: map[ais.NodeID]ais.MapVersion{}}
}

// settledOver reports whether a target had records before a map settled without it. It keeps those, unserved.
func (all *nodeStates) settledOver(id ais.NodeID, m *cmap.Map) bool {
	first, known := all.firstMember[id]
	return known && first < m.Settled() && m.SettledWithout(id)
}

func (all *nodeStates) note(n *nodeState, e invariant.Event) {
	if e.Map != nil {
		all.newest = max(all.newest, e.Map.Version())
	}
	switch e.Step {
	case invariant.MapApplied:
		n.id = e.Node
		n.applied = e.Map
		all.byID[n.id] = n
		if self, ok := e.Map.Node(n.id); ok && self.Member() && all.firstMember[n.id] == 0 {
			all.firstMember[n.id] = e.Map.Version()
		}
	case invariant.LeaseChanged:
		n.leaseEnd = time.Now().Add(e.Lasts)
	case invariant.Takeover:
		last := all.takenOver[e.Slot]
		if e.InSync && (last == nil || last.Version() < e.Map.Version()) {
			all.takenOver[e.Slot] = e.Map
		}
	}
}

// lagging returns the targets that may serve by a map older than m.
func (all *nodeStates) lagging(m *cmap.Map) (nodes []*nodeState) {
	for _, n := range all.byID {
		if n.mayServe() && n.applied.Version() < m.Version() {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// checkSoleHome requires that no earlier home can still answer for a slot that is taken over.
func (all *nodeStates) checkSoleHome(home *nodeState, e invariant.Event) error {
	for _, n := range all.lagging(e.Map) {
		earlier, _ := n.applied.Home(e.Slot)
		if earlier == n.id && n != home {
			return fmt.Errorf("%s still has a lease, and is the home of slot %d by map %d", n.server.name(), e.Slot, n.applied.Version())
		}
	}
	return nil
}

// checkNoOlderReplica requires that no node which was left out of a write can still answer for its slot.
func (all *nodeStates) checkNoOlderReplica(e invariant.Event) error {
	for _, n := range all.lagging(e.Map) {
		wasReplica := slices.Contains(n.applied.Group(e.Slot, e.Copies), n.id)
		if wasReplica && !slices.Contains(e.Map.Group(e.Slot, e.Copies), n.id) {
			return fmt.Errorf("%s lacks the write of %s, but has a lease and is a replica by map %d", n.server.name(), e.Entry.Name, n.applied.Version())
		}
	}
	return nil
}

// checkAccepted requires that a replica takes no write of an earlier home once the present one has compared the slot.
func (c *diskChecker) checkAccepted(n *nodeState, e invariant.Event) error {
	m := c.nodes.takenOver[e.Slot]
	if m == nil || !c.undeceived() || e.Epoch > m.Version() || !slices.Contains(m.Group(e.Slot, e.Copies), n.id) {
		return nil
	}
	id, _ := m.Home(e.Slot)
	home, _ := m.Node(id)
	if e.Node != id || e.Incarnation < home.Epoch {
		return fmt.Errorf("it is of incarnation %d of node %s, but node %s has taken slot %d over under map %d", e.Incarnation, e.Node, id, e.Slot, m.Version())
	}
	return nil
}

// checkAcknowledged requires that a write would survive a power loss on each member of its replica set, and on as many
// disks as the policy asks for.
func (c *diskChecker) checkAcknowledged(e invariant.Event) error {
	beganUnharmed := c.unharmed() || c.harmedAt.Less(e.Entry.Modified)
	if e.Map.Version() < c.nodes.newest {
		return nil
	}
	group := e.Map.Group(e.Slot, e.Copies)
	allDisksServe := !c.world.shape.pooled
	copies := 0
	for _, id := range group {
		n := c.nodes.byID[id]
		if n == nil { // its target is still opening
			return nil
		}
		if time.Now().Before(c.deceived.until(n.server)) || !beganUnharmed && c.touched(n.server) {
			allDisksServe = false
			continue
		}
		found, err := c.countCopies(n.server, e.Entry)
		if err != nil {
			return err
		}
		if found == 0 {
			return fmt.Errorf("%v of %s is not durable on the replica %s", e.Entry.Modified, e.Entry.Name, n.server.name())
		}
		copies += found
		allDisksServe = allDisksServe && c.undisturbed(n.server)
	}
	wanted := min(e.Copies, len(group)*c.world.shape.disks)
	if allDisksServe && copies < wanted {
		return fmt.Errorf("%v of %s is durable on %d disks instead of %d", e.Entry.Modified, e.Entry.Name, copies, wanted)
	}
	return nil
}

// countCopies counts the disks of a server that have a write, or a later one of its name.
func (c *diskChecker) countCopies(s *server, write invariant.Entry) (copies int, err error) {
	for _, reader := range c.readers {
		if reader.server != s {
			continue
		}
		reader.refresh()
		record := reader.find(func(r *storedRecord) bool {
			return r.name == write.Name && r.bucket == write.Bucket && r.kind != format.TypeExtent && !r.stamp.Less(write.Modified)
		})
		if record == nil {
			continue
		}
		copies++
		if record.stamp == write.Modified {
			err = c.checkExtents(reader, record)
		}
		if err != nil {
			return copies, err
		}
	}
	return copies, nil
}

func (c *diskChecker) checkExtents(reader *diskReader, commit *storedRecord) error {
	for _, part := range commit.parts {
		isPart := func(r *storedRecord) bool { return r.kind == format.TypeExtent && r.extent == part }
		extent := reader.find(isPart)
		if extent == nil {
			return fmt.Errorf("an extent of %s is not durable on %s%s", commit.name, reader.server.name(), reader.disk.Dir())
		}
		if !extent.in.Coded() || !c.unharmed() {
			continue
		}
		// A conversion commits old extents again, whose earlier locations may be in sets that have been freed.
		disks := c.read()
		if reader.find(func(r *storedRecord) bool { return isPart(r) && disks.isComplete(r.in) }) == nil {
			return fmt.Errorf("not all shards of %s are durable, which has an extent of %s", extent.in, commit.name)
		}
	}
	return nil
}

// checkJudgement is checkInSync for a judgement that has changed, and that no newer map has overtaken.
func (c *diskChecker) checkJudgement(n *nodeState, e invariant.Event) error {
	last := n.judged
	n.judged = e
	sameSlots := func(a, b *ais.SlotSet) bool { return *a == *b }
	repeated := last.Map == e.Map && maps.EqualFunc(last.Synced, e.Synced, sameSlots)
	if repeated || e.Map.Version() < c.nodes.newest {
		return nil
	}
	return c.checkInSync(n, c.deceived)
}

// checkInSync requires that a disk which counts as in sync has every acknowledged write and delete of its slots, durably.
// It leaves out the servers that may have hidden damage, and the writes that those had.
func (c *diskChecker) checkInSync(n *nodeState, deceived exemptions) error {
	if !deceived.spares(n.server) {
		return nil
	}
	promises := c.beyondLosses(deceived, c.world.allPromises(c.world.now()))
	for _, d := range c.readOn(n.server) {
		slots := n.judged.Synced[d.mountpath]
		if slots == nil {
			continue
		}
		for _, p := range promises {
			slot, known := c.catalog.slots[p.name]
			if !known || !slots.Has(slot) {
				continue
			}
			if err := p.checkOn(d); err != nil {
				return fmt.Errorf("%v counts as in sync for slot %d, but %w%s", d, slot, err, p.traces(c.read()))
			}
		}
	}
	return nil
}

// checkOn requires that an index rebuild of one disk would keep the promise.
func (p promise) checkOn(d *diskImage) error {
	kept := p.optional
	for _, r := range d.entries[p.name] {
		if r.kind == format.TypeTombstone || !d.current(r) {
			continue
		}
		if p.keptBy(r) {
			kept = kept || d.hasParts(r)
		} else if slices.Contains(p.replaced, r.value) {
			return fmt.Errorf("has the replaced or deleted %v of %s in %s", r.value, p.name, r.in)
		}
	}
	if !kept {
		return fmt.Errorf("lacks %v", p)
	}
	return nil
}

// checkAllInSync is checkInSync for a cluster at rest. Only an audit proves that hidden damage is repaired.
func (c *diskChecker) checkAllInSync(audited bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	deceived := c.deceived
	if audited {
		deceived = nil
	}
	for _, n := range c.nodes.byID {
		if n.mayServe() && n.judged.Map.Version() == c.nodes.newest {
			c.report("after the recovery", c.checkInSync(n, deceived))
		}
	}
}
