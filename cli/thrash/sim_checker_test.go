//go:build simulation

package thrash

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/test/simulated"
)

// diskChecker compares the disks with the acknowledged writes whenever a node marks a step. It asks no node, so it finds
// a broken safeguard even if a second one, or an overwrite, hides that from the clients.
//
// It runs on the goroutine of the node, and no simulated time passes meanwhile.
type diskChecker struct {
	world *world

	mu      sync.Mutex
	readers []*diskReader // of all disks that exist, plugged in or not
	catalog *catalog
	nodes   nodeStates
	reached map[string]int
	traps   []*markTrap
	// disturbed has the servers that may have set a disk aside, or lost records, and until when. ais has other
	// safeguards for such disks, so what they hold proves nothing against a step.
	disturbed exemptions
	harmed    exemptions           // a fault has destroyed data of theirs, so writes may lack a copy
	harmedAt  ais.Stamp            // the newest on any disk at the last such fault
	deceived  exemptions           // a disk may lack records of which its node does not know that
	held      map[*server]holdings // of those that were ever harmed
	indexed   []earlierImage
	readAt    map[*diskReader]time.Time
	takeovers struct { // there is one for each slot, so they share what was read
		at       time.Time
		disks    diskImages
		promises map[ais.Slot][]promise
	}
}

// recoveryLag covers the steps that were decided before the cluster had recovered.
const recoveryLag = 10 * time.Second

func newDiskChecker(w *world) *diskChecker {
	return &diskChecker{world: w, catalog: newCatalog(), nodes: newNodeStates(), reached: map[string]int{},
		disturbed: exemptions{}, harmed: exemptions{}, deceived: exemptions{}, held: map[*server]holdings{},
		readAt: map[*diskReader]time.Time{}}
}

// install notes the disks that a server has now.
func (c *diskChecker) install(s *server, disks []*simulated.Disk) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refresh() // the catalog learns which shards go with the old disks
	c.readers = slices.DeleteFunc(c.readers, func(r *diskReader) bool { return r.server == s })
	for _, d := range disks {
		c.readers = append(c.readers, newDiskReader(s, d, c.catalog))
	}
}

func untilRecovery() time.Time { return time.Now().AddDate(100, 0, 0) }

func (c *diskChecker) disturb(s *server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.disturbed[s] = untilRecovery()
}

func (c *diskChecker) isDisturbed(s *server) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.undisturbed(s)
}

// harm precedes the destruction of data on some servers.
func (c *diskChecker) harm(victims []*server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refresh()
	for _, s := range victims {
		c.harmed[s] = untilRecovery()
		c.noteHoldings(s)
	}
	for _, reader := range c.readers {
		reader.each(func(r *storedRecord) {
			if c.harmedAt.Less(r.stamp) {
				c.harmedAt = r.stamp
			}
		})
	}
}

// deceive precedes a change of a disk that its node may not notice. A nil server stands for all.
func (c *diskChecker) deceive(s *server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deceived[s] = untilRecovery()
}

func (c *diskChecker) recovered() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.indexed = nil
	end := time.Now().Add(recoveryLag)
	c.disturbed.endBy(end)
	c.harmed.endBy(end)
	c.deceived.endBy(end)
}

func (c *diskChecker) undisturbed(s *server) bool { return c.disturbed.spares(s) }

func (c *diskChecker) unharmed() bool { return len(c.harmed.hit()) == 0 }

func (c *diskChecker) undeceived() bool { return len(c.deceived.hit()) == 0 }

// touched reports whether a fault since the last recovery may have cost a server some data.
func (c *diskChecker) touched(s *server) bool {
	destroyed := !slices.ContainsFunc(c.readers, func(r *diskReader) bool { return r.server == s })
	return !c.undisturbed(s) || destroyed && !c.unharmed()
}

// counts reports whether the records of a disk are in use under a map, as they are, even if its node is away.
func (c *diskChecker) counts(d *diskImage, m *cmap.Map) bool {
	_, listed := m.Node(d.node)
	return listed && d.settled >= m.Settled() && !c.nodes.settledOver(d.node, m) && c.undisturbed(d.server)
}

func (c *diskChecker) refresh() {
	for _, reader := range c.readers {
		reader.refresh()
	}
}

func (c *diskChecker) read() diskImages { return c.readWhere(func(*server) bool { return true }) }

func (c *diskChecker) readOn(s *server) diskImages {
	return c.readWhere(func(other *server) bool { return other == s })
}

// readWhere returns the disks of some servers. It also compares each with its last image.
func (c *diskChecker) readWhere(chosen func(*server) bool) (disks diskImages) {
	c.refresh()
	for _, reader := range c.readers {
		if !chosen(reader.server) {
			continue
		}
		before := reader.image
		now := reader.read()
		if before != nil && before != now && c.readAt[reader].After(c.deceived.until(reader.server)) {
			c.report(now.String(), checkKept(before, now, c.undisturbed(now.server)))
			if c.undisturbed(now.server) {
				c.report(now.String(), checkOutlasted(before, now))
			}
		}
		c.readAt[reader] = time.Now()
		disks = append(disks, now)
	}
	return disks
}

// report fails the scenario, unless err is nil.
func (c *diskChecker) report(where string, err error) {
	if err != nil && !c.world.failed() {
		c.world.ledger.violation(&Violation{Kind: Lost, Message: fmt.Sprintf("%s: %v", where, err)})
	}
}

func (c *diskChecker) marks() map[string]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.reached)
}

// observe checks a step that a node has just taken.
func (c *diskChecker) observe(n *nodeState, e invariant.Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reached[string(e.Step)]++
	if circumstance := circumstanceOf(e); circumstance != "" {
		c.reached[circumstance]++
	}
	c.nodes.note(n, e)
	if err := c.check(n, e); err != nil {
		c.report(fmt.Sprintf("%s on %s", e.Step, n.server.name()), err)
	}
	c.traps = slices.DeleteFunc(c.traps, func(t *markTrap) bool { return t.springs(n.server, e.Step) })
}

// observeDamage requires that a node finds damage in a volume only where a fault may have caused some. The repair from
// another replica would hide a loss that ais has caused itself.
func (c *diskChecker) observeDamage(s *server, what string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.deceived) == 0 && c.disturbed[s].IsZero() {
		c.report(s.name(), fmt.Errorf("no fault has touched its disks, but it reports: %s", what))
	}
}

func (c *diskChecker) check(n *nodeState, e invariant.Event) error {
	s := n.server
	switch e.Step {
	case invariant.Takeover:
		return cmp.Or(c.nodes.checkSoleHome(n, e), c.checkTakeover(s, e))
	case invariant.WriteAccepted:
		return c.checkAccepted(n, e)
	case invariant.WriteAcknowledged:
		return cmp.Or(c.nodes.checkNoOlderReplica(e), c.checkAcknowledged(e))
	case invariant.DisksJudged:
		return c.checkJudgement(n, e)
	case invariant.TombstonePurged:
		return c.checkTombstone(s, e)
	case invariant.SetKept, invariant.TakeoverRepaired, invariant.MapApplied, invariant.LeaseChanged,
		invariant.ShardReceived, invariant.SetEncoded, invariant.SetStriped, invariant.RecordsRepointed: // they are frequent, and remove nothing
		return nil
	}
	promises := c.world.promises(c.world.now())
	disks := c.read()
	var err error
	switch e.Step {
	case invariant.CopiesReplaced, invariant.SetRewritten:
		err = c.checkMade(e, disks)
	case invariant.ShardFreed:
		set, _ := e.Volume.Shard()
		c.catalog.freed[set] = true
		err = c.checkFreed(e, disks, promises)
	case invariant.ShardMoved, invariant.ShardShifted:
		err = c.checkMoved(e, disks)
	case invariant.PurgeAgreed:
		err = c.checkPurge(e, disks)
	case invariant.ReplicaDropped:
		err = c.checkDrop(s, e, disks, promises)
	}
	return cmp.Or(err, checkReadable(promises, c.withIndexed(disks)), c.checkComplete(promises, disks))
}

func checkReadable(promises []promise, disks diskImages) error {
	for _, p := range promises {
		if !p.readableFrom(disks) {
			return fmt.Errorf("no disk can produce %v%s", p, p.traces(disks))
		}
	}
	return nil
}

// checkComplete requires that no value depends on a set that lacks a shard, unless a fault explains that.
func (c *diskChecker) checkComplete(promises []promise, disks diskImages) error {
	complete := func(v ais.VolumeID) bool { return disks.isComplete(v) || c.explains(v, disks) }
	for _, p := range promises {
		if !p.storedIn(disks, complete) {
			return fmt.Errorf("%v is only in sets that lack shards%s", p, p.traces(disks))
		}
	}
	return nil
}

// explains reports whether a fault has touched a holder of each shard that the set of a volume lacks. A disk that was set
// aside may also return with the remains of a freed set, which are then rebuilt.
func (c *diskChecker) explains(v ais.VolumeID, disks diskImages) bool {
	set, _ := v.Shard()
	if c.catalog.freed[set] {
		return !c.unharmed() || slices.ContainsFunc(disks, func(d *diskImage) bool { return !c.undisturbed(d.server) })
	}
	data, parity, _ := set.Shape()
	for i := range data + parity {
		shard := set.Volume(i)
		intact := slices.ContainsFunc(disks, func(d *diskImage) bool { return d.shards[shard] })
		if !intact && !slices.ContainsFunc(c.catalog.holders[shard], c.touched) {
			return false
		}
	}
	return true
}

// checkMade requires that all shards of a new set are durable, unless no store refers to it any more.
func (c *diskChecker) checkMade(e invariant.Event, disks diskImages) error {
	set, _ := e.Volume.Shard()
	used := slices.ContainsFunc(disks, func(d *diskImage) bool { return d.refers[set] })
	if used && !disks.isComplete(e.Volume) && !c.explains(e.Volume, disks) {
		return fmt.Errorf("stores refer to set %s, of which only %d shards are durable", set, disks.intactShards(set))
	}
	return nil
}

// referrers returns the disks of targets that are not out, and whose records point into the set of a shard.
func (c *diskChecker) referrers(e invariant.Event, disks diskImages) diskImages {
	set, _ := e.Volume.Shard()
	return disks.where(func(d *diskImage) bool {
		n, _ := e.Map.Node(d.node)
		return d.refers[set] && c.counts(d, e.Map) && n.State != cmap.Out
	})
}

// checkFreed requires that no acknowledged value depends on a set, and that it stays readable for its referrers. One
// shard may go just as a store confirms the others.
func (c *diskChecker) checkFreed(e invariant.Event, disks diskImages, promises []promise) error {
	set, _ := e.Volume.Shard()
	if referrers := c.referrers(e, disks); len(referrers) > 0 && !disks.canRebuild(set) {
		return fmt.Errorf("too few shards of set %s are left, but %v refer to it", e.Volume, referrers)
	}
	return checkReadable(promises, c.withIndexed(disks.without(set)))
}

// checkMoved requires that a shard in use still exists. Its new disk may have damage that nobody knows of.
func (c *diskChecker) checkMoved(e invariant.Event, disks diskImages) error {
	exists := slices.ContainsFunc(disks, func(d *diskImage) bool {
		_, has := d.shards[e.Volume]
		return has
	})
	if !exists && c.unharmed() && len(c.referrers(e, disks)) > 0 {
		return fmt.Errorf("that was the last copy of %s", e.Volume)
	}
	return nil
}

// checkPurge requires that no node has a deleted value without the tombstone that may now go.
func (c *diskChecker) checkPurge(e invariant.Event, disks diskImages) error {
	purging := disks.where(func(d *diskImage) bool { return d.mountpath == e.Mountpath && c.undisturbed(d.server) })
	if len(purging) == 0 {
		return nil
	}
	for _, records := range purging[0].entries {
		for _, r := range records {
			if r.kind != format.TypeTombstone || e.UpTo[r.slot].Less(r.stamp) || purging.newest(r) != r {
				continue
			}
			if d := c.reviver(r, e.Map, disks); d != nil {
				return fmt.Errorf("%v has a deleted value of %s, but not the tombstone %v", d, r.name, r.stamp)
			}
		}
	}
	return nil
}

// reviver returns a disk whose node would bring a key back without a tombstone, or nil. A node that has purged the
// tombstone itself has had it, and knows which of its disks has missed it.
func (c *diskChecker) reviver(tombstone *storedRecord, m *cmap.Map, disks diskImages) *diskImage {
	for _, d := range disks {
		r := diskImages{d}.newest(tombstone)
		if r == nil || r.kind == format.TypeTombstone || !r.stamp.Less(tombstone.stamp) || !c.counts(d, m) {
			continue
		}
		node := disks.on(d.server)
		purged := slices.ContainsFunc(node, func(d *diskImage) bool { return d.hasPurged(tombstone) })
		if !purged && node.newest(tombstone).stamp.Less(tombstone.stamp) {
			return d
		}
	}
	return nil
}

// checkTombstone requires that an index rebuild finds no older value once the volume of the tombstone is gone.
func (c *diskChecker) checkTombstone(s *server, e invariant.Event) error {
	tombstone := &storedRecord{slot: e.Entry.Slot, bucket: e.Entry.Bucket, name: e.Entry.Name, version: e.Entry.Version, stamp: e.Entry.Modified}
	for _, d := range c.readOn(s) {
		if d.mountpath != e.Mountpath {
			continue
		}
		if !d.hasPurged(tombstone) && c.undisturbed(s) {
			return fmt.Errorf("%v has not agreed to the purge of %s", d, tombstone.name)
		}
		for _, r := range d.entries[tombstone.name] {
			older := r.sameKey(tombstone) && r.kind != format.TypeTombstone && r.stamp.Less(tombstone.stamp)
			unnoticed := d.lostItsNotice(r) && !c.undisturbed(s)
			if older && r.in != e.Volume && !unnoticed {
				return fmt.Errorf("%v still has the deleted %v of %s in volume %s (below a floor that is gone: %t)",
					d, r.value, r.name, r.in, d.ever.belowFloor(r))
			}
		}
	}
	return nil
}

// checkKept requires that no key of a disk goes back or vanishes, unless the disk has recorded why. The index, or another
// replica, would hide that until both are needed. Tombstones may vanish from a disk that does not count.
func checkKept(before, now *diskImage, counts bool) error {
	wiped := slices.ContainsFunc(before.volumes, func(v ais.VolumeID) bool { return !slices.Contains(now.volumes, v) && now.facts.gone[v] == 0 })
	if wiped {
		return nil
	}
	for name, records := range before.dropped {
		if slices.ContainsFunc(records, func(r *storedRecord) bool { return slices.Contains(now.entries[name], r) }) {
			return fmt.Errorf("it has lost the floor above a dropped record of %s", name)
		}
	}
	for _, records := range before.entries {
		for _, r := range records {
			if !before.current(r) || now.facts.belowFloor(r) || now.facts.beyondLimit(r) {
				continue
			}
			newest := diskImages{now}.newest(r)
			switch {
			case newest != nil && newest.stamp == r.stamp && before.hasParts(r) && !now.hasParts(r):
				return fmt.Errorf("it has lost an extent of %v of %s", r.value, r.name)
			case newest != nil && !newest.stamp.Less(r.stamp):
			case r.kind != format.TypeTombstone:
				return fmt.Errorf("it has lost %v of %s, which was in %s", r.value, r.name, r.in)
			case newest != nil && newest.kind != format.TypeTombstone:
				return fmt.Errorf("it has lost the tombstone of %s, but has the deleted %v in %s", r.name, newest.value, newest.in)
			case counts && !before.hasPurged(r) && !now.hasPurged(r):
				return fmt.Errorf("it has lost the tombstone of %s, without a purge", r.name)
			}
		}
	}
	return nil
}

// checkOutlasted requires that an emptied volume with a tombstone stays for as long as one with the deleted value.
// A tombstone below a floor deletes nothing: a replica drops an unacknowledged one that way, and stores the value again.
func checkOutlasted(before, now *diskImage) error {
	left := map[ais.VolumeID]bool{}
	for _, r := range now.emptied {
		left[r.in] = true
	}
	for _, tombstone := range before.emptied {
		if tombstone.kind != format.TypeTombstone || left[tombstone.in] || now.facts.belowFloor(tombstone) {
			continue
		}
		var newest *storedRecord
		for _, r := range slices.Concat(now.entries[tombstone.name], now.emptied) {
			valid := r.isEntry() && r.sameKey(tombstone) && !now.facts.belowFloor(r)
			if valid && (newest == nil || newest.stamp.Less(r.stamp)) {
				newest = r
			}
		}
		if newest != nil && newest.kind != format.TypeTombstone && newest.stamp.Less(tombstone.stamp) {
			return fmt.Errorf("it has removed the tombstone of %s with %s, but has the deleted %v in %s",
				tombstone.name, tombstone.in, newest.value, newest.in)
		}
	}
	return nil
}

// checkDrop requires that a node gives up its last copy of a value only if two others have it, or all that there are.
func (c *diskChecker) checkDrop(s *server, e invariant.Event, disks diskImages, promises []promise) error {
	if !c.harmed.spares(s) || c.world.shape.policy == "copies=1" {
		return nil
	}
	promises = c.beyondLosses(c.harmed, promises)
	own := disks.on(s)
	dropping := own.where(func(d *diskImage) bool { return d.mountpath == e.Mountpath })
	for _, d := range dropping {
		for _, p := range promises {
			i := slices.IndexFunc(d.dropped[p.name], p.keptBy)
			if i < 0 || !e.Slots.Has(d.dropped[p.name][i].slot) || slices.ContainsFunc(own, p.listedOn) {
				continue
			}
			holders := map[*server]bool{}
			for _, other := range disks.where(p.listedOn) {
				holders[other.server] = true
			}
			oldestSet := e.Map.Groups(d.dropped[p.name][i].slot, 2)[0]
			if len(holders) < len(oldestSet.Nodes) {
				return fmt.Errorf("%v has dropped %v, which only %v have", d, p, disks.where(p.listedOn))
			}
		}
	}
	return nil
}

// checkTakeover requires that a home which will answer from its own index has the writes of all earlier maps.
func (c *diskChecker) checkTakeover(s *server, e invariant.Event) error {
	if !e.InSync || !c.harmed.spares(s) || !c.undisturbed(s) {
		return nil
	}
	c.readForTakeovers()
	disks := c.takeovers.disks
	for _, p := range c.takeovers.promises[e.Slot] {
		if !slices.ContainsFunc(disks.on(s), p.listedOn) && ais.MapVersion(lastStamp(p, disks).MapVersion()) < e.Map.Version() {
			return fmt.Errorf("it lacks %v, which %v have", p, disks.where(p.listedOn))
		}
	}
	return nil
}

func (c *diskChecker) readForTakeovers() {
	t := &c.takeovers
	if t.at.Equal(time.Now()) {
		return
	}
	promises := c.beyondLosses(c.harmed, c.world.promises(c.world.now()))
	t.at = time.Now()
	t.disks = c.read()
	t.promises = map[ais.Slot][]promise{}
	for _, p := range promises {
		if i := slices.IndexFunc(t.disks, p.listedOn); i >= 0 {
			slot := t.disks[i].entries[p.name][0].slot
			t.promises[slot] = append(t.promises[slot], p)
		}
	}
}

// lastStamp returns the newest version that any record of the promised values has.
func lastStamp(p promise, disks diskImages) (last ais.Stamp) {
	for _, d := range disks {
		for _, r := range d.entries[p.name] {
			if p.keptBy(r) && last.Less(r.stamp) {
				last = r.stamp
			}
		}
	}
	return last
}
