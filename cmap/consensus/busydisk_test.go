package consensus

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/disk"
)

// The command takes longer than one attempt to forward it.
func TestCommandOnBusyDisks(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		<-time.After(time.Second)
		before := f.primary().replica.Status().Term
		for _, p := range f.nodes {
			p.disk.SetHook(func(op disk.Op) error {
				if op.Kind == disk.OpSync {
					<-time.After(2500 * time.Millisecond)
				}
				return nil
			})
			defer p.disk.SetHook(nil)
		}
		f.must(f.nodes[2], keyPut("abcdef"))
		<-time.After(10 * time.Second)
		if got := f.primary().replica.Status().Term; got != before {
			t.Errorf("term: got %d, want %d", got, before)
		}
	})
}

// withBlockedApply runs a test on three nodes. Node 1 is primary, and hangs in applying a committed command until release.
func withBlockedApply(t *testing.T, test func(t *testing.T, f *fleet, release func())) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t)
		defer f.stopAll()
		blocked, release := context.WithCancel(t.Context())
		defer release()
		first := f.prepare(1)
		first.opt = func(o *Options) {
			o.Applied = func(v *control.View) {
				if _, ok := v.Key("abcdef"); ok {
					<-blocked.Done()
				}
			}
		}
		f.start(first, true)
		f.add(2, false)
		f.add(3, false)
		f.form()
		if _, _, err := f.nodes[2].replica.Propose(t.Context(), keyPut("abcdef")); !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("a command that the primary does not use yet: got %v, want Unavailable", err)
		}
		test(t, f, release)
	})
}

func TestSlowApplyDelaysOnlyItsOwnLease(t *testing.T) {
	withBlockedApply(t, func(t *testing.T, f *fleet, release func()) {
		for id, p := range f.nodes {
			leased := p.replica.LeaseDeadline() > testClock()
			if want := id != 1; leased != want || knows(p, "abcdef") != want {
				t.Errorf("node %d: lease %v, new state %v, want both %v", id, leased, knows(p, "abcdef"), want)
			}
		}
		release()
		synctest.Wait()
		if p := f.primary(); p.id != 1 || p.replica.LeaseDeadline() <= testClock() {
			t.Errorf("want node 1 as primary, with a lease at once: %+v", p.replica.Status())
		}
	})
}

func TestPrimaryThatCannotApplyIsReplaced(t *testing.T) {
	withBlockedApply(t, func(_ *testing.T, f *fleet, release func()) {
		state := func() cmap.State {
			n, _ := f.nodes[2].replica.View().Map().Node(1)
			return n.State
		}
		f.wait("node 1 is down", func() bool { return state() == cmap.Down })
		f.must(f.nodes[2], keyPut("ghijkl"))
		release()
		f.wait("node 1 is back", func() bool { return state() == cmap.Alive && knows(f.nodes[1], "ghijkl") })
	})
}
