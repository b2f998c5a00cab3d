package target

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/target/tolerance"
)

// smallCluster is a script whose nodes also hold coded sets.
type smallCluster struct {
	*script
	policy ais.Policy
	coders sync.Map                 // *townCoder by node
	taken  map[ais.MountpathID]bool // out of service, by the test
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
	}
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
	s.must(s.nodes[id].target.Disks().Retire(s.ctx, which, false, true))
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

func (s *smallCluster) survey() tolerance.Survey {
	found := tolerance.Survey{Map: s.Newest()}
	for _, c := range s.running() {
		r := c.target.Holdings()
		s.coder(c.id).Describe(r)
		found.Reports = append(found.Reports, r)
	}
	return found
}

// wantDisksInService checks that only the test has taken disks out of service, however full they are.
func (s *smallCluster) wantDisksInService() {
	for _, c := range s.running() {
		s.coder(c.id).arrange()
		for _, m := range c.target.disks.Disks() {
			if m.Store() == nil && !s.taken[m.Path.ID] {
				s.must(fmt.Errorf("mountpath %s of node %d is out of service: %w", m.Path.Dir, c.id, m.Path.Err()))
			}
		}
	}
}
