package controlsim

import (
	"fmt"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
)

// failover is a cluster of three nodes with the default lease, one of which is about to fail. All checkers run.
type failover struct {
	*world
	t      *testing.T
	victim *node
}

// failovers runs a scenario for several seeds, with the primary and with another node as the victim.
func failovers(t *testing.T, scenario func(failover)) {
	for seed := range uint64(4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			f := failover{world: newWorld(seed, nil), t: t}
			f.snapshotEvery = 1 // a restarted process then sees no earlier setting
			for range 3 {
				f.add(ais.RoleProxy|ais.RoleTarget, "").start()
			}
			f.victim = f.nodes[seed%2]
			f.pass(10*time.Second + time.Duration(f.rng.Int64N(int64(time.Second))))
			scenario(f)
		})
	}
}

func (f failover) pass(d time.Duration) {
	f.t.Helper()
	if f.run(f.t.Context(), f.now+d); f.failed != nil {
		f.t.Fatal(f.failed)
	}
}

func (f failover) wantAfter(d time.Duration, want cmap.State) {
	f.t.Helper()
	f.pass(d)
	for _, n := range f.reference.Map().Nodes() {
		if n.ID == f.victim.id && n.State != want || n.ID != f.victim.id && n.State != cmap.Alive {
			f.t.Fatalf("after %v, want %s %s and the others alive: %s", d, f.victim.name, want, f.standing())
		}
	}
}

// firewall makes the victim look dead to the others.
func (f failover) firewall() {
	f.net.rejects = true
	f.net.shut(between(f.nodes, []*node{f.victim})...)
	f.net.shut(between([]*node{f.victim}, f.nodes)...)
	f.net.reset(f.victim)
}

// shortenLease leaves the nodes with grants that are much longer than the setting.
func (f failover) shortenLease() {
	f.propose(-1, f.nodes[0], control.ConfigSet{Values: map[string]string{string(control.ClusterLease): "20s"}}, nil)
	f.pass(20 * time.Second)
	f.propose(-1, f.nodes[0], control.ConfigUnset{Names: []string{string(control.ClusterLease)}}, nil)
	f.pass(time.Second)
}

const failoverMax = 2600 * time.Millisecond

func TestDeadProcessIsDownSoon(t *testing.T) {
	failovers(t, func(f failover) {
		for range fallsBorne + 1 { // quick restarts do not delay the return
			f.victim.stop(false)
			f.wantAfter(failoverMax, cmap.Down)
			f.victim.start()
			f.wantAfter(2*time.Second, cmap.Alive)
		}
	})
}

func TestDeadProcessIsDownSoonInANewCluster(t *testing.T) {
	f := failover{world: newWorld(1, nil), t: t}
	for range 3 {
		f.add(ais.RoleProxy|ais.RoleTarget, "").start()
	}
	f.victim = f.nodes[2]
	f.wantAfter(2*time.Second, cmap.Alive)
	f.victim.stop(false)
	f.wantAfter(failoverMax, cmap.Down)
}

func TestLongAbsencesDelayTheReturn(t *testing.T) {
	failovers(t, func(f failover) {
		for _, want := range []cmap.State{cmap.Alive, cmap.Alive, cmap.Down} {
			f.victim.stop(false)
			f.pass(15 * time.Second)
			f.victim.start()
			f.wantAfter(2*time.Second, want)
		}
	})
}

func TestStalledNodeStaysAlive(t *testing.T) {
	failovers(t, func(f failover) {
		f.net.reset(f.victim) // its next renewal refutes that
		f.pass(2 * time.Second)
		f.victim.pause()
		f.wantAfter(11*time.Second, cmap.Alive)
		f.wantAfter(5*time.Second, cmap.Down)
	})
}

// A node that has lost its log is alive from its join, and may be slow to send its first renewal.
func TestRejoinedNodeIsNotAbsent(t *testing.T) {
	failovers(t, func(f failover) {
		f.victim.stop(false)
		f.wantAfter(failoverMax, cmap.Down)
		f.victim.storage.damage()
		f.bend.onSend = func(n *node, m *consensus.Message) bool { return n != f.victim || m.Renewal == nil }
		f.victim.start()
		f.wantAfter(8*time.Second, cmap.Alive)
	})
}

func TestFirewallBeforeALiveNode(t *testing.T) {
	failovers(t, func(f failover) {
		f.firewall()
		f.wantAfter(failoverMax, cmap.Down)
		f.net.heal()
		f.wantAfter(2*time.Second, cmap.Alive)
	})
}

func TestFirewallAfterTheLeaseWasShortened(t *testing.T) {
	failovers(t, func(f failover) {
		f.shortenLease()
		f.firewall()
		f.wantAfter(17*time.Second, cmap.Down)
	})
}

func TestFirewallAfterTheVotersRestarted(t *testing.T) {
	failovers(t, func(f failover) {
		f.shortenLease()
		f.firewall()
		for _, n := range f.nodes {
			if n != f.victim {
				n.stop(false)
				n.start()
			}
		}
		f.wantAfter(22*time.Second, cmap.Down)
	})
}

func TestYoungPrimaryMarksDownSoon(t *testing.T) {
	failovers(t, func(f failover) {
		for _, n := range f.nodes {
			n.stop(false)
			n.start()
		}
		f.wantAfter(2500*time.Millisecond, cmap.Alive)
		f.firewall()
		f.wantAfter(failoverMax, cmap.Down)
	})
}
