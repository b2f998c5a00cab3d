package target

import (
	"maps"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport"
)

// These tests cover the rules of the change feed, in the order of docs/internals/feed.md.

// follow returns a reader that has read the feed to its end.
func (s *script) follow() *follower {
	s.t.Helper()
	f := s.newFollower(s.b)
	s.wantMirrored(f, "old")
	return f
}

// wantMirrored reads to the end of the feed, one change at a time, and checks what the reader then has of the key.
func (s *script) wantMirrored(f *follower, value string) {
	s.t.Helper()
	s.await("the reader catches up", time.Minute, func() bool {
		page, err := f.read(s.Newest(), 1)
		return err == nil && !page.More
	})
	got, exists := f.mirror[s.key]
	if exists != (value != absent) || exists && got != tagOf(content(value, 100)) {
		s.t.Fatalf("the mirror has %v (exists: %v), want the ETag of %q\n%s", got, exists, value, s.picture())
	}
}

func (s *script) wantPageRefused(f *follower) {
	s.t.Helper()
	if page, err := f.read(s.Newest(), 10); !ais.IsKind(err, ais.Unavailable) && !ais.IsKind(err, ais.StaleMap) {
		s.t.Fatalf("got page %+v, %v, want a retryable error\n%s", page, err, s.picture())
	}
}

// enableFeed tells a node that the reader's bucket has its feed on.
func (s *script) enableFeed(f *follower, id ais.NodeID) *atomic.Pointer[ais.Bucket] {
	known, b := &atomic.Pointer[ais.Bucket]{}, *f.b
	b.Revision++
	known.Store(&b)
	s.equip = func(_ *citizen, o *Options, _ *transport.Mux, _ *transport.Endpoint) {
		o.Bucket = func(ais.BucketID) (*ais.Bucket, bool) { return known.Load(), true }
	}
	s.nodes[id].crash(disk.LoseAll)
	s.revive(id)
	s.settleMap()
	return known
}

func TestFeedRaisesTheCounterOfASlowHome(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.nodes[1].target.clock.Raise(1000)
		f := s.follow()
		s.wantAcknowledged(s.startPut(2, "new"))
		s.wantMirrored(f, "new")
	})
}

func TestFeedSurvivesARestartThatResetsTheCounter(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		s.nodes[1].target.clock.Raise(1000)
		f := s.follow()
		s.nodes[1].crash(disk.LoseAll)
		s.revive(1)
		s.wantAcknowledged(s.startPut(1, absent))
		s.wantMirrored(f, absent)
	})
}

func TestFeedEndsBeforeAWriteInFlight(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		f := s.follow()
		s.advanceWatermark()
		lost := s.links.drop(writeMessages, 2, 1)
		put := s.startPut(2, "new")
		if page, err := f.read(s.Newest(), 10); err != nil || len(page.Changes) != 1 || page.Changes[0].Name != s.sibling || !page.More {
			t.Fatalf("got page %+v, %v, want the earlier write and more to come", page, err)
		}
		s.wantPageRefused(f)
		lost.lift()
		s.wantAcknowledged(put)
		s.wantMirrored(f, "new")
	})
}

// The first write has moved past the watermark by the time the home reads its rows.
func TestFeedReportsAKeyThatIsRewrittenDuringAPage(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		f := s.follow()
		s.wantAcknowledged(s.startPut(1, "first"))
		held := s.links.hold(partMessages, 0, 1)
		read := s.start(func() (string, error) {
			_, err := f.read(s.Newest(), 10)
			return "", err
		})
		s.wantAcknowledged(s.startPut(1, "second"))
		held.lift()
		if s.wantAcknowledged(read); f.mirror[s.key] != tagOf(content("second", 100)) {
			t.Fatal("the page lacks a key that was written before it began")
		}
	})
}

// strandOnThirdReplica leaves a write on node 1 alone, which is in sync. Node 2 cannot finish its takeover.
func (s *script) strandOnThirdReplica() *blockage {
	s.fill(false)
	s.links.drop(writeMessages, 3, 2)
	scans := s.links.drop(scanMessages, 2, 1)
	s.startPut(3, "new")
	s.kill(3)
	return scans
}

func TestFeedWaitsForATakeover(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		f := s.follow()
		scans := s.strandOnThirdReplica()
		s.wantPageRefused(f)
		scans.lift()
		s.wantMirrored(f, "new")
	})
}

func TestFeedNeedsALease(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		q := feed.Query{Map: s.Newest().Version(), Bucket: s.b.ID, Limit: 10}
		s.stall(1)
		s.addNode()
		s.sleep(2 * townLife)
		if part, err := (Feed{Target: s.nodes[1].target}).Part(s.ctx, s.b, q); err == nil {
			t.Fatalf("a former home without a lease returned %+v", part)
		}
	})
}

func TestFeedOfABackfillingHomeHasTheChangesOfItsNeighbors(t *testing.T) {
	for _, value := range []string{"new", absent} {
		runScript(t, 2, 2, func(s *script) {
			f := s.follow()
			s.fill(false)
			s.wantAcknowledged(s.startPut(2, value))
			s.addNode()
			s.wantMirrored(f, value)
			s.wantMirrored(s.newFollower(s.b), value)
			if _, err := feed.Tail(s.ctx, f, s.Newest(), f.b); err == nil {
				t.Error("the end of the feed was sampled during a backfill")
			}
		})
	}
}

func TestFeedNeedsAWitness(t *testing.T) {
	runScript(t, 2, 1, func(s *script) {
		f := s.follow()
		s.wantAcknowledged(s.startPut(2, "new"))
		s.kill(2)
		s.wantPageRefused(f)
		s.revive(2)
		s.wantMirrored(f, "new")
	})
}

// Node 4 trusts node 2 until its backfill ends, and then adopts the record of node 1 with its old position.
func TestFeedEndsBeforeARecordThatMayBeAdopted(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		f := s.follow()
		s.strandOnThirdReplica()
		s.addNode()
		s.wantValue("old", 4)
		silent := s.links.drop(rowsMessages, 4, 1)
		s.wantPageRefused(f)
		silent.lift()
		s.wantPageRefused(f)
		s.awaitBackfill(4)
		s.wantValue("new", 4)
		s.wantMirrored(f, "new")
	})
}

func TestFeedDoesNotReportARecordThatIsDropped(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		f := s.follow()
		s.abandonWrite()
		s.setState(cmap.Alive, 2)
		s.wantMirrored(f, "old")
		s.settleMap()
		s.wantValue("old", 2)
	})
}

// The reader has passed the record's first position while its only holder was away.
func TestFeedReportsARestampedRecord(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		f := s.follow()
		s.abandonWrite()
		s.wantMirrored(f, "old")
		s.setState(cmap.Maintenance, 1)
		s.setState(cmap.Alive, 2)
		s.wantValue("unacknowledged", 2)
		s.wantMirrored(f, "unacknowledged")
	})
}

// An inspection restores an object that the home had lost. A page is read while the new record is being synced.
func TestFeedReportsARepairOfTheHome(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		f := s.newFollower(s.b)
		s.enableFeed(f, 2)
		home := s.nodes[2]
		(&wrecker{teller: s.teller}).forget(home, s.key)
		s.wantMirrored(f, absent)
		clock, syncing, resume := home.target.clock, make(chan struct{}, 1), make(chan struct{})
		before := clock.Peek()
		home.mem.SetHook(func(op disk.Op) error {
			if op.Kind != disk.OpSync || !strings.HasSuffix(op.Name, ".vol") {
				return nil
			}
			if restamping := clock.Peek() != before; restamping {
				select {
				case syncing <- struct{}{}:
				default:
				}
				<-resume
			}
			return nil
		})
		repair := s.start(func() (string, error) {
			return "", home.target.compareCopies(s.ctx, home.target.disks.Disks(), func() {})
		})
		s.sleep(2 * compareAgain)
		_, err := f.read(s.Newest(), 10)
		close(resume)
		if len(syncing) == 0 || err == nil {
			t.Errorf("restamping: %v, page: %v; want a page that waits for the record", len(syncing) > 0, err)
		}
		s.wantAcknowledged(repair)
		s.wantMirrored(f, "old")
	})
}

func TestFeedKeepsTombstonesUntilItsCursorsExpire(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		f := s.follow()
		known := s.enableFeed(f, 1)
		if !s.deleteAndVacuum(1) {
			t.Fatal("a tombstone was purged that a cursor needs")
		}
		s.wantMirrored(f, absent)
		b := *known.Load()
		feed.State{Purged: feed.End()}.Store(&b)
		known.Store(&b)
		s.wantAcknowledged(s.startPut(1, "new"))
		if s.deleteAndVacuum(1) {
			t.Fatal("a tombstone stays that no cursor needs")
		}
	})
}

func TestFeedSurvivesAChangeOfTheCopyCount(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		f := s.follow()
		s.wantAcknowledged(s.startPut(3, "new"))
		if !s.convert(s.b, 3, 0, time.Minute) {
			t.Fatalf("the conversion does not end\n%s", s.picture())
		}
		s.kill(3, 2)
		s.wantMirrored(f, "new")
		fresh := s.newFollower(s.b)
		if s.wantMirrored(fresh, "new"); !maps.Equal(fresh.mirror, f.mirror) {
			t.Errorf("a new reader has %v, the old one %v", fresh.mirror, f.mirror)
		}
	})
}
