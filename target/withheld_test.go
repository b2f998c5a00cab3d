package target

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/mountpath/withheld"
)

// withheldOn returns what the disks of a node have withheld, after a power cut, as KEY=CONTENT.
func (s *script) withheldOn(id ais.NodeID) (got []string) {
	s.t.Helper()
	node := s.nodes[id]
	durable := node.mem.Clone().Crash(node.rng, disk.LoseAll)
	for _, d := range node.target.disks.Disks() {
		names, err := withheld.Files(durable, d.Path.Data())
		if err != nil {
			s.t.Fatal(err)
		}
		for _, name := range names {
			r, err := withheld.Open(durable, name)
			if err != nil {
				s.t.Fatal(err)
			}
			var body bytes.Buffer
			if err := errors.Join(r.WriteRange(s.ctx, &body, 0, r.Object().Size), r.Close()); err != nil {
				s.t.Fatal(err)
			}
			got = append(got, r.Object().Name+"="+body.String())
		}
	}
	return got
}

// wantWithheld checks the values of the key that the disks of a node have withheld.
func (s *script) wantWithheld(id ais.NodeID, values ...string) {
	s.t.Helper()
	got := s.withheldOn(id)
	var want []string
	for _, value := range values {
		want = append(want, s.key+"="+string(content(value, 100)))
	}
	if !slices.Equal(slices.Compact(got), want) {
		s.t.Errorf("node %d has withheld %q, want %q", id, got, want)
	}
}

// awaitResilver lets the slot move back to a disk that has returned.
func (s *script) awaitResilver() {
	s.sleep(2 * fillLater)
	s.settleMap()
	s.sleep(2 * fillLater)
}

// loseTheOtherCopy takes a disk of the only node out of service, and the key from the other without a trace.
func (s *script) loseTheOtherCopy() (away ais.MountpathID) {
	away = s.loseFirstDisk(1)
	s.settleMap()
	s.dropKey(1)
	return away
}

func TestResilverWithholdsTheLastCopy(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		s.advanceWatermark()
		away := s.loseTheOtherCopy()
		s.wantAcknowledged(s.startPut(1, absent)) // it writes no tombstone
		s.enable(1, away)
		s.awaitResilver()
		s.wantValue(absent, 1)
		s.wantWithheld(1, "old")

		if err := s.nodes[1].target.Disks().EraseWithheld(s.ctx, away); err != nil {
			t.Fatal(err)
		}
		s.wantWithheld(1)
	})
}

func TestCheckWithholdsTheLastCopy(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		node := s.nodes[1]
		s.dropKey(2)
		node.crash(disk.LoseAll)
		node.restored = true
		s.revive(1)
		s.settleMap()
		s.wantConverged(absent, 2, 1)
		s.wantWithheld(1, "old")
	})
}

// The disk returns before its slot was backfilled, so its records are not outdated, but look unacknowledged.
func TestBackfillAndReadWithholdTheLastCopy(t *testing.T) {
	for nodes, returning := range map[int]ais.NodeID{2: 1, 3: 3} { // a replica, and the home
		runScript(t, nodes, 2, func(s *script) {
			s.fill(false)
			away := s.loseFirstDisk(returning)
			s.dropKey(2)
			s.enable(returning, away)
			s.sleep(2 * fillLater)
			s.wantValue(absent, ais.NodeID(nodes))
			s.awaitResilver()
			s.wantConverged(absent, 2, returning)
			s.wantWithheld(returning, "old")
		})
	}
}

func TestDeletedAndReplacedObjectsAreNotWithheld(t *testing.T) {
	for _, value := range []string{absent, "new"} {
		runScript(t, 1, 2, func(s *script) {
			away := s.loseFirstDisk(1)
			s.settleMap()
			s.wantAcknowledged(s.startPut(1, value))
			s.enable(1, away)
			s.awaitResilver()
			s.wantValue(value, 1)
			s.wantWithheld(1)
		})
		runScript(t, 2, 2, func(s *script) {
			s.kill(1)
			s.wantAcknowledged(s.startPut(2, value))
			s.nodes[1].restored = true
			s.revive(1)
			s.settleMap()
			s.wantConverged(value, 2, 1)
			s.wantWithheld(1)
		})
	}
}

// deleteSibling gives the disks a tombstone, without which they agree to no purge.
func (s *script) deleteSibling() {
	s.advanceWatermark()
	s.wantAcknowledged(s.startWrite(1, s.sibling, absent, ais.Condition{}))
}

func TestObjectThatAllReplicasHadForLongIsNotWithheld(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		s.deleteSibling()
		s.sleep(3 * purgeEvery)
		s.enable(1, s.loseTheOtherCopy())
		s.awaitResilver()
		s.wantValue(absent, 1)
		s.wantWithheld(1)
	})
}

func TestPurgeAfterTheReturnIsNoEvidence(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		_, resilvering := s.restartWithResilverSwitch(1)
		s.deleteSibling()
		s.sleep(2 * stableEvery)
		away := s.loseTheOtherCopy()
		resilvering.Store(false)
		s.enable(1, away)
		s.settleMap()
		s.sleep(4 * purgeEvery)
		resilvering.Store(true)
		s.awaitResilver()
		s.wantWithheld(1, "old")
	})
}

func TestRecordStaysUntilItIsWithheld(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		away := s.loseTheOtherCopy()
		s.nodes[1].mem.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpRename && strings.Contains(op.Name, "/withheld/") {
				return errors.New("the test refuses it")
			}
			return nil
		})
		s.enable(1, away)
		s.sleep(2 * fillLater)
		s.wantWithheld(1)
		s.nodes[1].mem.SetHook(nil)
		s.sleep(purgeEvery)
		s.awaitResilver()
		s.wantWithheld(1, "old")
	})
}

// The node starts without a disk, and its other disks have lost all entries of the coded sets without a trace.
func TestCodedObjectsOfAnAbsentDiskAreWithheld(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var resilvering, answering atomic.Bool
		resilvering.Store(true)
		c := newSoleNode(t, true, &resilvering)
		defer c.end()
		node := c.nodes[1]
		away := orderOf(node.target, c.slot(c.keys[0]))[0]
		var want []string
		for key, data := range c.stored {
			items, err := away.Store().NameItems(c.b.ID, key)
			c.must(err)
			if len(items) > 0 {
				want = append(want, key+"="+string(data))
			}
		}
		if away.Store().Stats().Packed == 0 {
			t.Fatal("the disk has no coded record")
		}

		equip := c.equip
		c.locked(func() {
			c.equip = func(node *citizen, o *Options, mux *transport.Mux, end *transport.Endpoint) {
				equip(node, o, mux, end)
				coder := c.coder(node.id)
				o.Shards = silentShards{o.Shards, &answering}
				o.HoldersAnswer = func(ctx context.Context) bool { return answering.Load() && coder.HoldersAnswer(ctx) }
			}
		})
		answering.Store(true)
		c.taken[away.Path.ID] = true
		node.crash(disk.LoseAll)
		c.must(node.mem.Rename(away.Path.Dir, "/unplugged"))
		c.revive(1)
		c.settled()
		c.dropEverywhere(node)
		c.reclaim()
		c.rest()
		if c.coder(1).Vacant() {
			t.Fatal("the sets were freed while the disk was away")
		}

		answering.Store(false)
		delete(c.taken, away.Path.ID)
		c.must(errors.Join(node.mem.Rename("/unplugged", away.Path.Dir), node.mem.SyncDir("/mnt")))
		c.must(node.target.Disks().Enable(c.ctx, away.Path.ID, ""))
		c.rest()
		c.sleep(2 * fillLater)
		answering.Store(true)
		c.sleep(purgeEvery)
		c.awaitResilver()
		got := c.withheldOn(1)
		if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
			t.Errorf("%d objects are withheld, want the %d of the disk with their content", len(got), len(want))
		}
		c.reclaim()
		c.rest()
		if !c.coder(1).Vacant() {
			t.Error("the sets stay after the return")
		}

		node.crash(disk.LoseAll)
		c.revive(1)
		counted := 0
		for _, status := range node.target.Disks().Status() {
			counted += status.Withheld
		}
		if counted != len(want) {
			t.Errorf("after a restart the status counts %d withheld objects, want %d", counted, len(want))
		}
	})
}

// dropEverywhere removes all objects from the stores in service, and writes no tombstone.
func (c *spaceCycle) dropEverywhere(node *citizen) {
	for _, store := range node.target.Stores() {
		for key := range c.stored {
			items, err := store.NameItems(c.b.ID, key)
			c.must(err)
			for _, it := range items {
				c.must(store.DropName(c.ctx, it.Bucket, it.Name, it.Modified, nil))
			}
		}
	}
}

// silentShards reads nothing while their holders do not answer.
type silentShards struct {
	volume.Shards
	answering *atomic.Bool
}

func (s silentShards) ReadShard(v ais.VolumeID, p []byte, off int64) error {
	if !s.answering.Load() {
		return ais.Errorf(ais.Unavailable, "the holders are starting")
	}
	return s.Shards.ReadShard(v, p, off)
}
