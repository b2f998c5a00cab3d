package restorecheck

import (
	"context"
	"slices"
	"strconv"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
)

// In each case replica a restarts without a record that a peer has, and that nobody knows as committed.
func TestDoubts(t *testing.T) {
	only := func(r *rig, on *machine) volume.Item {
		it := r.stamp(volume.ItemEntry, "last")
		r.store(it, on)
		return it
	}
	for name, c := range map[string]struct {
		doubted bool
		steps   func(*rig) volume.Item
	}{
		"on a stand-in": {true, func(r *rig) volume.Item {
			r.setState(r.b, cmap.Down)
			return only(r, r.next)
		}},
		"on a former stand-in": {true, func(r *rig) volume.Item {
			r.setState(r.b, cmap.Down)
			defer r.setState(r.b, cmap.Alive)
			return only(r, r.next)
		}},
		"before a record that both have": {true, func(r *rig) volume.Item {
			r.setState(r.b, cmap.Down)
			it := only(r, r.next)
			r.store(r.stamp(volume.ItemEntry, "other"), r.a, r.next)
			return it
		}},
		"on a peer that does not know that it is down": {true, func(r *rig) volume.Item {
			r.locked(func() { r.b.stale = r.m })
			defer r.setState(r.b, cmap.Down)
			return only(r, r.b)
		}},
		"on a peer that answers late": {true, func(r *rig) volume.Item {
			r.locked(func() { r.b.unreachable = true })
			defer r.setState(r.b, cmap.Down)
			return only(r, r.b)
		}},
		"after a page of records that both have": {true, func(r *rig) volume.Item {
			r.setState(r.b, cmap.Down)
			for i := range pageRecords {
				r.store(r.stamp(volume.ItemEntry, strconv.Itoa(i)), r.a, r.next)
			}
			return only(r, r.next)
		}},
		"after a lost record that was replaced before the peer answered": {true, func(r *rig) volume.Item {
			r.setState(r.b, cmap.Down)
			r.store(r.stamp(volume.ItemEntry, "other"), r.next)
			it := only(r, r.next)
			r.locked(func() { r.next.unreachable = true })
			r.setState(r.next, cmap.Down)
			r.a.start()
			r.store(r.stamp(volume.ItemEntry, "other"), r.a)
			r.a.crash()
			r.locked(func() { r.next.unreachable = false })
			return it
		}},
		"on a returned disk of a peer": {true, func(r *rig) volume.Item { return only(r, r.b.split()) }},
		"before a record on another disk of the target": {true, func(r *rig) volume.Item {
			r.setState(r.b, cmap.Down)
			r.a.split()
			r.a.crash()
			it := only(r, r.next)
			r.store(r.stamp(volume.ItemEntry, "other"), r.a, r.next)
			return it
		}},
		"on a peer in sync": {false, func(r *rig) volume.Item { return only(r, r.b) }},
		"on a peer in sync with an older map": {false, func(r *rig) volume.Item {
			r.locked(func() { r.b.stale = r.m })
			defer r.setState(r.next, cmap.Down)
			return only(r, r.b)
		}},
		"written while the target was down": {false, func(r *rig) volume.Item {
			r.setState(r.a, cmap.Down)
			defer r.setState(r.a, cmap.Alive)
			return only(r, r.next)
		}},
		"replaced since": {false, func(r *rig) volume.Item {
			r.setState(r.b, cmap.Down)
			defer only(r, r.a)
			return only(r, r.next)
		}},
		"on a peer that is no witness": {false, func(r *rig) volume.Item {
			r.setState(r.b, cmap.Down)
			r.next.unmarked = true
			return only(r, r.next)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			runRig(t, func(r *rig) {
				r.a.crash()
				last := c.steps(r)
				r.boot()
				var want []Doubt
				if c.doubted {
					want = []Doubt{{0, 2, momentOf(last.Modified)}}
				}
				if r.wantNoticed(); !slices.Equal(r.a.doubts, want) {
					t.Errorf("doubts %v, want %v", r.a.doubts, want)
				}
			})
		})
	}
}

// Only the absent node could give back a claim to the map of the stamp, so the slot would be unavailable without it.
func TestARecordOfAnEarlierSetCostsTheClaimToTheSharedOne(t *testing.T) {
	runRig(t, func(r *rig) {
		r.a.crash()
		pending := r.stamp(volume.ItemEntry, "last")
		r.setState(r.b, cmap.Down)
		r.store(pending, r.next)
		r.a.start()
		r.wantNoticed()
		if want := []Doubt{{0, 2, historyOf(r.m, slotKey{0, 2}).began(1)}}; !slices.Equal(r.a.doubts, want) {
			r.t.Errorf("doubts %v, want %v", r.a.doubts, want)
		}
	})
}

// silentPeer is the network of a machine on which calls to one node time out.
type silentPeer struct {
	*machine
	silent ais.NodeID
}

func (n silentPeer) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	if to == n.silent {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return n.machine.Call(ctx, to, route, request)
}

func TestALatePeerIsNotLeftToTheTakeover(t *testing.T) {
	runRig(t, func(r *rig) {
		r.a.crash()
		r.store(r.stamp(volume.ItemEntry, "last"), r.b)
		r.b.crash() // and is not marked down yet
		r.setState(r.next, cmap.Down)
		r.a.start()
		r.b.start()
		if len(r.a.doubts) != 1 {
			t.Errorf("doubts %v, want one", r.a.doubts)
		}
	})
}

// The peer's lease may have run out while it started, so it can be marked down before the takeover.
func TestAPeerThatAnswersAfterTheLeaseIsNotLeftToTheTakeover(t *testing.T) {
	runRig(t, func(r *rig) {
		r.a.crash()
		r.b.crash()
		r.store(r.stamp(volume.ItemEntry, "last"), r.b)
		r.b.open()
		r.a.start()
		if r.a.serving {
			t.Fatal("the node serves while its peer opens its stores")
		}
		r.b.start()
		if len(r.a.doubts) != 1 {
			t.Errorf("doubts %v, want one", r.a.doubts)
		}
	})
}

// Until a doubt is recorded, the peer can backfill from the target and drop the only copy.
func TestDoubtsDoNotWaitForASilentPeer(t *testing.T) {
	for _, late := range []bool{false, true} {
		runRig(t, func(r *rig) {
			r.a.crash()
			r.setState(r.b, cmap.Down)
			r.store(r.stamp(volume.ItemEntry, "last"), r.next)
			if late {
				r.next.crash()
				r.setState(r.next, cmap.Down)
			}
			r.a.open()
			r.a.checker.Network = silentPeer{r.a, r.b.id}
			if r.a.start(); late {
				r.next.start()
			}
			if len(r.a.doubts) != 1 {
				t.Errorf("late %v: doubts %v when both targets run, want one", late, r.a.doubts)
			}
		})
	}
}

func TestOnlyALostCopyOfABackfillIsDoubted(t *testing.T) {
	for _, lost := range []bool{false, true} {
		runRig(t, func(r *rig) {
			r.newSettledMap() // the record is older than the history
			r.b.crash()
			r.setState(r.b, cmap.Down)
			r.next.restore(content{items: r.a.now().items})
			r.next.backfilled = true
			r.store(r.stamp(volume.ItemEntry, "in flight"), r.a)
			var want []Doubt
			if lost {
				r.next.restore(content{})
				want = []Doubt{{0, 2, historyOf(r.m, slotKey{0, 2}).began(0)}}
			}
			r.next.start()
			r.wantNoticed()
			if !slices.Equal(r.next.doubts, want) {
				r.t.Errorf("doubts %v, want %v", r.next.doubts, want)
			}
		})
	}
}

func TestABackfillThatOnlyANewerMapShowsIsChecked(t *testing.T) {
	runRig(t, func(r *rig) {
		r.a.crash()
		r.next.crash()
		r.a.stale = r.m
		r.setState(r.a, cmap.Down)
		missed := r.stamp(volume.ItemEntry, "missed")
		r.commit(missed, r.b, r.next)
		r.setState(r.a, cmap.Alive)
		r.a.backfilled = true
		r.b.before = func(route string) error {
			if route == lastCall.Path {
				r.locked(func() { r.a.stale = nil })
			}
			return nil
		}
		r.a.start()
		if want := []Doubt{{0, 2, momentOf(missed.Modified)}}; !slices.Equal(r.a.doubts, want) {
			t.Errorf("doubts %v, want %v", r.a.doubts, want)
		}
	})
}
