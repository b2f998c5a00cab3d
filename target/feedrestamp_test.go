package target

import (
	"context"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/disk"
)

// These tests make a record visible whose position no home has served.

// onVolumeSync calls f before each sync of a volume of a node.
func onVolumeSync(c *citizen, f func() error) {
	c.mem.SetHook(func(op disk.Op) error {
		if op.Kind != disk.OpSync || !strings.HasSuffix(op.Name, ".vol") {
			return nil
		}
		return f()
	})
}

// Node 1 has lost nothing but is not in sync, as after the return of a disk, so node 2 takes over without its record.
func TestFeedReportsARecordThatOnlyAWitnessHad(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		f := s.follow()
		s.enableFeed(f, 1)
		s.fill(false)
		if err := s.nodes[1].target.Disks().Enable(s.ctx, s.loseFirstDisk(1), ""); err != nil {
			t.Fatal(err)
		}
		s.step()
		s.links.drop(writeMessages, 3, 2)
		s.startPut(3, "new")
		s.kill(3)
		s.wantMirrored(f, "old")
		s.kill(2)
		s.awaitBackfill(1)
		s.wantValue("new", 1)
		s.wantMirrored(f, "new")
	})
}

// Node 2 is the home again while it still tries to hand off a write. Its digests omit that record, and equal those of node 1.
func TestFeedMissesNoWriteThatOutlastsAnAbsenceOfItsHome(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		f := s.follow()
		s.fill(true)
		held := s.links.hold(writeMessages, 2, 1)
		put := s.startPut(2, "late")
		s.setState(cmap.Down, 2)
		s.wantMirrored(f, "old")
		s.setState(cmap.Alive, 2)
		s.step()
		select {
		case <-put.done:
			t.Fatal("the write has ended before the return of its home")
		default:
		}

		<-put.done
		held.lift()
		s.awaitBackfill(2)
		s.wantConverged("old", 2, 1)
		s.wantMirrored(f, "old")
	})
}

// Node 4 has taken over between the end of its backfill and its mark, and has yet to adopt the record of node 1.
func TestFeedWaitsForATakeoverAtTheEndOfABackfill(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		f := s.follow()
		s.strandOnThirdReplica()
		s.addNode()
		s.wantValue("old", 4)
		home, slot, slots := s.nodes[4].target, s.slot(s.key), &ais.SlotSet{}
		slots.Add(slot)
		pass := home.backfill.NewPass(s.ctx, home.Map(), slots, func() {})
		syncing := make(chan struct{})
		signal := sync.OnceFunc(func() {
			home.news.mu.Lock() // stops the flush when it announces the marks
			close(syncing)
		})
		onVolumeSync(s.nodes[4], func() error { signal(); return nil })

		s.all.Go(func() { pass.Claim(s.ctx, map[ais.Slot]int{slot: 0}, nil) })
		for <-syncing; !home.disks.View(slot, 3).InSync.Has(3); {
			runtime.Gosched()
		}
		part, err := Feed{Target: home}.Part(s.ctx, s.b, feed.Query{Map: home.Map().Version(), Bucket: s.b.ID, Limit: 10, Until: feed.Watermark(home.clock.Stamp())})
		home.news.mu.Unlock()
		if !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("got %+v, %v, want no part before the takeover", part, err)
		}
		s.step()
		s.wantValue("new", 4)
		s.wantMirrored(f, "new")
	})
}

// The repair has fetched the record and waits for the lock of its key when the home loses power.
func TestFeedReportsARepairThatACrashInterrupts(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		f := s.newFollower(s.b)
		s.enableFeed(f, 2)
		home := s.nodes[2]
		(&wrecker{teller: s.teller}).forget(home, s.key)
		s.wantMirrored(f, absent)
		tx, err := orderOf(home.target, s.slot(s.key))[0].Store().Begin(s.ctx, s.b.ID, s.key)
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(s.ctx)
		repair := s.start(func() (string, error) {
			return "", home.target.compareCopies(ctx, home.target.disks.Disks(), func() {})
		})
		s.sleep(2 * compareAgain)
		cancel()
		if <-repair.done; repair.err == nil {
			t.Fatal("the repair was not interrupted")
		}
		tx.End()
		home.crash(disk.LoseAll)
		s.revive(2)
		if err := home.target.compareCopies(s.ctx, home.target.disks.Disks(), func() {}); err != nil {
			t.Fatal(err)
		}
		s.wantValue("old", 2)
		s.wantMirrored(f, "old")
	})
}

// The replica that had lost the record was the home while the reader passed it.
func TestFeedReportsARepairOfAFormerHome(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		f := s.newFollower(s.b)
		s.enableFeed(f, 2)
		home, w := s.nodes[2].target, &wrecker{teller: s.teller}
		s.wantMirrored(f, "old")
		delete(f.mirror, s.key)
		w.forget(s.nodes[1], s.key)
		if err := home.compareCopies(s.ctx, home.disks.Disks(), func() {}); err != nil {
			t.Fatal(err)
		}
		s.wantMirrored(f, "old")
	})
}

func TestFeedRepairFetchesALargePayload(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		f := s.newFollower(s.b)
		s.enableFeed(f, 2)
		home, body := s.nodes[2], content("large", 3*ais.InlineMax)
		if _, err := home.target.Put(s.ctx, putRequest(s.b, s.key, body)); err != nil {
			t.Fatal(err)
		}
		s.sleep(2 * stableEvery)
		(&wrecker{teller: s.teller}).forget(home, s.key)
		s.wantMirrored(f, absent)
		if err := home.target.compareCopies(s.ctx, home.target.disks.Disks(), func() {}); err != nil {
			t.Fatal(err)
		}
		s.wantConverged("large", 2, 1)
		if _, err := f.read(s.Newest(), 10); err != nil || f.mirror[s.key] != tagOf(body) {
			t.Errorf("the mirror has %v, %v, want the repaired object", f.mirror[s.key], err)
		}
	})
}
