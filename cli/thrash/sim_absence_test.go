//go:build simulation

package thrash

import (
	"slices"
	"time"
)

// absenceMin is long enough for a node to be marked out, and again for the cluster to free what was deleted.
const absenceMin = 7 * time.Second

// stayAway cuts the power of a server, which then returns to a cluster that has moved on: what it stored last has been
// replaced, and a disk elsewhere may have been drained. Its return must not disturb the service.
func (f *fault) stayAway() bool {
	if f.shape.nodes == 1 || !f.takeAway(processOf{f.server}) {
		return false
	}
	f.writeSized(4, simulatedSize) // large enough for coded sets of their own
	f.server.cutPower()
	f.wait(absenceMin)
	f.changeKeys(0, simulatedKeys)
	f.wait(absenceMin)
	f.undo = f.comeBack
	return true
}

func (f *fault) comeBack() {
	peer := f.reachablePeer()
	if peer != nil && f.oneIn(2) {
		other := f.beside(peer)
		other.bay = oneOf(f.random, peer.bays...)
		if other.drain() {
			defer other.undo()
		}
	}
	f.server.start()
	f.wait(time.Second)
	if !f.blind {
		f.read()
	}
}

// reachablePeer draws another target that answers, or returns nil.
func (f *fault) reachablePeer() *server {
	peers := slices.DeleteFunc(except(f.targets(), f.server), func(s *server) bool { return !f.reachable(s) })
	if len(peers) == 0 {
		return nil
	}
	return oneOf(f.random, peers...)
}
