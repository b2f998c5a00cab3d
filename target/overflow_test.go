package target

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
)

// Each node has one filesystem, so the files of its lost disk keep their space.
func TestRepairThatCannotFitLeavesTheRoomToClients(t *testing.T) {
	const objectBytes = 256 << 10
	for name, c := range map[string]struct {
		objects  int
		meantime func(*spaceCycle)
		repairs  bool
	}{
		"it fits":            {40, nil, true},
		"it does not fit":    {120, nil, false},
		"a node is away too": {120, func(c *spaceCycle) { c.stopNode(2) }, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newTown(t, 1, townKeys(c.objects), 3)
			defer w.end()
			s := &smallCluster{script: &script{teller: &teller{town: w, b: w.bucket[0]}}, taken: map[ais.MountpathID]bool{}}
			s.locked(func() { w.lagMost, w.frozen, w.mounts, w.capacity = 1, true, []string{"/mnt/a", "/mnt/b"}, 48<<20 })
			for range 3 {
				w.join()
			}
			w.settled()
			s.sleep(townLife)
			cycle := &spaceCycle{smallCluster: s}
			content := noise(1, objectBytes)
			for _, key := range w.keys {
				cycle.putAtHomeOf(key, s.b, key, content)
			}

			node := s.nodes[1].target
			disks := node.disks.Disks()
			before := disks[1].Store().Stats().Live
			node.Disks().Fail(disks[0].Path.ID, errors.New("the test fails it"))
			if c.meantime != nil {
				c.meantime(cycle)
			}
			s.sleep(2*townLife + 2*fillLater)
			if copied := disks[1].Store().Stats().Live - before; (copied >= objectBytes) != c.repairs {
				t.Fatalf("%s: the repair has copied %d bytes", name, copied)
			}
			if !c.repairs {
				cycle.putAtHomeOf(w.keys[0], s.b, w.keys[0], content)
			}
		})
	}
}
