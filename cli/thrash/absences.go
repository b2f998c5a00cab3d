package thrash

import (
	"math"
	"sync"
)

// nodeSet has one bit for each member's index.
type nodeSet uint32

const allNodes nodeSet = 1<<nodesMax - 1

// absences records which nodes cannot contribute their data. A node is absent from the moment at which it is ended,
// paused, cut off or marked down, until it is alive in a settled map. The zero value has no absent node.
type absences struct {
	mu    sync.Mutex
	clock uint64
	nodes [nodesMax]struct {
		faultEnd   uint64
		absenceEnd uint64
	}
}

// ongoing is the end of a fault or an absence that has not ended.
const ongoing = math.MaxUint64

// now returns a moment that is later than all earlier ones.
func (a *absences) now() uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.clock++
	return a.clock
}

func (a *absences) beginFault(node int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.nodes[node].faultEnd = ongoing
	a.nodes[node].absenceEnd = ongoing
}

func (a *absences) endFault(node int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.nodes[node].faultEnd = a.clock
}

// forget ends the absence of a node whose data cannot return.
func (a *absences) forget(node int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.nodes[node].absenceEnd = 0
}

// observe records a node's state in a map that was requested at the moment asked.
func (a *absences) observe(node int, asked uint64, alive, settled bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	n := &a.nodes[node]
	switch {
	case !alive:
		n.absenceEnd = ongoing
	case settled && n.faultEnd < asked:
		n.absenceEnd = min(n.absenceEnd, a.clock)
	}
}

// since returns the nodes that were absent at any time from a moment on.
func (a *absences) since(moment uint64) (absent nodeSet) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for i, n := range a.nodes {
		if n.absenceEnd >= moment {
			absent |= 1 << i
		}
	}
	return absent
}
