package target

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/tolerance"
)

// dropKey removes every record of the key from a node's first disk, as a purge does, or a disk that loses its last records.
func (s *script) dropKey(id ais.NodeID) {
	s.t.Helper()
	if err := orderOf(s.nodes[id].target, s.slot(s.key))[0].Store().DropName(s.ctx, s.b.ID, s.key, s.stored(id)[0].Modified, nil); err != nil {
		s.t.Fatal(err)
	}
}

func (s *script) enable(node ais.NodeID, id ais.MountpathID) {
	s.t.Helper()
	if err := s.nodes[node].target.Disks().Enable(s.ctx, id, ""); err != nil {
		s.t.Fatal(err)
	}
	s.step()
}

// The stand-in has lost the newest record without a trace, so the two disks together seem to have every write.
func TestHomeAsksAPeerBeforeItTrustsAReturnedDisk(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.fill(false)
		lost := s.loseFirstDisk(3)
		s.wantAcknowledged(s.startPut(3, "new"))
		s.dropKey(3)
		s.enable(3, lost)
		s.sleep(fillLater)
		s.wantValue("new", 3)
		s.settleMap()
		s.wantConverged("new", 3, 2)
	})
}

// strandOutdatedDisk leaves the only node with a disk that has missed the delete of the key, whose tombstone is purged.
// It returns the other disk, which is lost. The sibling key is on both.
func (s *script) strandOutdatedDisk() ais.MountpathID {
	s.advanceWatermark()
	_, resilvering := s.restartWithResilverSwitch(1)
	resilvering.Store(false)
	first := s.loseFirstDisk(1)
	s.settleMap()
	s.wantAcknowledged(s.startPut(1, absent))
	s.dropKey(1)
	s.enable(1, first)
	second := s.loseFirstDisk(1)
	s.sleep(2 * fillLater)
	s.wantReadRefused(1)
	resilvering.Store(true)
	return second
}

func TestOutdatedDiskIsKeptAsTheLastCopy(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		lost := s.strandOutdatedDisk()
		if err := s.nodes[1].target.Disks().Forget(s.ctx, lost); err != nil {
			t.Fatal(err)
		}
		s.settleMap()
		s.wantValue("old", 1) // the delete is lost with the forgotten disk
	})
}

func TestSlotsOfAForgottenDiskWaitForOneThatWasLostEarlier(t *testing.T) {
	for _, returns := range []bool{true, false} {
		runScript(t, 1, 2, func(s *script) {
			s.mounts = []string{"/mnt/a", "/mnt/b", "/mnt/c", "/mnt/d"}
			s.addNode()
			s.setState(cmap.Out, 1)
			s.settleMap()
			node, earlier := s.nodes[2].target, s.loseFirstDisk(2)
			s.settleMap()
			pair := slices.Clone(orderOf(node, s.slot(s.key))[:2])
			s.fill(false) // or the second disk could be copied before it fails
			for _, d := range pair {
				node.Disks().Fail(d.Path.ID, errors.New("the test fails it"))
				s.sleep(townLife)
			}
			s.fill(true)
			for _, d := range pair {
				if err := node.Disks().Forget(s.ctx, d.Path.ID); err != nil {
					t.Fatal(err)
				}
			}
			s.sleep(2 * townLife)
			s.wantReadRefused(2)
			want := "old"
			if returns {
				s.enable(2, earlier)
			} else if want = absent; node.Disks().Forget(s.ctx, earlier) != nil {
				t.Fatal("the earlier disk cannot be forgotten")
			}
			s.settleMap()
			s.wantValue(want, 2)
		})
	}
}

func TestOutdatedDiskRevivesNothingOnceTheOtherIsBack(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		s.enable(1, s.strandOutdatedDisk())
		s.settleMap()
		s.wantValue(absent, 1)
		if got, err := s.readAt(s.ctx, 1, s.b, s.sibling); got != "sibling" {
			t.Errorf("the other key reads %q, %v", got, err)
		}
	})
}

// The purge of a tombstone may have been agreed, so vacuum can remove it at any time after the check.
func TestOutdatedRecordDoesNotOutlastTheTombstoneOfItsWitness(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		node := s.nodes[1]
		snapshot := node.mem.Clone()
		s.wantAcknowledged(s.startPut(2, absent))
		s.advanceWatermark()
		s.fill(false)
		node.crash(disk.LoseAll)
		node.mem, node.restored = snapshot.Crash(node.rng, disk.LoseAll), true
		s.revive(1)
		s.sleep(2 * townLife)
		if !s.holds(2, volume.ItemTombstone) || node.target.disks.View(s.slot(s.key), 2).Outdated.Has(2) {
			t.Fatal("want the records of node 1 checked against the tombstone of node 2")
		}
		if s.holds(1, volume.ItemEntry) {
			t.Error("node 1 still holds the deleted object")
		}
	})
}

// The other node is a witness of the delete, but not in sync.
func TestRestoredNodeRevivesNothingWithoutAnInSyncPeer(t *testing.T) {
	for restored, other := range map[ais.NodeID]ais.NodeID{1: 2, 2: 1} {
		runScript(t, 2, 2, func(s *script) {
			node := s.nodes[restored]
			snapshot := node.mem.Clone()
			s.wantAcknowledged(s.startPut(2, absent))
			s.dropKey(other)
			s.kill(other)
			node.crash(disk.LoseAll)
			node.mem, node.restored = snapshot.Crash(node.rng, disk.LoseAll), true
			s.revive(restored)
			s.sleep(2 * townLife)
			s.wantReadRefused(restored)
			s.fill(false)
			s.revive(other)
			if got, err := s.readAt(s.ctx, 2, s.b, s.key); err == nil && got != absent {
				t.Errorf("the deleted key reads %q", got)
			}
			s.settleMap()
			s.wantConverged(absent, 2, 1)
		})
	}
}

// The bucket is empty, so the new second disk holds the same as the first. It could not prove that after a failure.
func TestToleranceCountsOnlyDisksThatAreInSync(t *testing.T) {
	runScript(t, 2, 1, func(s *script) {
		s.mounts = []string{"/mnt/a", "/mnt/b", "/mnt/c"}
		s.addNode()
		s.settleMap()
		s.fill(false)
		s.nodes[3].target.Disks().Fail(orderOf(s.nodes[3].target, s.slot(s.key))[1].Path.ID, errors.New("the test fails it"))
		s.sleep(townLife)
		var slots ais.SlotSet
		slots.Add(s.slot(s.key))
		disks := func() int {
			return tolerance.OfSlots(s.Newest(), []*tolerance.Report{s.nodes[3].target.Holdings()}, 4, &slots).Disks
		}
		if got := disks(); got != 0 {
			t.Errorf("before the backfill the node tolerates %d disk failures, want 0", got)
		}
		if s.awaitBackfill(3); disks() != 1 {
			t.Errorf("after the backfill the node tolerates %d disk failures, want 1", disks())
		}
	}, 4)
}

func TestDiskThatReplacesAStandInGetsItsRecords(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.mounts = []string{"/mnt/a", "/mnt/b", "/mnt/c"}
		s.addNode()
		s.settleMap()
		s.kill(1, 2)
		s.wantAcknowledged(s.startPut(3, "new"))
		s.loseFirstDisk(3)
		s.loseFirstDisk(3)
		s.wantValue("new", 3)
	})
}

// The resilver asks whether it may run before each of its steps, the last time just before the switch.
func TestResilverCopiesWhatIsWrittenJustBeforeTheSwitch(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		var writing atomic.Bool
		var last atomic.Int64
		s.equip = func(_ *citizen, o *Options, _ *transport.Mux, _ *transport.Endpoint) {
			o.Resilvering = func() bool {
				if writing.Load() {
					size := 100 + int(last.Load())
					if _, err := s.nodes[1].target.Put(s.ctx, putRequest(s.b, s.sibling, content("v", size+1))); err == nil {
						last.Add(1)
					}
				}
				return true
			}
		}
		s.nodes[1].crash(disk.LoseAll)
		s.revive(1)
		s.settleMap()
		node := s.nodes[1].target
		first := orderOf(node, s.slot(s.key))[0]
		writing.Store(true)
		if err := node.Disks().Retire(s.ctx, first.Path.ID, false, false); err != nil {
			t.Fatal(err)
		}
		s.sleep(2 * fillLater)
		o, err := node.Stat(s.ctx, s.b, s.sibling, nil)
		if err != nil || o.Size != 100+last.Load() || first.Store() != nil {
			t.Errorf("got %+v, %v, want the last of %d writes on the other disk", o, err, last.Load())
		}
	})
}

// There is no peer to ask and no tick, but the disk's claim is older than the settled map.
func TestDiskFromBeforeTheSettledMapIsNoticed(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		node := s.nodes[1]
		snapshot := node.mem.Clone()
		s.change((*cmap.Map).Touch)
		s.change((*cmap.Map).Touch)
		s.settleMap()
		if s.noticesAlone(node.target) {
			t.Error("an intact disk counts as restored")
		}
		node.crash(disk.LoseAll)
		node.mem = snapshot.Crash(node.rng, disk.LoseAll)
		s.stall(1)
		s.equip = func(_ *citizen, o *Options, _ *transport.Mux, _ *transport.Endpoint) {
			early, err := Open(s.ctx, *o)
			if err != nil || !s.noticesAlone(early) {
				t.Errorf("the restore is not detected: %v", err)
			}
			for _, st := range early.disks.Stores() {
				_ = st.Close()
			}
		}
		node.start()
	})
}

func TestSoleNodeRepairsADiskThatHasGoneBack(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		node := s.nodes[1]
		first := orderOf(node.target, s.slot(s.key))[0].Path.Dir
		snapshot := node.mem.Clone()
		s.wantAcknowledged(s.startPut(1, "new"))
		s.advanceWatermark()
		node.cancel() // a clean stop keeps the watermarks
		node.life.Wait()
		node.crash(disk.KeepAll)
		if err := node.mem.Rename(first, first+".newer"); err != nil {
			t.Fatal(err)
		}
		copyTree(t, snapshot, node.mem, first)
		s.revive(1)
		s.wantValue("new", 1)
	})
}

func copyTree(t *testing.T, from, to *disk.Mem, name string) {
	names, err := from.List(name)
	if err == nil {
		err = to.MkdirAll(name)
	} else if data, e := from.ReadFile(name); e == nil {
		err = to.WriteFileSync(name, data)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, child := range names {
		copyTree(t, from, to, name+"/"+child)
	}
}

func TestRestoredNodeRevivesNothingOfAnEarlierCopyCount(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		node := s.nodes[2]
		snapshot := node.mem.Clone()
		s.convert(s.b, 3, 0, townLife)
		s.settleMap()
		s.wantAcknowledged(s.startPut(2, absent))
		for _, m := range s.nodes[1].target.disks.Holders(s.slot(s.key)) { // the tombstone is purged
			if err := m.Store().DropName(s.ctx, s.b.ID, s.key, node.target.clock.Stamp(), nil); err != nil {
				t.Fatal(err)
			}
		}
		node.crash(disk.LoseAll)
		node.mem, node.restored = snapshot.Crash(node.rng, disk.LoseAll), true
		s.revive(2)
		s.settleMap()
		s.wantValue(absent, 2)
	})
}

// Reads already use one copy, which is forgotten. Node 2 still has the record with two.
func TestSalvageDuringAConversionHidesNoKey(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.switchCopies(s.b, 1, townLife)
		s.fill(false)
		if err := s.nodes[3].target.Disks().Forget(s.ctx, s.loseFirstDisk(3)); err != nil {
			t.Fatal(err)
		}
		s.step()
		s.wantReadRefused(3)
		s.awaitBackfill(3)
		s.wantValue("old", 3)
	})
}

// rotOn flips a bit in each copy of a value on one disk.
func (s *script) rotOn(id ais.NodeID, on *mount, value string) { s.rotAligned(id, on, value, 1) }

// rotAligned damages the byte at which a value begins, rounded down to a multiple of align.
func (s *script) rotAligned(id ais.NodeID, on *mount, value string, align int) {
	s.t.Helper()
	node, found := s.nodes[id], false
	for _, file := range (&wrecker{teller: s.teller}).volumes(node) {
		all, err := node.mem.ReadFile(file)
		if i := bytes.Index(all, []byte(value)); i >= 0 && strings.HasPrefix(file, on.Path.Dir) {
			err, found = node.mem.Corrupt(file, int64(i-i%align), 1), true
		}
		if err != nil {
			s.t.Fatal(err)
		}
	}
	if !found {
		s.t.Fatalf("%q is not on %s", value, on.Path.Dir)
	}
}

func TestOutdatedDiskRepairsTheOtherBeforeItIsErased(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		s.wantAcknowledged(s.startPut(1, "a precious value"))
		first := s.loseFirstDisk(1)
		s.settleMap()
		s.rotOn(1, orderOf(s.nodes[1].target, s.slot(s.key))[0], "a precious value")
		s.enable(1, first)
		s.sleep(2 * fillLater)
		s.wantValue("a precious value", 1)
	})
}

// The disk returns as the third of the slot, or is drained at once, so nothing is copied to it.
func TestSpareDiskRepairsTheOthersBeforeItIsErased(t *testing.T) {
	t.Run("kept", func(t *testing.T) { repairFromSpareDisk(t, false) })
	t.Run("drained", func(t *testing.T) { repairFromSpareDisk(t, true) })
}

func repairFromSpareDisk(t *testing.T, drained bool) {
	runScript(t, 1, 2, func(s *script) {
		_, resilvering := s.restartWithResilverSwitch(1)
		node, slot := s.nodes[1].target, s.slot(s.key)
		s.wantAcknowledged(s.startPut(1, "a precious value"))
		first := s.loseFirstDisk(1)
		s.nodes[1].mounts = append(s.nodes[1].mounts, "/mnt/new")
		if err := s.nodes[1].mem.MkdirAll("/mnt/new"); err != nil {
			t.Fatal(err)
		}
		if _, err := node.Disks().Attach(s.ctx, "/mnt/new", mountpath.Main); err != nil {
			t.Fatal(err)
		}
		s.sleep(2 * fillLater)
		s.settleMap()
		pins := mountpath.Pinning{}
		for _, on := range orderOf(node, slot) {
			s.rotOn(1, on, "a precious value")
			pins[slot] = append(pins[slot], on.Path.ID)
		}
		resilvering.Store(false)
		s.enable(1, first)
		if err := s.nodes[1].paths.Pin(s.ctx, s.nodes[1].paths.Arrangement(), pins); err != nil {
			t.Fatal(err)
		}
		s.enable(1, first) // the target takes up the new arrangement
		if drained {
			if err := node.Disks().Retire(s.ctx, first, false, false); err != nil {
				t.Fatal(err)
			}
		}
		s.change(func(m *cmap.Map) (*cmap.Map, error) { return m.Touch() })
		s.settleMap()
		resilvering.Store(true)
		s.sleep(5 * fillLater)
		if holders := node.disks.Holders(slot); len(holders) != 2 {
			t.Errorf("%d disks hold the slot, want 2", len(holders))
		}
		s.wantValue("a precious value", 1)
	})
}

// The copy is the last record of its volume, where recovery cannot tell damage from a torn write.
func TestRottenCopyIsNotForgottenInACrash(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		node := s.nodes[1]
		s.wantAcknowledged(s.startPut(1, "a precious value"))
		first := s.loseFirstDisk(1)
		node.mounts = append(node.mounts, "/mnt/new")
		if err := node.mem.MkdirAll("/mnt/new"); err != nil {
			t.Fatal(err)
		}
		if _, err := node.target.Disks().Attach(s.ctx, "/mnt/new", mountpath.Main); err != nil {
			t.Fatal(err)
		}
		s.sleep(2 * fillLater)
		s.settleMap()
		for _, on := range orderOf(node.target, s.slot(s.key)) {
			s.rotOn(1, on, "a precious value")
		}
		node.crash(disk.KeepAll)
		s.revive(1)
		s.enable(1, first)
		s.sleep(5 * fillLater)
		s.wantValue("a precious value", 1)
	})
}

func TestDiskThatIsMissingAfterARestoreIsAwaited(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		node := s.nodes[1]
		first := orderOf(node.target, s.slot(s.key))[0].Path
		node.crash(disk.KeepAll)
		if err := node.mem.Rename(first.Dir, first.Dir+".away"); err != nil {
			t.Fatal(err)
		}
		node.restored = true
		s.revive(1)
		s.sleep(2 * fillLater)
		s.wantReadRefused(1)
		if err := node.mem.Rename(first.Dir+".away", first.Dir); err != nil {
			t.Fatal(err)
		}
		s.enable(1, first.ID)
		s.settleMap()
		s.wantValue("old", 1)
	})
}

// The stand-in cannot be copied to the returned disk, but the other node has a newer record.
func TestBackfillPassesOverARottenRecordThatWasReplaced(t *testing.T) {
	for _, node := range []ais.NodeID{1, 3} { // these have two disks
		home := max(node, 2)
		runScript(t, int(home), 2, func(s *script) {
			s.fill(false)
			first := s.loseFirstDisk(node)
			s.wantAcknowledged(s.startPut(home, "a value that rots"))
			s.kill(node)
			s.wantAcknowledged(s.startPut(2, "new"))
			s.revive(node)
			standIn := s.nodes[node].target.disks.Holders(s.slot(s.key))
			s.rotOn(node, standIn[slices.IndexFunc(standIn, func(m *mount) bool { return m.Path.ID != first })], "a value that rots")
			s.enable(node, first)
			s.sleep(2 * fillLater)
			s.awaitBackfill(node)
			s.settleMap()
			s.wantConverged("new", home, home-1)
		})
	}
}

// The disk fails, is restored from a snapshot, and is enabled while the slot still needs it.
func TestDiskThatReturnsInAnEarlierStateRevivesNothing(t *testing.T) {
	for _, id := range []ais.NodeID{1, 3} { // these have two disks
		home := max(id, 2)
		runScript(t, int(home), 2, func(s *script) {
			node := s.nodes[id]
			s.advanceWatermark()
			dir := orderOf(node.target, s.slot(s.key))[0].Path.Dir
			node.cancel() // a clean stop keeps the watermarks
			node.life.Wait()
			node.crash(disk.KeepAll)
			snapshot := node.mem.Clone()
			s.revive(id)
			s.settleMap()
			s.wantAcknowledged(s.startPut(home, absent))
			s.advanceWatermark()
			s.dropKey(home - 1) // the tombstones are purged
			s.dropKey(home)
			s.fill(false)
			lost := s.loseFirstDisk(id)
			s.sleep(2 * fillLater)
			if err := node.mem.Rename(dir, dir+".newer"); err != nil {
				t.Fatal(err)
			}
			copyTree(t, snapshot, node.mem, dir)
			s.enable(id, lost)
			s.sleep(2 * fillLater)
			s.settleMap()
			s.wantValue(absent, home)
			if got := s.stored(id); len(got) > 0 {
				t.Errorf("node %d holds %+v", id, got)
			}
		})
	}
}

func TestRestoredDiskRevivesNothingBesideALocalReplica(t *testing.T) {
	for position := range 2 {
		runScript(t, 1, 2, func(s *script) {
			node := s.nodes[1]
			s.advanceWatermark()
			path := orderOf(node.target, s.slot(s.key))[position].Path
			snapshot := node.mem.Clone()
			s.wantAcknowledged(s.startPut(1, absent))
			s.advanceWatermark()
			tombstone := s.stored(1)[0].Modified
			for _, d := range node.target.disks.Disks() { // it is purged
				if err := d.Store().DropName(s.ctx, s.b.ID, s.key, tombstone, nil); err != nil {
					t.Fatal(err)
				}
			}
			node.crash(disk.KeepAll)
			if err := node.mem.Rename(path.Dir, path.Dir+".newer"); err != nil {
				t.Fatal(err)
			}
			copyTree(t, snapshot, node.mem, path.Dir)
			node.rewound = []ais.MountpathID{path.ID}
			s.revive(1)
			s.wantValue(absent, 1)
			s.settleMap()
			s.wantConverged(absent, 1)
			if got, err := s.readAt(s.ctx, 1, s.b, s.sibling); got != "sibling" {
				t.Errorf("the other key reads %q, %v", got, err)
			}
		})
	}
}

// The returned disk becomes the lead after a listing has brought the tombstone to the other one.
func TestListingNoticesAnotherLead(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.fill(false)
		home, lost := s.nodes[3].target, s.loseFirstDisk(3)
		s.wantAcknowledged(s.startPut(3, absent))
		h, err := home.homes(home.Map().Version())
		if err != nil {
			t.Fatal(err)
		}
		h.lacking(home, 2)
		s.enable(3, lost)
		s.sleep(2 * fillLater)
		if page, err := home.page(s.ctx, h, &ais.ListRequest{Bucket: s.b, Limit: 10}); !ais.IsKind(err, ais.StaleMap) {
			t.Errorf("got %+v, %v, want the listing to begin again", page, err)
		}
	})
}

// extents returns a value with each of some markers in an extent of its own.
func extents(markers ...string) (value string) {
	for _, m := range markers {
		value += m + strings.Repeat(".", ais.ExtentMax-len(m))
	}
	return value
}

func TestOutdatedDiskRepairsEveryExtent(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		node, value, part := s.nodes[1].target, extents("first extent", "second extent"), extents("extent of a part")
		_, err := node.Put(s.ctx, putRequest(s.b, s.key, []byte(value)))
		u, e := node.CreateUpload(s.ctx, s.b, s.sibling, ais.Attributes{})
		if err = errors.Join(err, e); err == nil {
			request := partRequest(s.b, u, 1, int64(len(part)), 'p')
			request.Body = strings.NewReader(part)
			_, err = node.PutPart(s.ctx, request)
		}
		if err != nil {
			t.Fatal(err)
		}
		first := s.loseFirstDisk(1)
		s.settleMap()
		for _, marker := range []string{"first extent", "second extent", "extent of a part"} {
			s.rotOn(1, orderOf(node, s.slot(s.key))[0], marker)
		}
		s.enable(1, first)
		s.sleep(2 * fillLater)
		if lead := orderOf(node, s.slot(s.key))[0]; lead.Path.ID != first {
			t.Errorf("the slot cannot be copied back to its disk: %s", node.Disks().Resilver().Err)
		}
	})
}

// The extent's header rots before the index has it, so the disk does not know the extent at all.
func TestMissingExtentIsRepairedForACopyBetweenDisks(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		first, value := s.loseFirstDisk(3), extents("first extent", "second extent")
		s.settleMap()
		if _, err := s.nodes[3].target.Put(s.ctx, putRequest(s.b, s.key, []byte(value))); err != nil {
			t.Fatal(err)
		}
		on := orderOf(s.nodes[3].target, s.slot(s.key))[0]
		s.nodes[3].crash(disk.KeepAll)
		s.rotAligned(3, on, "first extent", disk.Alignment)
		s.revive(3)
		s.settleMap()
		s.sleep(2 * fillLater)
		if node := s.nodes[3].target; orderOf(node, s.slot(s.key))[0].Path.ID != first {
			t.Errorf("the slot cannot be copied back to its disk: %s", node.Disks().Resilver().Err)
		}
	})
}

func TestInterruptedCopyLetsItsVolumeClose(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		node, gone := s.nodes[1].target, errors.New("the source has replaced the object")
		order := orderOf(node, s.slot(s.key))
		from, to := order[0].Store(), order[1].Store()
		for _, want := range []error{nil, gone} { // the first copy opens the volume
			size := ais.InlineMax + 1
			if want != nil {
				size = ais.ExtentMax + 1
			}
			if _, err := node.Put(s.ctx, putRequest(s.b, s.key, content("v", size))); err != nil {
				t.Fatal(err)
			}
			records, err := from.ReadItem(s.ctx, s.stored(1)[0], true)
			if err == nil {
				err = diskset.BringPayload(s.ctx, to, records, true, func(w ais.WriteID, sequence uint32) ([]byte, error) {
					if sequence > 0 {
						return nil, gone
					}
					return from.ReadExtent(s.ctx, w, sequence, true)
				})
			}
			if !errors.Is(err, want) {
				t.Fatalf("got %v, want %v", err, want)
			}
		}
		ctx, cancel := context.WithTimeout(s.ctx, time.Minute) // of simulated time
		defer cancel()
		if err := to.SealOpen(ctx, false); err != nil {
			t.Error(err)
		}
	})
}

func TestVerifyReadsEveryExtent(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		node, value := s.nodes[1].target, extents("first extent", "second extent")
		u, err := node.CreateUpload(s.ctx, s.b, s.key, ais.Attributes{})
		if err == nil {
			request := partRequest(s.b, u, 1, int64(len(value)), 'p')
			request.Body = strings.NewReader(value)
			_, err = node.PutPart(s.ctx, request)
		}
		if err != nil {
			t.Fatal(err)
		}
		lead, items := orderOf(node, s.slot(s.key))[0], s.stored(1)
		s.rotOn(1, lead, "first extent")
		part := items[slices.IndexFunc(items, func(it volume.Item) bool { return it.Kind == volume.ItemPart })]
		if n, err := lead.Store().Verify(s.ctx, part); !ais.IsKind(err, ais.Corrupt) || n < int64(len(value)) {
			t.Errorf("got %v after %d bytes, want damage reported after all %d", err, n, len(value))
		}
	})
}

func TestReadRepairsAnExtentThatTheIndexLacks(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		value := extents("first extent", "second extent")
		if _, err := s.nodes[2].target.Put(s.ctx, putRequest(s.b, s.key, []byte(value))); err != nil {
			t.Fatal(err)
		}
		on := orderOf(s.nodes[2].target, s.slot(s.key))[0]
		s.nodes[2].crash(disk.KeepAll)
		s.rotAligned(2, on, "second extent", disk.Alignment)
		s.revive(2)
		s.settleMap()
		r, err := s.nodes[2].target.Open(s.ctx, s.b, s.key, nil)
		if err != nil {
			t.Fatal(err)
		}
		var got bytes.Buffer
		if err := errors.Join(r.WriteRange(s.ctx, &got, 0, int64(len(value))), r.Close()); err != nil || got.String() != value {
			t.Errorf("read %d of %d bytes: %v", got.Len(), len(value), err)
		}
	})
}
