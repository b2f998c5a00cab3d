package target

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target/tolerance"
)

// lostWithout returns what ok-to-stop --destroy calls lost without a node. The slots that the town does not use count as safe.
func (s *smallCluster) lostWithout(id ais.NodeID) tolerance.Harm {
	var unused ais.SlotSet
	for slot := range ais.Slots {
		if !slices.Contains(s.few, ais.Slot(slot)) {
			unused.Add(ais.Slot(slot))
		}
	}
	survey := s.survey()
	for _, r := range survey.Reports {
		r.Replicas = append(slices.Clone(r.Replicas), tolerance.Replicas{Copies: 2, Disks: []byte{2}, Slots: unused.AppendTo(nil)})
	}
	bucket := tolerance.Spec{ID: s.b.ID, Policy: s.policy, Copies: 2, MinCopies: 1}
	impact := new(tolerance.Assessor).Impact(survey, []tolerance.Spec{bucket}, tolerance.Removal{Nodes: []ais.NodeID{id}})
	return impact.Lost[s.b.ID]
}

// The disk has every stamp of its slots, but it points into freed sets. Only the other nodes have the values.
func TestReturnedDiskMakesNoNodeDispensableBeforeItHasLeftFreedSets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSpaceCycle(t, "ec=2+1")
		defer c.end()
		c.storeCoded()
		replicas := c.Newest().Group(c.slot(c.keys[0]), 2)
		node, other := c.nodes[replicas[0]].target, replicas[1]
		if lost := c.lostWithout(other); lost != (tolerance.Harm{}) {
			t.Fatalf("at first: got %+v lost, want nothing", lost)
		}

		c.locked(func() { c.filling = Filling{} })
		returning := orderOf(node, c.slot(c.keys[0]))[0].Path.ID
		c.loseDisk(replicas[0], returning)
		c.rest()
		c.freeAllSets()
		c.must(node.Disks().Enable(c.ctx, returning, ""))
		c.coder(replicas[0]).arrange()
		c.sleep(townLife)
		if c.lostWithout(other) == (tolerance.Harm{}) {
			t.Error("the node with the only readable copy may be destroyed")
		}

		c.locked(func() { c.filling = Filling{Enabled: true, Multiplier: 1} })
		c.settled()
		c.sleep(3 * townLife)
		c.verify("after the repair")
		if lost := c.lostWithout(other); lost != (tolerance.Harm{}) {
			t.Errorf("after the repair: got %+v lost, want nothing", lost)
		}
	})
}

// No replica has the coded objects any more, so no repair succeeds. The disk must still count for all other objects.
func TestLostSetsDoNotKeepAReturnedDiskCountedAsFailed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var resilvering atomic.Bool
		resilvering.Store(true)
		c := newSoleNode(t, true, &resilvering)
		defer c.end()
		node := c.nodes[1].target
		returning := orderOf(node, c.slot(c.keys[0]))[0].Path.ID
		c.loseDisk(1, returning)
		c.rest()
		c.removeAllShards()
		c.must(node.Disks().Enable(c.ctx, returning, ""))
		c.coder(1).arrange()
		c.settled()
		c.await("no disk awaits a check", time.Minute, func() bool {
			return !slices.ContainsFunc(node.disks.Disks(), node.disks.MayPointIntoFreedSets)
		})
	})
}
