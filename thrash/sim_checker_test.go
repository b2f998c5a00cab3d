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
	apiclient "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/redundancy/safety"
	"github.com/ais/ais/internal/testing/simulated"
	"github.com/ais/ais/volume/format"
)

// diskChecker compares the disks with the acknowledged writes whenever a node marks a step. It asks no node, so it finds
// a broken safeguard even if a second one, or an overwrite, hides that from the clients.
//
// It runs on the goroutine of the node, and no simulated time passes meanwhile.
type diskChecker struct {
	world *world

	mu      sync.Mutex
	readers []*diskReader // of all disks that exist, plugged in or not
	heads   listHeads
	reached map[string]int
	// disturbed has the servers that may have set a disk aside, or lost records, and until when. ais has other
	// safeguards for such disks, so what they hold proves nothing against a step.
	disturbed map[*server]time.Time
	harmed    time.Time // until then, writes may lack a copy because one was destroyed
	takeovers struct {  // there is one for each slot, so they share what was read
		at       time.Time
		disks    diskImages
		promises map[ais.Slot][]promise
	}
}

// recoveryLag covers the steps that were decided before the cluster had recovered.
const recoveryLag = 10 * time.Second

func newDiskChecker(w *world) *diskChecker {
	return &diskChecker{world: w, heads: listHeads{}, reached: map[string]int{}, disturbed: map[*server]time.Time{}}
}

// install notes the disks that a server has now.
func (c *diskChecker) install(s *server, disks []*simulated.Disk) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readers = slices.DeleteFunc(c.readers, func(r *diskReader) bool { return r.server == s })
	for _, d := range disks {
		c.readers = append(c.readers, &diskReader{server: s, disk: d, heads: c.heads})
	}
}

func untilRecovery() time.Time { return time.Now().AddDate(100, 0, 0) }

func (c *diskChecker) disturb(s *server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.disturbed[s] = untilRecovery()
}

func (c *diskChecker) harm() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.harmed = untilRecovery()
}

func (c *diskChecker) recovered() {
	c.mu.Lock()
	defer c.mu.Unlock()
	end := time.Now().Add(recoveryLag)
	for s, until := range c.disturbed {
		if until.After(end) {
			c.disturbed[s] = end
		}
	}
	if c.harmed.After(end) {
		c.harmed = end
	}
}

func (c *diskChecker) undisturbed(s *server) bool { return time.Now().After(c.disturbed[s]) }

func (c *diskChecker) unharmed() bool { return time.Now().After(c.harmed) }

// counts reports whether the records of a disk are in use under a map, as they are, even if its node is away.
func (c *diskChecker) counts(d *diskImage, m *cmap.Map) bool {
	_, listed := m.Node(d.node)
	return listed && d.settled >= m.Settled() && c.undisturbed(d.server)
}

func (c *diskChecker) read() (disks diskImages) {
	for _, r := range c.readers {
		disks = append(disks, r.read())
	}
	return disks
}

func (c *diskChecker) marks() map[string]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.reached)
}

// observe checks a step that the node on a server has just taken.
func (c *diskChecker) observe(s *server, e safety.Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reached[string(e.Step)]++
	if circumstance := circumstanceOf(e); circumstance != "" {
		c.reached[circumstance]++
	}
	if err := c.check(s, e); err != nil && !c.world.failed() {
		c.world.ledger.violation(&Violation{Kind: Lost, Message: fmt.Sprintf("%s on %s: %v", e.Step, s.name(), err)})
	}
}

func (c *diskChecker) check(s *server, e safety.Event) error {
	switch e.Step {
	case safety.Takeover:
		return c.checkTakeover(s, e)
	case safety.TombstonePurged:
		return c.checkTombstone(s, e)
	case safety.SetKept, safety.TakeoverRepaired: // they are frequent, and remove nothing
		return nil
	}
	promises := c.world.promises(c.world.now())
	disks := c.read()
	var err error
	switch e.Step {
	case safety.ShardFreed:
		err = c.checkFreed(e, disks, promises)
	case safety.ShardMoved, safety.ShardShifted:
		err = c.checkMoved(e, disks)
	case safety.PurgeAgreed:
		err = c.checkPurge(e, disks)
	case safety.ReplicaDropped:
		err = c.checkDrop(s, e, disks, promises)
	}
	return cmp.Or(err, checkReadable(promises, disks))
}

// checkStop requires that the disks which a yes of ok-to-stop does not name have all that was acknowledged before the question.
func (c *diskChecker) checkStop(q apiclient.StopQuery, asked int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reached[stopAllowed]++
	promises := c.world.promises(asked)
	others := c.read().where(func(d *diskImage) bool {
		named := slices.Contains(q.Nodes, d.server.nodeID()) && (q.Mountpath == "" || q.Mountpath == d.dir)
		return !named
	})
	if err := checkReadable(promises, others); err != nil {
		c.world.ledger.violation(&Violation{Kind: Lost, Message: fmt.Sprintf("ok-to-stop allows %+v: %v", q, err)})
	}
}

func checkReadable(promises []promise, disks diskImages) error {
	for _, p := range promises {
		if !p.readableFrom(disks) {
			return fmt.Errorf("no disk can produce %v%s", p, p.traces(disks))
		}
	}
	return nil
}

// referrers returns the disks of targets that are not out, and whose records point into the set of a shard.
func (c *diskChecker) referrers(e safety.Event, disks diskImages) diskImages {
	set, _ := e.Volume.Shard()
	return disks.where(func(d *diskImage) bool {
		n, _ := e.Map.Node(d.node)
		return d.refers[set] && c.counts(d, e.Map) && n.State != cmap.Out
	})
}

// checkFreed requires that no acknowledged value depends on a set, and that it stays readable for its referrers. One
// shard may go just as a store confirms the others.
func (c *diskChecker) checkFreed(e safety.Event, disks diskImages, promises []promise) error {
	set, _ := e.Volume.Shard()
	if referrers := c.referrers(e, disks); len(referrers) > 0 && !disks.canRebuild(set) {
		return fmt.Errorf("too few shards of set %s are left, but %v refer to it", e.Volume, referrers)
	}
	return checkReadable(promises, disks.without(set))
}

// checkMoved requires that a shard in use still exists. Its new disk may have damage that nobody knows of.
func (c *diskChecker) checkMoved(e safety.Event, disks diskImages) error {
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
func (c *diskChecker) checkPurge(e safety.Event, disks diskImages) error {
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
func (c *diskChecker) checkTombstone(s *server, e safety.Event) error {
	tombstone := &storedRecord{slot: e.Entry.Slot, bucket: e.Entry.Bucket, name: e.Entry.Name, version: e.Entry.Version, stamp: e.Entry.Modified}
	for _, reader := range c.readers {
		if reader.server != s {
			continue
		}
		d := reader.read()
		if d.mountpath != e.Mountpath {
			continue
		}
		if !d.hasPurged(tombstone) && c.undisturbed(s) {
			return fmt.Errorf("%v has not agreed to the purge of %s", d, tombstone.name)
		}
		for _, r := range d.entries[tombstone.name] {
			if r.sameKey(tombstone) && r.kind != format.TypeTombstone && r.stamp.Less(tombstone.stamp) && r.in != e.Volume {
				return fmt.Errorf("%v still has the deleted %v of %s in volume %s", d, r.value, r.name, r.in)
			}
		}
	}
	return nil
}

// checkDrop requires that a node gives up its last copy of a value only if two others have it, or all that there are.
func (c *diskChecker) checkDrop(s *server, e safety.Event, disks diskImages, promises []promise) error {
	if !c.unharmed() || c.world.shape.policy == "copies=1" {
		return nil
	}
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
func (c *diskChecker) checkTakeover(s *server, e safety.Event) error {
	if !e.InSync || !c.unharmed() || !c.undisturbed(s) {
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
	promises := c.world.promises(c.world.now())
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
