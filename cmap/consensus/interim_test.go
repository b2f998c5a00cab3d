package consensus

import (
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
)

const oldLevel = feature.Automatic - 1

// formOld makes a cluster at oldLevel, whose nodes support a level. It passes by the checks of a proposal, as the
// primary of an earlier release would.
func formOld(t *testing.T, nodes int, supported uint32) *rig {
	r := newRig(t)
	r.quietly, r.level = true, oldLevel
	founder := r.add(1, true)
	r.until("a primary serves", func() bool { return r.primary() != nil })
	commit := func(c control.Command) {
		if err := founder.machine.append(founder.machine.drawID(), c); err != nil {
			t.Fatal(err)
		}
		r.run(time.Second)
	}
	commit(control.ClusterInit{Cluster: 7, HashSeed: 8, CreatedUnix: 9})
	commit(control.NodeJoin{Node: r.node(1)})
	r.level = supported
	for id := ais.NodeID(2); int(id) <= nodes; id++ {
		r.add(id, false)
		commit(control.NodeJoin{Node: r.node(id)})
	}
	commit(control.ClusterLevel{Level: oldLevel})
	r.until("the voters are complete", func() bool { return len(founder.machine.Status().Voters) == votersFor(nodes) })
	return r
}

// upgrade restarts nodes as interim processes.
func (r *rig) upgrade(ids ...ais.NodeID) {
	for _, id := range ids {
		m := r.nodes[id]
		r.kill(m)
		m.level, m.interim = control.Level, true
		r.start(m, false)
	}
}

// tellReleases tells each interim process what the others run.
func (r *rig) tellReleases() {
	var all Releases
	for _, id := range r.order {
		switch m := r.nodes[id]; {
		case m.machine == nil:
		case m.interim:
			all.Upgraded = append(all.Upgraded, id)
		default:
			all.Older = append(all.Older, id)
		}
	}
	for _, id := range all.Upgraded {
		r.step(r.nodes[id], all)
	}
}

// wantNeverPrimary lets time pass, in which no interim process may lead.
func (r *rig) wantNeverPrimary() {
	r.t.Helper()
	for range 400 {
		r.run(TickDefault)
		for id, m := range r.nodes {
			if m.interim && m.machine != nil && m.machine.office != nil {
				r.t.Fatalf("node %s has become primary beside an older release", id)
			}
		}
	}
}

func (r *rig) wantLevel(want uint32) {
	r.t.Helper()
	for id, m := range r.nodes {
		if m.machine != nil && m.machine.View().Level() != want {
			r.t.Errorf("node %s is at level %d, want %d", id, m.machine.View().Level(), want)
		}
	}
}

func TestTheOnlyVoterWaitsUntilNoOlderNodeRuns(t *testing.T) {
	r := formOld(t, 2, oldLevel)
	r.upgrade(1)
	r.wantNeverPrimary() // it has not asked yet
	r.tellReleases()
	r.wantNeverPrimary()

	r.upgrade(2)
	r.tellReleases()
	r.run(5 * time.Second)
	r.wantLevel(feature.Automatic)
}

func TestAMajorityOfUpgradedVotersElectsNobodyBesideAnOlderNode(t *testing.T) {
	r := formOld(t, 4, oldLevel)
	voters := r.primary().machine.Status().Voters
	r.upgrade(voters...)
	r.tellReleases()
	r.wantNeverPrimary()
}

// The older nodes have started since the interim process asked.
func TestTheVotesOfOlderNodesDoNotCount(t *testing.T) {
	r := formOld(t, 3, oldLevel)
	r.upgrade(1)
	r.step(r.nodes[1], Releases{})
	for _, older := range []*member{r.nodes[2], r.nodes[3]} {
		r.kill(older)
		r.start(older, false)
	}
	r.order = r.order[:1] // they get no ticks, so they vote and never campaign
	r.wantNeverPrimary()
}

func TestAnOlderPrimaryCannotHandOverToAnInterimProcess(t *testing.T) {
	r := formOld(t, 3, oldLevel)
	r.upgrade(2, 3)
	r.tellReleases()
	r.until("the older node is primary", func() bool { return r.primary() == r.nodes[1] })
	r.run(time.Second)
	r.step(r.nodes[1], SetPrimary{Node: 2})
	r.wantNeverPrimary()
}

// A primary of the previous release refuses to finalize once its map has a node of a later release.
func TestAnOlderPrimaryDoesNotLearnOfTheUpgrade(t *testing.T) {
	r := formOld(t, 3, feature.Automatic)
	r.upgrade(3)
	r.tellReleases()
	r.run(20 * time.Second)
	if n, _ := r.primary().machine.Map().Node(3); n.Versions.Command != feature.Automatic || n.State != cmap.Down {
		t.Errorf("the node is %s with level %d, want it down with its earlier release", n.State, n.Versions.Command)
	}
}

// The stopped node runs the previous release, and so supports the level that an interim process waits for.
func TestTheOnlyVoterDoesNotFinalizeThePreviousUpgrade(t *testing.T) {
	r := formOld(t, 2, feature.Automatic)
	r.kill(r.nodes[2])
	r.upgrade(1)
	r.tellReleases()
	r.run(time.Minute)
	r.wantLevel(oldLevel)

	r.upgrade(2)
	r.tellReleases()
	r.run(10 * time.Second)
	r.wantLevel(feature.Automatic)
}

func TestAMissingNodeHoldsTheLevelUntilItIsForgotten(t *testing.T) {
	r := formOld(t, 3, oldLevel)
	r.kill(r.nodes[3])
	r.upgrade(1, 2)
	r.tellReleases()
	r.run(time.Minute)
	r.wantLevel(oldLevel)
	for id, want := range map[ais.NodeID]cmap.State{1: cmap.Alive, 2: cmap.Alive, 3: cmap.Down} {
		if n, _ := r.primary().machine.Map().Node(id); n.State != want {
			t.Errorf("node %s is %s, want %s", id, n.State, want)
		}
	}
	if o := r.propose(keyPut("abcdef")); !ais.IsKind(o.Err, ais.Unavailable) {
		t.Errorf("a new key: got %v, want a refusal", o.Err)
	}

	if o := r.propose(control.NodeForget{ID: 3}); o.Err != nil {
		t.Fatal(o.Err)
	}
	r.run(time.Second)
	r.wantLevel(feature.Automatic)
}

func TestNoLeaseIsGrantedBelowTheSupportedLevel(t *testing.T) {
	r := formOld(t, 3, oldLevel)
	for range 100 {
		for _, id := range r.order {
			r.step(r.nodes[id], Tick{})
			if r.nodes[id].machine.LeaseDeadline() != 0 {
				t.Fatalf("node %s has a lease at level %d", id, oldLevel)
			}
		}
		r.run(TickDefault)
	}
}

func TestThePrimaryMarksNoOlderNodeOutWhileItRuns(t *testing.T) {
	r := formOld(t, 2, oldLevel)
	r.kill(r.nodes[2])
	r.upgrade(1)
	r.tellReleases()
	r.until("the upgraded node is primary", func() bool { return r.primary() != nil })
	r.step(r.nodes[1], Releases{Older: []ais.NodeID{2}}) // it has started, and its connections are refused
	r.run(r.primary().machine.judgeConfig().OutAfter + time.Minute)
	nodes := r.primary().machine.Map().Nodes()
	if slices.ContainsFunc(nodes, func(n cmap.Node) bool { return n.State != cmap.Alive }) {
		t.Errorf("got %+v, want no verdict", nodes)
	}
	r.wantLevel(oldLevel)
}

func TestANodeOfAnOldReleaseCannotJoin(t *testing.T) {
	r := formOld(t, 1, oldLevel)
	r.add(2, false)
	if o := r.propose(control.NodeJoin{Node: r.node(2)}); !ais.IsKind(o.Err, ais.Precondition) {
		t.Errorf("got %v, want a refusal", o.Err)
	}
}

// The last primary may have been of a release without a grace period, and may have run until the election.
func TestTheFirstPrimaryOutlastsAWholeLease(t *testing.T) {
	r := formOld(t, 2, oldLevel)
	r.upgrade(1)
	r.run(time.Minute)
	r.upgrade(2)
	r.tellReleases()
	r.until("a primary serves", func() bool { return r.primary() != nil })
	primary := r.primary().machine
	r.until("it may reassign slots", func() bool { return primary.Status().MayReassign })
	if waited := time.Duration(r.now - primary.office.elected); waited < primary.leaseLife() {
		t.Errorf("it has waited %v, want at least %v", waited, primary.leaseLife())
	}
}

func TestTheLevelRisesWhenAMissingNodeIsMarkedOut(t *testing.T) {
	r := formOld(t, 3, oldLevel)
	r.kill(r.nodes[3])
	r.upgrade(1, 2)
	r.tellReleases()
	r.run(r.nodes[1].machine.judgeConfig().OutAfter + time.Minute)
	r.wantLevel(feature.Automatic)
}
