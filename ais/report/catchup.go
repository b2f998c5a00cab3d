package report

import (
	"cmp"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// waitingMax is how many targets wait for the repair. One uses up a disruption budget, but may be evicted itself.
// With two, neither may.
const waitingMax = 2

// catchUp tells whether redundancy has been restored since this target last became alive.
type catchUp struct {
	surveying sync.Mutex
	repaired  atomic.Uint64 // the node's Since when a survey last found it restored
}

// done calls repaired only if the node waits for it, and never twice at once, because anyone may send a probe.
func (c *catchUp) done(m *cmap.Map, id ais.NodeID, repaired func() bool) bool {
	self, ok := m.Node(id)
	if !ok || !waitsForRepair(m, self) || c.repaired.Load() == uint64(self.Since) {
		return true
	}
	if !c.surveying.TryLock() {
		return false
	}
	defer c.surveying.Unlock()
	if !repaired() {
		return false
	}
	c.repaired.Store(uint64(self.Since))
	return true
}

// waitsForRepair reports whether a target is among the last that became alive. The first never is, so a cluster that
// starts degraded still gets requests.
func waitsForRepair(m *cmap.Map, self *cmap.Node) bool {
	var earlier, later int
	for _, n := range m.Members() {
		order := cmp.Or(cmp.Compare(n.Since, self.Since), cmp.Compare(n.ID, self.ID))
		switch {
		case order > 0: // also one that is down, or its failure would make another wait
			later++
		case order < 0 && n.State == cmap.Alive:
			earlier++
		}
	}
	return self.IsTarget() && earlier > 0 && later < waitingMax
}
