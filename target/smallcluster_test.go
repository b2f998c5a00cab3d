package target

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/redundancy/tolerance"
	"github.com/ais/ais/transport"
	"github.com/ais/ais/volume"
)

// smallCluster runs a clusterCase and checks three oracles:
//   - a disk leaves service only when an event takes it, however full it is;
//   - after the events, any failure within the reported tolerance leaves every object readable;
//   - once all nodes are back and all lost disks are forgotten, every object with a surviving copy is readable.
type smallCluster struct {
	*script
	policy    ais.Policy
	coders    sync.Map // *townCoder by node
	snapshots map[ais.NodeID]*disk.Mem
	complete  atomic.Bool // no node or disk is missing
	bareLists atomic.Bool // location lists are written as by release 0.3.0

	taken   map[ais.MountpathID]bool // by an event
	round   int
	values  map[string][]string // of each key: the last acknowledged value, then those of later writes that failed
	stamps  map[string]ais.Stamp
	onDisks map[diskID]diskContent // as last seen in service
	atStart map[diskID]diskContent
	doomed  map[string]bool // an event destroyed the last copy
}

type diskID struct {
	node ais.NodeID
	disk ais.MountpathID
}

type diskContent struct {
	stamps map[string]ais.Stamp
	sets   map[string]ais.SetID // of the keys that are erasure-coded
	shards []ais.VolumeID
}

func runClusterCase(t *testing.T, c clusterCase, number int) {
	w := newTown(t, uint64(number), townKeys(9), 2)
	defer w.end()
	s := &smallCluster{script: &script{teller: &teller{town: w, b: w.bucket[0]}}, snapshots: map[ais.NodeID]*disk.Mem{},
		values: map[string][]string{}, stamps: map[string]ais.Stamp{}, onDisks: map[diskID]diskContent{}, doomed: map[string]bool{}, taken: map[ais.MountpathID]bool{}}
	s.policy, _ = ais.ParsePolicy(c.policy)
	s.locked(func() {
		w.lagMost, w.frozen, w.keeps, w.mounts = 1, true, true, []string{"/mnt/a", "/mnt/b", "/mnt/c"}[:c.disks]
		if slices.ContainsFunc(c.events, func(e clusterEvent) bool { return e.kind == "full" }) {
			w.capacity = int64(c.disks) * 64 << 20
		}
		w.equip = func(c *citizen, o *Options, mux *transport.Mux, end *transport.Endpoint) {
			x := newTownCoder(c, o, mux, end)
			s.coders.Store(c.id, x)
			o.SetGone = func(ctx context.Context, set ais.SetID) bool { return s.complete.Load() && x.Short(ctx, set) }
		}
	})
	for range c.nodes {
		w.join()
	}
	w.settled()
	s.sleep(townLife)
	s.write(1)
	if len(s.stamps) != len(s.keys) {
		t.Fatalf("%d of %d first writes were acknowledged", len(s.stamps), len(s.keys))
	}
	s.atStart = maps.Clone(s.onDisks)
	for id, node := range w.nodes {
		s.snapshots[id] = node.mem.Clone()
	}
	s.write(3)
	for _, e := range c.events {
		w.note("event %v", e)
		s.apply(e, number)
		s.rest()
		s.write(3)
	}
	s.failWithinTolerance(rand.New(rand.NewPCG(uint64(number), 0)))
	s.heal()
	s.wantReadable("in the end")
}

func (s *smallCluster) coder(id ais.NodeID) *townCoder {
	x, _ := s.coders.Load(id)
	return x.(*townCoder)
}

func (s *smallCluster) running() (all []*citizen) {
	s.locked(func() { all = slices.DeleteFunc(s.sorted(), func(c *citizen) bool { return c.dead }) })
	return all
}

// rest gives takeovers, backfills and the maintenance of shards time to finish.
func (s *smallCluster) rest() {
	for _, c := range s.running() {
		s.coder(c.id).arrange()
	}
	s.sleep(townLife + stableEvery)
	for _, c := range s.running() {
		x := s.coder(c.id)
		s.note("node %d maintains shards: %v", c.id, errors.Join(x.Tend(s.ctx), x.Rebuild(s.ctx, nil)))
		if m := s.Newest(); s.state(c.id) == cmap.Decommission && m.Settled() == m.Version() && x.Vacant() {
			c.crash(disk.LoseAll)
			s.change(func(m *cmap.Map) (*cmap.Map, error) { return m.Remove(c.id) })
			s.sleep(townLife)
		}
	}
}

// write changes every n-th key, deletes one of them, and erasure-codes the bucket if its policy says so.
func (s *smallCluster) write(every int) {
	s.round++
	for i := s.round % every; i < len(s.keys); i += every {
		value := fmt.Sprint("v", s.round)
		if i < every && every > 1 {
			value = absent
		}
		s.set(s.keys[i], value)
	}
	s.sleep(stableEvery)
	if h := s.historyOf(s.b.ID); s.policy.Data > 0 && !h.Rewriting() {
		for _, c := range s.running() {
			s.coder(c.id).pack(s.ctx, s.b.ID, s.policy)
		}
	}
	s.inventory()
}

func (s *smallCluster) set(key, value string) {
	home, _ := s.Newest().Home(s.slot(key))
	var stamp ais.Stamp
	_, err := s.at(s.ctx, home, func(ctx context.Context, t *Target) error {
		if value == absent {
			d, err := t.Delete(ctx, &ais.DeleteRequest{Bucket: s.b, Name: key, Ordered: true})
			stamp = d.Modified
			return err
		}
		o, err := t.Put(ctx, putRequest(s.b, key, content(value, 100)))
		if err == nil {
			stamp = o.Modified
		}
		return err
	})
	s.note("%s (slot %d) = %q: %v", key, s.slot(key), value, err)
	if s.values[key] = append(s.values[key], value); err == nil {
		s.values[key], s.stamps[key] = []string{value}, stamp
		delete(s.doomed, key)
	}
}

// inventory notes what each disk in service holds. A settled map voids the entries on all other disks.
func (s *smallCluster) inventory() {
	if m := s.Newest(); m.Settled() == m.Version() {
		for id, content := range s.onDisks {
			s.onDisks[id] = diskContent{shards: content.shards}
		}
	}
	for _, c := range s.running() {
		shards := s.coder(c.id).arrange()
		for _, m := range c.target.disks.Disks() {
			if st := m.Store(); st != nil {
				s.onDisks[diskID{c.id, m.Path.ID}] = s.contentOf(st, shards[m.Path.ID])
			} else if !s.taken[m.Path.ID] {
				s.must(fmt.Errorf("mountpath %s of node %d is out of service: %w", m.Path.Dir, c.id, m.Path.Err()))
			}
		}
	}
}

func (s *smallCluster) contentOf(st *volume.Store, shards []ais.VolumeID) diskContent {
	content := diskContent{map[string]ais.Stamp{}, map[string]ais.SetID{}, shards}
	for _, key := range s.keys {
		items, _ := st.NameItems(s.b.ID, key)
		if len(items) == 0 {
			continue
		}
		content.stamps[key] = items[0].Modified
		if v, err := st.VolumeOf(items[0]); err == nil && v.Coded() {
			content.sets[key], _ = v.Shard()
		}
	}
	return content
}

// survives reports whether some disk has the last acknowledged write of a key, with enough shards to read it.
func (s *smallCluster) survives(key string) bool {
	for _, content := range s.onDisks {
		if content.stamps[key].Less(s.stamps[key]) {
			continue
		}
		set, coded := content.sets[key]
		shards := map[ais.VolumeID]bool{}
		for _, other := range s.onDisks {
			for _, v := range other.shards {
				if of, _ := v.Shard(); of == set {
					shards[v] = true
				}
			}
		}
		if data, _, _ := set.Shape(); !coded || len(shards) >= data {
			return true
		}
	}
	return false
}

// destroy replaces the content of a node's disk, or of all its disks if disk is 0, and notes which keys that dooms.
func (s *smallCluster) destroy(node ais.NodeID, disk ais.MountpathID, with map[diskID]diskContent) {
	s.inventory()
	before := slices.DeleteFunc(slices.Clone(s.keys), func(key string) bool { return !s.survives(key) })
	for id, content := range s.onDisks {
		if id.node != node || disk != 0 && id.disk != disk {
			continue
		}
		kept := diskContent{map[string]ais.Stamp{}, with[id].sets, with[id].shards}
		for key := range content.stamps {
			kept.stamps[key] = with[id].stamps[key]
		}
		s.onDisks[id] = kept
	}
	for _, key := range before {
		if !s.survives(key) {
			s.doomed[key] = true
		}
	}
}

func (s *smallCluster) disksOf(id ais.NodeID, serving bool) (ids []ais.MountpathID) {
	for _, m := range s.nodes[id].target.disks.Disks() {
		if (m.Store() != nil) == serving {
			ids = append(ids, m.Path.ID)
		}
	}
	return ids
}

func (s *smallCluster) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatalf("%v\n%s", err, s.picture())
	}
}

// loseDisk takes a disk out of service, also over restarts, until it is enabled.
func (s *smallCluster) loseDisk(id ais.NodeID, which ais.MountpathID) {
	s.taken[which] = true
	s.must(s.nodes[id].target.Retire(s.ctx, which, false, true))
}

const fillerName = "/filler"

// fillDisks takes the last free byte of a node's filesystem, as another program would.
func (s *smallCluster) fillDisks(mem *disk.Mem) {
	f, err := mem.OpenFile(fillerName, disk.Create)
	s.must(err)
	for size, step := int64(0), int64(16<<20); step >= 4096; {
		if f.Preallocate(size, step) == nil {
			size += step
		} else {
			step /= 2
		}
	}
	s.must(errors.Join(f.Sync(), f.Close(), mem.SyncDir("/")))
}

func (s *smallCluster) stopNode(id ais.NodeID) {
	if s.nodes[id].crash(disk.LoseAll); s.state(id) == cmap.Alive {
		s.setState(cmap.Down, id)
	}
	s.change(func(m *cmap.Map) (*cmap.Map, error) { return m.Unlease([]ais.NodeID{id}) })
}

func (s *smallCluster) forgetDisk(id ais.NodeID, which ais.MountpathID) {
	s.destroy(id, which, nil)
	s.must(s.nodes[id].target.Forget(s.ctx, which))
}

func (s *smallCluster) apply(e clusterEvent, number int) {
	node := s.nodes[e.node]
	switch e.kind {
	case "stop":
		s.stopNode(e.node)
	case "maintenance":
		s.setState(cmap.Maintenance, e.node)
		s.stopNode(e.node)
	case "out":
		s.stopNode(e.node)
		s.setState(cmap.Out, e.node)
	case "return":
		s.revive(e.node)
	case "decommission":
		s.setState(cmap.Decommission, e.node)
	case "diskloss":
		s.loseDisk(e.node, s.disksOf(e.node, true)[0])
	case "diskreturn":
		s.must(node.target.Enable(s.ctx, s.disksOf(e.node, false)[0], ""))
	case "forget":
		if node.now() != nil {
			s.forgetDisk(e.node, s.disksOf(e.node, false)[0])
			return
		}
		s.destroy(e.node, 0, nil)
		s.change(func(m *cmap.Map) (*cmap.Map, error) { return m.Forget(e.node) })
	case "rollback":
		s.destroy(e.node, 0, s.atStart)
		node.crash(disk.LoseAll)
		node.mem, node.restored = s.snapshots[e.node].Clone().Crash(node.rng, disk.LoseAll), true
		s.locked(func() { node.at = len(s.states) - 1 }) // it joins again
		s.revive(e.node)
	case "full":
		s.fillDisks(node.mem)
	case "policy":
		others := slices.DeleteFunc([]string{"copies=3", "copies=2", "ec=2+1", "ec=2+2", "copies=1"}, func(p string) bool { return p == s.policy.String() })
		s.policy, _ = ais.ParsePolicy(others[(number+s.round)%len(others)])
		if s.convert(s.b, s.policy.Copies, 0, townLife) {
			for _, c := range s.running() {
				for more, err := true, error(nil); more && err == nil; {
					_, more, err = c.target.Unpack(s.ctx, s.b.ID, s.policy)
				}
			}
		}
	}
}

// tolerance computes what the cluster would report.
func (s *smallCluster) tolerance() tolerance.Failures {
	reports := s.survey().Reports
	var slots ais.SlotSet
	for _, slot := range s.few {
		slots.Add(slot)
	}
	coded := tolerance.Locate(reports).OfSets(s.Newest(), tolerance.SetsOf(reports, s.b.ID))
	return tolerance.OfSlots(s.Newest(), reports, s.agreedCopies(s.b.ID), &slots).Min(coded.Failures)
}

func (s *smallCluster) failWithinTolerance(rng *rand.Rand) {
	f := s.tolerance()
	if f.Disks < 0 {
		return
	}
	s.wantReadable("although nothing is reported as unreadable")
	failures, nodes := f.Disks, f.Nodes > 0 && rng.IntN(2) == 0
	if nodes {
		failures = f.Nodes
	}
	s.fill(false) // the failures are simultaneous
	for range failures {
		running := s.running()
		victim := running[rng.IntN(len(running))].id
		s.note("node %d or one of its disks fails", victim)
		if disks := s.disksOf(victim, true); nodes || len(disks) == 1 {
			s.stopNode(victim)
		} else {
			s.loseDisk(victim, disks[rng.IntN(len(disks))])
			s.coder(victim).arrange()
		}
	}
	s.wantReadable(fmt.Sprintf("after failures within the tolerance %+v", f))
	s.pullDiskIfSafe(rng)
	s.fill(true)
}

// heal starts all nodes that were not forgotten, makes room, forgets all lost disks, and deletes the keys that were destroyed.
func (s *smallCluster) heal() {
	for _, n := range s.Newest().Targets() {
		if s.nodes[n.ID].now() == nil {
			s.revive(n.ID)
		}
		if err := s.nodes[n.ID].mem.Remove(fillerName); !errors.Is(err, fs.ErrNotExist) {
			s.must(err)
		}
	}
	s.rest()
	for _, c := range s.running() {
		for _, lost := range s.disksOf(c.id, false) {
			s.forgetDisk(c.id, lost)
		}
	}
	s.complete.Store(true)
	s.rest()
	for _, key := range slices.Sorted(maps.Keys(s.doomed)) {
		s.set(key, absent)
	}
	if h := s.historyOf(s.b.ID); h.Rewriting() && !s.convert(s.b, h.Wanted, 0, time.Minute) {
		s.must(errors.New("the conversion does not end"))
	}
	s.await("the map is settled", time.Minute, func() bool { m := s.Newest(); return m.Settled() == m.Version() })
}

// wantReadable reads all keys as a gateway does: from the home, or else from another replica.
func (s *smallCluster) wantReadable(when string) {
	s.t.Helper()
	for _, key := range s.keys {
		got, err := "", errors.New("no replica is alive")
		if s.doomed[key] {
			continue
		}
		s.within(gatewayHolds, func() bool {
			return slices.ContainsFunc(s.Newest().Group(s.slot(key), s.agreedCopies(s.b.ID)), func(id ais.NodeID) bool {
				got, err = s.readAt(s.ctx, id, s.b, key)
				return err == nil
			})
		})
		if err != nil || !slices.Contains(s.values[key], got) {
			s.t.Fatalf("%s (slot %d) %s: got %q, %v, want one of %q\n%s", key, s.slot(key), when, got, err, s.values[key], s.picture())
		}
	}
}
