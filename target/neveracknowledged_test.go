package target

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
)

// The replicas crash when only one of them has stored a write, and that copy is damaged.
func TestDamagedWriteThatWasNeverAcknowledgedIsDiscarded(t *testing.T) {
	for _, holder := range []ais.NodeID{1, 2} {
		for _, size := range []int{100, 300 << 10} {
			t.Run(fmt.Sprint(holder, size), func(t *testing.T) {
				runScript(t, 2, 2, func(s *script) {
					other := s.nodes[3-holder]
					before := other.mem.Clone()
					s.rotLastWrite(2, holder, size)
					s.nodes[holder].crash(disk.KeepAll)
					other.crash(disk.KeepAll)
					other.mem = before.Crash(other.rng, disk.LoseAll)
					s.nodes[1].start()
					s.revive(2)
					s.await("the slot is taken over", time.Minute, s.nodes[2].target.AllReady)
					s.wantValue("old", 2)
					s.settleMap()
					s.wantConverged("old", 2, 1)
				})
			})
		}
	}
}

// rotLastWrite writes the key at its home, and damages it on a replica's first disk before any watermark has passed it.
func (s *script) rotLastWrite(home, holder ais.NodeID, size int) {
	s.t.Helper()
	if _, err := s.nodes[home].target.Put(s.ctx, putRequest(s.b, s.key, content("only on one", size))); err != nil {
		s.t.Fatal(err)
	}
	on := orderOf(s.nodes[holder].target, s.slot(s.key))[0]
	if err := on.Store().Flush(); err != nil {
		s.t.Fatal(err)
	}
	s.rotOn(holder, on, "only on one")
}

// The home has two of the copies.
func TestDamagedWriteThatAMirrorLacksIsDiscarded(t *testing.T) {
	for _, home := range []ais.NodeID{1, 3} { // these have two disks
		for damaged := range 2 {
			t.Run(fmt.Sprint(home, damaged), func(t *testing.T) {
				runScript(t, int(home), int(home)+1, func(s *script) {
					node := s.nodes[home]
					disks := orderOf(node.target, s.slot(s.key))
					s.storeOnlyOn(disks[damaged], "only on one")
					s.rotOn(home, disks[damaged], "only on one")
					node.crash(disk.KeepAll)
					s.revive(home)
					s.await("the slot is taken over", time.Minute, node.target.AllReady)
					s.wantValue("old", home)
					s.settleMap()
					s.wantConverged("old", home, 1)
				})
			})
		}
	}
}

func TestDamagedCompletionThatWasNeverAcknowledgedReopensTheUpload(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		c := s.completeOnHomeOnly()
		c.damageCommit()
		s.await("the slot is taken over", time.Minute, s.nodes[2].target.AllReady)
		s.wantValue("old", 2)
		c.wantCompletes(2)
		s.settleMap()
		s.kill(2)
		s.sleep(townLife)
		c.wantObject(1)
	})
}

// damageOnFirstDisk leaves a write on one disk of a node, and damages it.
func (s *script) damageOnFirstDisk(id ais.NodeID) *mount {
	s.t.Helper()
	on := orderOf(s.nodes[id].target, s.slot(s.key))[0]
	s.storeOnlyOn(on, "only on one")
	s.rotOn(id, on, "only on one")
	return on
}

func TestDamagedWriteOnAMirroredReplicaDoesNotBlockTheHome(t *testing.T) {
	runScript(t, 2, 4, func(s *script) {
		s.damageOnFirstDisk(1)
		s.nodes[2].crash(disk.KeepAll)
		s.revive(2)
		s.await("the slot is taken over", time.Minute, s.nodes[2].target.AllReady)
		s.wantValue("old", 2)
	})
}

// The second disk is in sync for two copies, and rightly lacks the key's record from before the conversion.
func TestDamagedWriteDuringAConversionTakesNoOlderRecordWithIt(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		r := &rig{Target: s.nodes[1].target, t: s.t}
		if _, err := r.CreateUpload(s.ctx, s.b, s.key, ais.Attributes{}); err != nil {
			t.Fatal(err)
		}
		s.sleep(2 * stableEvery)
		s.switchCopies(s.b, 2, time.Minute)
		s.awaitBackfill(1)
		s.damageOnFirstDisk(1)
		s.nodes[1].crash(disk.KeepAll)
		s.revive(1)
		s.sleep(townLife)
		if !slices.ContainsFunc(s.stored(1), func(it volume.Item) bool { return it.Kind == volume.ItemUpload }) {
			t.Errorf("the acknowledged upload is gone: %+v", s.stored(1))
		}
	}, 2)
}

// A record with two copies can be the rewritten one of an object that had only this copy.
func TestDamagedRecordDuringAConversionCountsAsLost(t *testing.T) {
	runScript(t, 2, 1, func(s *script) {
		s.switchCopies(s.b, 2, time.Minute)
		s.awaitBackfill(1)
		s.awaitBackfill(2)
		s.damageOnFirstDisk(2)
		s.nodes[2].crash(disk.KeepAll)
		s.revive(2)
		if lost := (&wrecker{teller: s.teller}).inspect(); !slices.Contains(lost, s.key) {
			t.Errorf("the inspection reports the losses %q, want %q", lost, s.key)
		}
	}, 2)
}

// The mirror has lost its last writes.
func TestDamagedRecordThatOneDiskKnowsAsCommittedStays(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		node := s.nodes[1].target
		on := s.damageOnFirstDisk(1)
		newest, err := on.Store().Newest(s.slot(s.key), 2)
		if err != nil {
			t.Fatal(err)
		}
		on.Store().SetStable(s.slot(s.key), 2, newest)
		diskHost{node}.Interrupt(s.slot(s.key))
		node.news.tell()
		s.sleep(townLife)
		s.wantReadRefused(1)
	})
}

// storeOnlyOn writes the key to one disk, as a write does that a crash cuts short.
func (s *script) storeOnlyOn(on *mount, value string) {
	s.t.Helper()
	tx, err := on.Store().Begin(s.ctx, s.b.ID, s.key)
	if err != nil {
		s.t.Fatal(err)
	}
	_, err = tx.Put(volume.Entry{Payload: content(value, 100)})
	tx.End()
	if err := errors.Join(err, on.Store().Flush()); err != nil {
		s.t.Fatal(err)
	}
}
