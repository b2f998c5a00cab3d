package controlsim

import (
	"fmt"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/lease"
)

// busyDisk takes d for a write, and up to a quarter more.
func busyDisk(d time.Duration) diskSpeed { return diskSpeed{least: d, write: d / 4} }

// changeKeys proposes a command that every later grant names.
func (f failover) changeKeys() *operation {
	key := control.Key{AccessKey: fmt.Sprint("access", len(f.operations)), Secret: "0123456789"}
	f.propose(-1, f.primary(), control.KeyPut{Key: key}, nil)
	return f.operations[len(f.operations)-1]
}

// steady lets time pass without an election or a failure. It returns the longest time for which each node had no grant.
func (f failover) steady(d time.Duration) map[*node]time.Duration {
	f.t.Helper()
	term := f.reference.Primary().Term
	gaps := map[*node]time.Duration{}
	for end := f.now + d; f.now < end; {
		f.wantAfter(50*time.Millisecond, cmap.Alive)
		for _, n := range f.nodes {
			gaps[n] = max(gaps[n], time.Duration(n.now()-n.lease))
			if n.machine.Status().Term != term {
				f.t.Fatalf("an election has ended term %d: %s", term, f.standing())
			}
		}
	}
	return gaps
}

func TestBusyDisksCostNoLease(t *testing.T) {
	failovers(t, func(f failover) {
		for _, n := range f.nodes {
			n.speed = busyDisk(3 * time.Second)
		}
		change := f.changeKeys()
		for n, gap := range f.steady(30 * time.Second) {
			if grace := lease.Usable(lease.Grace(6 * time.Second)); gap >= grace {
				f.t.Errorf("%s had no grant for %v, want less than the grace period of %v", n.name, gap, grace)
			}
		}
		if !change.done() || change.outcome.Err != nil {
			f.t.Errorf("the command ended with %+v, want success", change.outcome)
		}
	})
}

func TestBusyDiskDelaysNoOtherNode(t *testing.T) {
	failovers(t, func(f failover) {
		f.victim.speed = busyDisk(6 * time.Second)
		f.propose(-1, f.primary(), control.MapTouch{}, nil)
		for n, gap := range f.steady(40 * time.Second) {
			if (gap > 0) != (n == f.victim) {
				f.t.Errorf("%s had no grant for %v; want only %s to wait for the new map", n.name, gap, f.victim.name)
			}
		}
	})
}

func TestEntriesThatNoGrantNamesDelayNoGrant(t *testing.T) {
	failovers(t, func(f failover) {
		for _, n := range f.nodes {
			n.speed = busyDisk(7 * time.Second)
		}
		f.propose(-1, f.primary(), control.ConfigSet{Values: map[string]string{string(control.ClusterOutAfter): "1h"}}, nil)
		for n, gap := range f.steady(30 * time.Second) {
			if gap > 0 {
				f.t.Errorf("%s had no grant for %v", n.name, gap)
			}
		}
	})
}

func TestElectionOnBusyDisks(t *testing.T) {
	for write, elections := range map[time.Duration]ais.Term{3 * time.Second: 1, 7 * time.Second: 5} {
		failovers(t, func(f failover) {
			for _, n := range f.nodes {
				n.speed = busyDisk(write)
			}
			f.wantSuccessor(elections)
		})
	}
}

// The only possible candidate cannot tell from its own disk how long the vote takes.
func TestElectionWaitsForABusyVoter(t *testing.T) {
	failovers(t, func(f failover) {
		f.net.shut(between(f.nodes[:1], f.nodes[2:])...)
		f.changeKeys()
		f.pass(200 * time.Millisecond)
		f.nodes[2].speed = busyDisk(4 * time.Second)
		f.wantSuccessor(4)
	})
}

// wantSuccessor kills the primary, and wants another after so many elections at most.
func (f failover) wantSuccessor(elections ais.Term) {
	f.t.Helper()
	before := f.reference.Primary().Term
	f.primary().stop(false)
	f.runUntil(f.t.Context(), 3*time.Minute, func() bool { return f.primary() != nil })
	f.pass(10 * time.Second)
	if p := f.primary(); p == nil || p.machine.Status().Term > before+elections {
		f.t.Fatalf("want a primary of term %d at most: %s", before+elections, f.standing())
	}
}

func TestNodeWithAHungLogIsReplaced(t *testing.T) {
	failovers(t, func(f failover) {
		f.victim.speed.stalled = f.now + time.Minute
		f.changeKeys()
		f.steady(9 * time.Second)
		f.wantAfter(5*time.Second, cmap.Down)
		change := f.changeKeys()
		f.wantAfter(45*time.Second, cmap.Down)
		if f.primary() == f.victim || !change.done() || f.victim.falls != 1 {
			f.t.Fatalf("want another primary that takes commands, and %s down once: %s", f.victim.name, f.standing())
		}
		f.wantAfter(5*time.Second, cmap.Alive)
	})
}

func TestPauseOfAllLogsMarksNoNodeDown(t *testing.T) {
	failovers(t, func(f failover) {
		for _, n := range f.nodes {
			n.speed.stalled = f.now + 40*time.Second
		}
		f.changeKeys()
		f.steady(time.Minute)
	})
}
