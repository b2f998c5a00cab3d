package restorecheck

import (
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
)

// losePower restarts both replicas, each with a record that the other lacks. No takeover follows.
func (r *rig) losePower() (onA, onB volume.Item) {
	r.a.crash()
	r.b.crash()
	onA = r.stamp(volume.ItemEntry, "on a")
	onB = r.stamp(volume.ItemEntry, "on b")
	r.store(onA, r.a)
	r.store(onB, r.b)
	r.locked(func() { r.leased = false })
	r.a.start()
	r.b.start()
	r.pass(retryLate)
	r.locked(func() { r.leased = true })
	r.pass(2 * retryLate)
	return onA, onB
}

// displace adds targets that take the first places of the replica set. With one of them a stays, and b is displaced.
func (r *rig) displace(targets int) {
	for id := r.m.Targets()[len(r.m.Targets())-1].ID + 1; targets > 0; id++ {
		m, err := r.m.Join(cmap.Node{ID: id, Roles: ais.RoleTarget, Weight: 1, Epoch: 1, Seat: ais.SeatID(id)})
		if err != nil {
			r.t.Fatal(err)
		}
		if home, _ := m.Home(0); home == id {
			r.change(func(*cmap.Map) (*cmap.Map, error) { return m, nil })
			targets--
		}
	}
}

// wantDoubts checks which replicas have given up a claim after the next rounds.
func (r *rig) wantDoubts(want ...*machine) {
	r.t.Helper()
	r.pass(2 * retryLate)
	for i, n := range []*machine{r.a, r.b} {
		if doubts := len(n.doubts) > 0; doubts != slices.Contains(want, n) {
			r.t.Errorf("replica %d has the doubts %v", i, n.doubts)
		}
	}
}

func (r *rig) wantOverclaims(n *machine, want bool) {
	r.t.Helper()
	if got := n.checker.Overclaims(); got != want {
		r.t.Errorf("the target holds the map back: %v, want %v", got, want)
	}
}

func TestLastRecordsAreAwaitedUntilTheTakeover(t *testing.T) {
	runRig(t, func(r *rig) {
		onA, onB := r.losePower()
		if !r.a.serving || !r.b.serving {
			t.Error("a target does not serve while it awaits a record")
		}
		r.wantOverclaims(r.a, false) // a takeover that is stuck must not hold back the other slots
		r.store(onA, r.b)
		r.store(onB, r.a)
		r.wantDoubts()
		r.wantOverclaims(r.a, false)
		if peers := r.a.checker.backlog.peers(); len(peers) > 0 {
			t.Errorf("the peers %v stay in the backlog", peers)
		}
	})
}

func TestOnlyTheReplicaThatStaysDoubts(t *testing.T) {
	runRig(t, func(r *rig) {
		r.losePower()
		r.displace(1)
		r.wantOverclaims(r.a, true) // before it has asked again
		r.wantDoubts(r.a)
	})
}

func TestAnAwaitedRecordIsDoubtedIfBothReplicasAreDisplaced(t *testing.T) {
	runRig(t, func(r *rig) {
		r.losePower()
		r.displace(1)
		r.wantDoubts(r.a)
		r.displace(1)
		r.wantDoubts(r.a, r.b)
	})
}

func TestNothingIsAwaitedAfterARestoreWasFound(t *testing.T) {
	runRig(t, func(r *rig) {
		r.losePower()
		r.displace(1)
		r.a.checker.backlog.forget(finding{all: true})
		r.wantOverclaims(r.a, false)
	})
}

// The watermark has passed the record by then.
func TestAnAwaitedRecordIsDoubtedAfterASecondRestart(t *testing.T) {
	runRig(t, func(r *rig) {
		r.losePower()
		r.a.crash()
		r.displace(1)
		r.commit(r.stamp(volume.ItemEntry, "later"), r.a)
		r.a.start()
		r.wantDoubts(r.a)
	})
}

// The other replica must remain a witness while the peer is dead, and the history can be trimmed.
func TestAnAwaitedRecordOfADeadPeerIsDoubtedWhenItReturns(t *testing.T) {
	for _, state := range []cmap.State{cmap.Down, cmap.Alive} {
		runRig(t, func(r *rig) {
			r.losePower()
			r.b.crash()
			r.setState(r.b, cmap.Down)
			r.wantDoubts()
			r.wantOverclaims(r.a, false)
			r.pass(retryLate / 2)
			if state == cmap.Alive {
				r.setState(r.b, state)
			}
			r.b.start()
			if len(r.a.doubts) == 0 {
				t.Errorf("the peer, which is %v, runs before the claim is in doubt", state)
			}
			r.wantDoubts(r.a)
		})
	}
}

// The peer can be marked down and return between two rounds, without a restart.
func TestAnAwaitedSlotIsNoEvidenceForThePeerUnderANewMap(t *testing.T) {
	runRig(t, func(r *rig) {
		r.losePower()
		if r.a.checker.OverclaimsTo(r.b.id, 0) {
			t.Error("the peer gets no answer although it was in sync under this map")
		}
		r.setState(r.b, cmap.Down)
		r.setState(r.b, cmap.Alive)
		if !r.a.checker.OverclaimsTo(r.b.id, 0) {
			t.Error("the peer gets an answer before it was asked again")
		}
		if r.a.checker.OverclaimsTo(r.b.id, 1) || r.a.checker.OverclaimsTo(r.b.id+1, 0) {
			t.Error("another slot or peer gets no answer")
		}
		r.pass(2 * retryLate)
		if r.a.checker.OverclaimsTo(r.b.id, 0) {
			t.Error("the peer gets no answer after the next rounds")
		}
	})
}

func TestADoubtedSlotIsNoEvidenceUntilItsClaimHasBeenDealtWith(t *testing.T) {
	runRig(t, func(r *rig) {
		var refused []bool
		r.a.onDoubt = func() error {
			r.locked(func() { refused = append(refused, r.a.checker.OverclaimsTo(r.b.id+1, 0)) })
			return ais.Errorf(ais.Exhausted, "the disk is full")
		}
		r.losePower()
		r.displace(1)
		r.pass(3 * retryLate)
		r.locked(func() {
			if len(refused) < 2 || !refused[0] || slices.Contains(refused[1:], true) {
				t.Errorf("lookups were refused at the attempts: %v, want only at the first of several", refused)
			}
		})
	})
}

// A check asks twice about a slot if the map changes meanwhile.
func TestASlotThatWasAskedTwiceIsAwaitedOnce(t *testing.T) {
	runRig(t, func(r *rig) {
		r.losePower()
		list := &r.a.checker.awaited
		before, _ := list.from(r.b.id)
		before.questions = slices.Repeat(before.questions, 2)
		list.set(r.b.id, before)

		r.pass(2 * retryLate)

		if after, _ := list.from(r.b.id); len(after.questions) != 1 {
			t.Errorf("the target asks %d questions about one slot", len(after.questions))
		}
	})
}
