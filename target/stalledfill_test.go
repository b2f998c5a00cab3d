package target

import (
	"fmt"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
)

// A disk whose claim calls its records outdated has none for a while, and then gets one: from a write after its last
// tombstone was purged, or from a resilver.
func TestBackfillNoticesRecordsThatBecameOutdatedMeanwhile(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.fill(false)
		s.addNode()
		slot := s.slot(s.key)
		item := s.stored(2)[0]
		from, records, err := readRecords(s.ctx, orderOf(s.nodes[2].target, slot), &item, false)
		if err != nil {
			t.Fatal(err)
		}
		spare := orderOf(s.nodes[3].target, slot)[1].Store()
		if err := copyAcross(s.ctx, from, spare, records); err != nil {
			t.Fatal(err)
		}
		s.awaitBackfill(3)
		s.wantValue("old", 3)
	})
}

// A capacity disk of node 1 has outdated records of a deleted bucket, with two copy counts. The node has stood in for one
// of those since the settled map, so it cannot drop the whole slot, and a drop of the other count leaves the deleted bucket
// to vacuum.
func TestResilverRestsBesideARecordThatItCannotDrop(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		const deleted, operationsMax = 9, 5000
		node, slot := s.nodes[1], s.slot(s.key)
		spare := orderOf(node.target, slot)[1]
		s.must(node.target.Disks().SetPool(s.ctx, spare.Path.ID, mountpath.Capacity))
		s.await("the slots have left it", time.Minute, func() bool { return !node.target.Disks().Astray() })
		s.step()
		for i, copies := 0, uint8(2); copies <= 3; i++ {
			if name := fmt.Sprint(i); node.target.slotOf(deleted, name) == slot {
				s.plant(spare.Store(), deleted, name, copies)
				copies++
			}
		}
		var operations atomic.Int64
		node.mem.SetHook(func(disk.Op) error {
			if operations.Add(1) > operationsMax { // a loop that never waits would stop the clock
				return syscall.EIO
			}
			return nil
		})
		s.kill(3)
		s.sleep(townLife)
		s.revive(3)
		s.sleep(10 * time.Second) // twice the longest pause of a stalled resilver
		if operations.Load() > operationsMax {
			s.t.Fatal("the resilver never waits")
		}
		s.wantValue("old", 3)
	}, 2)
}

// Node 1 was out, and its second disk has an outdated record of a bucket that had two copies and now has three. That makes
// the disk outdated for two copies as well, again after each check, until a map has settled with the node.
func TestRepeatedCheckHoldsUpNoBackfill(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		_, resilvering := s.restartWithResilverSwitch(1)
		resilvering.Store(false)
		s.settleWithout(1, true)
		s.convert(s.b, 3, 0, townLife)
		s.comeBack(1, true)
		s.awaitBackfill(1)
		second := orderOf(s.nodes[1].target, s.slot(s.key))[1]
		s.pinToSecondDisk(1)
		s.plant(second.Store(), s.b.ID, s.sibling, 3) // as a resilver that has not ended
		s.kill(1)
		s.revive(1)
		s.settleMap()
		s.wantValue("old", 3)
	}, 2)
}

// plant stores an empty object on one disk.
func (s *script) plant(store *volume.Store, bucket ais.BucketID, name string, copies uint8) {
	tx, err := store.Begin(s.ctx, bucket, name)
	s.must(err)
	defer tx.End()
	pending, err := tx.Prepare(volume.Entry{})
	s.must(err)
	defer pending.Abandon()
	stored := make(chan error, 1)
	store.Adopt(pending.Records(), volume.AdoptOptions{Copies: copies}, func(err error) { stored <- err })
	s.must(<-stored)
}
