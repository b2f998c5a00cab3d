package restorecheck

import (
	"fmt"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
)

// loseWrite restores replica a to the time before a write.
func (r *rig) loseWrite() {
	snapshot := r.a.now()
	r.put("new")
	r.a.restore(snapshot)
}

func (r *rig) newSettledMap() {
	r.setState(r.next, cmap.Down)
	r.setState(r.next, cmap.Alive)
	r.settle()
}

func (r *rig) trim() {
	r.change(func(m *cmap.Map) (*cmap.Map, error) { return m.CutAt(m.Version()) })
}

func TestLostWriteIsNoticedAfterASettledMap(t *testing.T) {
	runRig(t, func(r *rig) {
		r.loseWrite()
		r.newSettledMap()
		r.boot()
		r.wantNoticed(r.a)
	})
}

func TestLostWriteIsNoticedOnALaterPage(t *testing.T) {
	runRig(t, func(r *rig) {
		for i := range 2 * pageRecords {
			r.put(fmt.Sprint(i))
		}
		r.a.crash()
		r.a.start()
		r.loseWrite()
		r.a.start()
		r.wantNoticed(r.a)
	})
}

func TestLostWriteBelowTheNewestIsNoticed(t *testing.T) {
	runRig(t, func(r *rig) {
		first, second := r.stamp(volume.ItemEntry, "first"), r.stamp(volume.ItemEntry, "second")
		r.store(second, r.a)
		r.commit(first, r.b)
		r.commit(second, r.b)
		r.a.crash()
		r.a.start()
		r.wantNoticed(r.a)
	})
}

func TestLostWriteIsNoticedAfterTheNodeWasDown(t *testing.T) {
	runRig(t, func(r *rig) {
		r.loseWrite()
		r.setState(r.a, cmap.Down)
		r.commit(r.stamp(volume.ItemEntry, "later"), r.b, r.next)
		r.b.stop()
		r.b.start()
		r.a.start()
		r.wantNoticed(r.a)
	})
}

func TestLostWriteIsNoticedAfterATrim(t *testing.T) {
	runRig(t, func(r *rig) {
		r.loseWrite()
		r.setState(r.a, cmap.Down)
		r.trim()
		r.a.start()
		r.wantNoticed(r.a)
	})
}

func TestLostWriteIsNoticedAfterThePeerCrashed(t *testing.T) {
	runRig(t, func(r *rig) {
		before := r.b.now()
		r.loseWrite()
		r.pass(saveMax)
		r.b.restore(content{r.b.now().items, before.watermark}) // a crash undoes the last watermark
		r.b.start()
		r.a.start()
		r.wantNoticed(r.a)
	})
}

func TestPurgedDeleteIsNoticed(t *testing.T) {
	for _, state := range []string{"in sync", "down", "trimmed"} {
		t.Run(state, func(t *testing.T) {
			runRig(t, func(r *rig) {
				r.put("deleted")
				snapshot := r.a.now()
				r.delete("deleted")
				r.purge(r.a, r.b)
				r.a.restore(snapshot)
				if state != "in sync" {
					r.setState(r.a, cmap.Down)
				}
				if state == "trimmed" {
					r.trim()
				}
				r.b.stop()
				r.b.start()
				r.a.start()
				r.wantNoticed(r.a)
			})
		})
	}
}

// Each of these starts differs from its peer for a reason that is no restore.
func TestOrdinaryStartIsNoRestore(t *testing.T) {
	for name, steps := range map[string]func(r *rig){
		"uncommitted write": func(r *rig) {
			r.put("new")
			r.a.restore(content{items: r.a.now().items})
			r.store(r.stamp(volume.ItemEntry, "in flight"), r.b)
		},
		"write committed without the node": func(r *rig) {
			r.a.crash()
			inFlight := r.stamp(volume.ItemEntry, "in flight")
			r.store(inFlight, r.b)
			r.setState(r.a, cmap.Down)
			r.commit(inFlight, r.b, r.next)
			r.pass(saveMax)
			r.setState(r.a, cmap.Alive)
		},
		"known loss": func(r *rig) {
			r.loseWrite()
			r.a.unmarked = true
		},
		"known loss, and a trimmed history": func(r *rig) {
			r.loseWrite()
			r.setState(r.a, cmap.Down)
			r.trim()
			r.a.unmarked = true
		},
		"unreadable coded set": func(r *rig) {
			r.loseWrite()
			r.a.incomplete = true
		},
		"deleted bucket": func(r *rig) {
			r.loseWrite()
			r.dropped = true
		},
		"tombstone purged here, and the index rebuilt": func(r *rig) {
			r.delete("gone")
			r.purge(r.a)
			r.a.restore(content{items: r.a.now().items})
		},
		"restored peer with a purged delete": func(r *rig) {
			r.put("deleted")
			snapshot := r.b.now()
			r.delete("deleted")
			r.purge(r.a, r.b)
			r.put("new")
			r.pass(saveMax)
			r.locked(func() { r.b.content = snapshot })
			r.a.restore(content{r.a.now().items, r.stampBefore(1)})
		},
		"outdated map": func(r *rig) {
			old := r.m
			r.a.crash()
			r.setState(r.a, cmap.Down)
			r.commit(r.stamp(volume.ItemEntry, "missed"), r.b, r.next)
			r.setState(r.a, cmap.Alive)
			it := r.stamp(volume.ItemEntry, "new")
			r.commit(it, r.b)
			r.store(it, r.a)
			r.a.stale = old
		},
	} {
		t.Run(name, func(t *testing.T) {
			runRig(t, func(r *rig) {
				steps(r)
				r.a.start()
				r.pass(patience)
				r.wantNoticed()
				if !r.a.serving {
					t.Error("the node does not serve")
				}
			})
		})
	}
}

// stampBefore returns the stamp of the record so many before the last one.
func (r *rig) stampBefore(n uint64) ais.Stamp {
	return ais.MakeStamp(uint16(r.m.Generation()), uint64(r.m.Version()), 1, r.counter-n)
}

func TestStartAfterAnAbsenceListsNoRecords(t *testing.T) {
	runRig(t, func(r *rig) {
		r.put("new")
		r.a.restore(content{items: r.a.now().items})
		r.setState(r.a, cmap.Down)
		r.commit(r.stamp(volume.ItemEntry, "missed"), r.b, r.next)
		r.pass(saveMax)
		r.setState(r.a, cmap.Alive)
		if r.a.start(); r.a.listed+r.b.listed != 0 {
			t.Errorf("the start has listed %d records", r.a.listed+r.b.listed)
		}
	})
}

// The peer has not learned yet that a settled map has made its records obsolete.
func TestPeerWithAnOlderSettledMapIsNoEvidence(t *testing.T) {
	runRig(t, func(r *rig) {
		r.put("deleted")
		r.a.restore(content{items: r.a.now().items})
		r.b.stop()
		r.a.start()
		r.b.stale, r.b.stuck = r.m, true
		r.setState(r.b, cmap.Out)
		r.settle()
		r.commit(r.stamp(volume.ItemTombstone, "deleted"), r.a, r.next)
		r.purge(r.a, r.next)
		r.b.start()
		r.pass(patience)
		r.wantNoticed()
	})
}

func TestLatePeerIsCheckedWithThePositionsOfTheFirstStart(t *testing.T) {
	runRig(t, func(r *rig) {
		r.loseWrite()
		r.b.stop()
		r.setState(r.b, cmap.Down)
		r.a.start()
		r.commit(r.stamp(volume.ItemEntry, "later"), r.a, r.next)
		r.a.crash()
		r.a.start()
		if r.wantNoticed(); !r.a.serving {
			t.Error("the node waits for a peer that is down")
		}
		r.b.start()
		r.wantNoticed(r.a)
	})
}

func TestStartWaitsUntilARunningPeerHasChecked(t *testing.T) {
	runRig(t, func(r *rig) {
		r.b.stop()
		r.a.crash()
		r.a.start()
		r.b.unreachable = true
		began := time.Now()
		if r.b.start(); time.Since(began) < patience { // virtual time
			t.Error("the node starts although its peer has not compared itself with it")
		}
	})
}

func TestTargetServesOnlyAfterReachablePeersAreChecked(t *testing.T) {
	runRig(t, func(r *rig) {
		r.loseWrite()
		r.b.stop()
		r.locked(func() { r.leased = false })
		r.a.start()
		if r.pass(time.Minute); r.a.serving {
			t.Fatal("the node serves before it has a lease, although its peers may be starting")
		}
		r.b.open()
		r.locked(func() { r.leased = true })
		if r.pass(patience / 2); r.a.serving {
			t.Fatal("the node serves while its peer opens its stores")
		}
		r.b.start()
		if r.wantNoticed(r.a); r.a.serving {
			t.Error("the restored node serves")
		}
	})
}

func TestTargetDoesNotWaitForever(t *testing.T) {
	for _, peer := range []string{"dead", "opening"} {
		t.Run(peer, func(t *testing.T) {
			runRig(t, func(r *rig) {
				r.a.crash()
				r.b.stop()
				if peer == "opening" {
					r.b.open()
				}
				if r.a.start(); peer == "opening" {
					r.pass(patience + retryLate)
				}
				if _, unchecked := r.a.checker.backlog.startFor(r.b.id); !r.a.serving || !unchecked {
					t.Errorf("serving: %v, will check later: %v", r.a.serving, unchecked)
				}
			})
		})
	}
}

func TestPeerThatJoinedAfterTheSnapshotIsChecked(t *testing.T) {
	runRig(t, func(r *rig) {
		r.loseWrite()
		old := cmap.New(1)
		for _, n := range []*machine{r.a, r.next} {
			var err error
			if old, err = old.Join(cmap.Node{ID: n.id, Roles: ais.RoleTarget, Weight: 1, Epoch: 1, Seat: ais.SeatID(n.id)}); err != nil {
				t.Fatal(err)
			}
		}
		r.locked(func() { r.a.stale, r.leased = old, false })
		r.a.start()
		r.locked(func() { r.a.stale, r.leased = nil, true })
		r.pass(retryLate)
		r.wantNoticed(r.a)
	})
}

func TestDamagedFilesAreIgnored(t *testing.T) {
	runRig(t, func(r *rig) {
		r.loseWrite()
		r.b.stop()
		for _, base := range []string{ledgerBase, uncheckedBase} {
			if err := r.b.files.WriteFileSync("/"+base, []byte("damaged")); err != nil {
				t.Fatal(err)
			}
		}
		r.b.start()
		r.a.start()
		r.wantNoticed(r.a)
	})
}

// The slot has no write after the backfill, so the peer's watermark does not move.
func TestLostCopyOfABackfillIsNoticedAfterTheMapHasSettled(t *testing.T) {
	runRig(t, func(r *rig) {
		r.setState(r.b, cmap.Out)
		r.settle()
		r.next.restore(content{})
		r.next.start()
		r.wantNoticed(r.next)
	})
}
