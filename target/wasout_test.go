package target

import (
	"fmt"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func (s *script) forgetNode(id ais.NodeID) {
	s.t.Helper()
	if !s.change(func(m *cmap.Map) (*cmap.Map, error) { return m.Forget(id) }) {
		s.t.Fatalf("cannot forget node %d\n%s", id, s.picture())
	}
	s.step()
}

// settleWithout lets a map settle while a node is out. The node is switched off, unless it runs.
func (s *script) settleWithout(id ais.NodeID, runs bool) {
	s.t.Helper()
	if !runs {
		s.kill(id)
	}
	s.setState(cmap.Out, id)
	s.settleMap()
}

// comeBack ends settleWithout.
func (s *script) comeBack(id ais.NodeID, runs bool) {
	s.t.Helper()
	if runs {
		s.setState(cmap.Alive, id)
	} else {
		s.revive(id)
	}
}

func TestNodeThatWasOutHasTheLastCopy(t *testing.T) {
	for _, copies := range []int{2, 3} {
		for _, runs := range []bool{false, true} {
			t.Run(fmt.Sprintf("%d copies, running %v", copies, runs), func(t *testing.T) {
				runScript(t, 3, copies, func(s *script) {
					s.settleWithout(3, runs)
					s.kill(1, 2)
					s.comeBack(3, runs)
					s.sleep(2 * fillLater)
					s.wantReadRefused(3)
					s.forgetNode(1)
					s.sleep(2 * fillLater)
					s.wantReadRefused(3)
					s.forgetNode(2)
					s.settleMap()
					s.wantValue("old", 3)
				})
			})
		}
	}
}

// The delete and the purge of its tombstone come after the node has applied the settled map, if it runs.
func TestNodeThatWasOutRevivesNoDeletedKey(t *testing.T) {
	for _, runs := range []bool{false, true} {
		runScript(t, 3, 2, func(s *script) {
			s.settleWithout(3, runs)
			s.sleep(2 * fillLater)
			s.wantAcknowledged(s.startPut(2, absent))
			s.dropKey(2)
			s.dropKey(1)
			s.kill(2) // node 1 stays a witness, but is no longer in sync once node 4 has joined
			s.fill(false)
			s.addNode()
			s.comeBack(3, runs)
			s.setState(cmap.Out, 2)
			s.settleMap()
			s.wantConverged(absent, 4, 3)
		})
	}
}

func TestNodeThatWasOutDropsWhatItNoLongerHolds(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.addNode()
		s.settleWithout(1, false)
		s.revive(1)
		if items := s.stored(1); len(items) != 1 {
			t.Errorf("before a map has settled with it, the node has %d records of the key, want 1", len(items))
		}
		s.settleMap()
		if items := s.stored(1); len(items) != 0 {
			t.Errorf("the node keeps %v", items)
		}
	})
}
