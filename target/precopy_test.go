package target

import (
	"context"
	"path"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/target/internal/backfill"
	"github.com/ais/ais/target/precopy"
)

// watchClasses returns a function that lists the classes of the pages that a node has received since this call, without repetitions.
func (s *teller) watchClasses(id ais.NodeID) func() []disktime.Class {
	var mu sync.Mutex
	var classes []disktime.Class
	s.links.editPage.Store(new(func(ctx context.Context, _ *precopy.Page) {
		mu.Lock()
		defer mu.Unlock()
		if ctx.Value(receiverKey{}) == id {
			classes = slices.Compact(append(classes, disktime.Of(ctx)))
		}
	}))
	return func() []disktime.Class {
		mu.Lock()
		defer mu.Unlock()
		return classes
	}
}

func TestTheClassOfARebuildFollowsTheRedundancyThatIsLeft(t *testing.T) {
	for copies, want := range map[int]disktime.Class{2: disktime.Rescue, 3: disktime.Repair} {
		runScript(t, 3, copies, func(s *script) {
			classes := s.watchClasses(3)
			s.loseFirstDisk(3)
			s.awaitBackfill(3)
			if got := classes(); !slices.Equal(got, []disktime.Class{want}) {
				t.Errorf("%d copies: got the classes %v, want %d", copies, got, want)
			}
		})
	}
}

// joinBesideADeadNode leaves a new node with slots that have one copy left, and others that have two. Backfills are stopped.
func (s *teller) joinBesideADeadNode() *citizen {
	for _, key := range s.keys {
		s.put(key, "v"+key)
	}
	s.fill(false)
	joined := s.join()
	s.follows()
	s.down(s.nodes[1])
	s.sleep(townLife)
	return joined
}

func TestTheLeastRedundantSlotsAreCopiedFirst(t *testing.T) {
	tell(t, 3, 2, townKeys(40), func(s *teller) {
		joined := s.joinBesideADeadNode()
		classes := s.watchClasses(joined.id) // the other nodes rescue slots too, in their own time
		s.fill(true)
		s.sleep(townLife)
		if got := classes(); !slices.Equal(got, []disktime.Class{disktime.Rescue, disktime.Move}) {
			t.Errorf("got the classes %v, want Rescue and then Move", got)
		}
	})
}

func TestALongCopyYieldsToUrgentSlotsThatHaveFailed(t *testing.T) {
	tell(t, 3, 2, townKeys(40), func(s *teller) {
		s.joinBesideADeadNode()
		var moving, rescued atomic.Bool
		s.links.refuseCall.Store(new(func(ctx context.Context) bool { return disktime.Of(ctx) == disktime.Rescue && !moving.Load() }))
		s.links.editPage.Store(new(func(ctx context.Context, _ *precopy.Page) {
			if disktime.Of(ctx) == disktime.Rescue {
				rescued.Store(true)
			} else if !rescued.Load() {
				moving.Store(true)
				<-ctx.Done() // this copy never ends
			}
		}))
		s.fill(true)
		s.await("the urgent slots are tried again", 2*backfill.UrgentAgain, rescued.Load)
	})
}

func TestABackfillContinuesAfterARestart(t *testing.T) {
	tell(t, 1, 2, townKeys(40), func(s *teller) {
		for _, key := range s.keys {
			s.put(key, "v"+key)
		}
		var sent atomic.Int64
		s.links.editPage.Store(new(func(_ context.Context, p *precopy.Page) {
			if sent.Add(int64(len(p.Items))) == 10 && len(p.Items) > 0 {
				s.fill(false)
			}
		}))
		s.mu.Lock()
		s.bandwidth = 4 << 10 // one record in each page
		s.mu.Unlock()
		joined := s.join()
		s.await("the backfill is stopped", time.Minute, func() bool { return sent.Load() >= 10 })
		s.sleep(townLife)
		joined.crash(disk.LoseAll)
		s.back(joined)
		s.sleep(townLife)
		s.fill(true)
		s.settled()
		if got := sent.Load(); got != int64(len(s.keys)) {
			t.Errorf("the pages had %d records, want %d", got, len(s.keys))
		}
	})
}

// stopResilverAfterPrecopy begins to move the key's slot on node 1, and stops when the new disk has its record.
func (s *script) stopResilverAfterPrecopy() (to ais.MountpathID, resume func()) {
	var stopped atomic.Bool
	c := s.nodes[1]
	s.equip = func(_ *citizen, o *Options, _ *transport.Mux, _ *transport.Endpoint) {
		o.Resilvering = func() bool { return !stopped.Load() }
	}
	c.crash(disk.LoseAll)
	s.revive(1)
	s.settleMap()
	c.mem.SetHook(func(op disk.Op) error {
		if path.Base(op.Name) == "resilver.tmp" || path.Base(op.Name) == "resilver" {
			stopped.Store(true)
		}
		return nil
	})
	_, to = s.pinToSecondDisk(1)
	s.await("the pre-copy has ended", time.Minute, stopped.Load)
	s.step()
	c.mem.SetHook(nil)
	return to, func() { stopped.Store(false) }
}

func TestAResilverKeepsItsCopiesOverRestarts(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		to, resume := s.stopResilverAfterPrecopy()
		for range 2 {
			s.nodes[1].crash(disk.LoseAll)
			s.revive(1)
			s.settleMap()
		}
		resume()
		s.wantFirstOn(1, to)
		s.wantValue("old", 1)
		if got := s.nodes[1].target.Disks().Resilver(); got.Objects != 0 || got.SlotsDone == 0 {
			t.Errorf("got %+v, want a slot that has moved without another copy", got)
		}
	})
}

func TestADeleteReachesAPrecopiedSlot(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		to, resume := s.stopResilverAfterPrecopy()
		if kept := s.deleteAndVacuum(1); !kept {
			t.Error("vacuum has removed a tombstone that the new disk lacks")
		}
		resume()
		s.wantFirstOn(1, to)
		s.wantValue(absent, 1)
		if s.nodes[1].target.beingCopied() {
			t.Error("tombstones are still kept after the resilver")
		}
	})
}

// Node 4 is the new home, and node 3 a new replica.
func TestANewHomeDoesNotSendBackWhatItHasCopied(t *testing.T) {
	for _, single := range []bool{false, true} {
		runScript(t, 2, 3, func(s *script) {
			s.links.singleScans.Store(single)
			s.fill(false)
			s.addNode()
			s.addNode()
			s.sleep(townLife)
			writes := s.links.drop(writeMessages, 4, 2)
			s.awaitBackfill(4)
			if writes.latest() != nil {
				t.Error("the home has sent a committed record to its source")
			}
		})
	}
}
