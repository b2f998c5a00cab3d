package target

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/target/internal/claims"
)

// strandOldCount restores node 2 to before conversions that end with two copies. It leaves the replica set for two
// copies before its backfill, and stays in that for three.
func (s *script) strandOldCount(conversions ...int) {
	node := s.nodes[2]
	if err := orderOf(node.target, s.slot(s.key))[0].Store().Flush(); err != nil { // a replay would count the records anew
		s.t.Fatal(err)
	}
	snapshot := node.mem.Clone()
	for _, copies := range conversions {
		s.convert(s.b, copies, 0, townLife)
		s.settleMap()
	}
	s.fill(false)
	node.crash(disk.LoseAll)
	node.mem, node.restored = snapshot.Crash(node.rng, disk.LoseAll), true
	s.revive(2)
	s.addNode()
}

func (s *script) wantNoLeftovers(id ais.NodeID) {
	s.t.Helper()
	if left := s.stored(id); len(left) > 0 {
		s.t.Errorf("node %d keeps records that no delete will reach: %+v", id, left)
	}
}

// A second conversion removes the first count from the bucket's history.
func TestRestoredNodeKeepsNoRecordOfAnEarlierCopyCount(t *testing.T) {
	for _, conversions := range [][]int{{2}, {1, 2}} {
		runScript(t, 3, 3, func(s *script) {
			s.strandOldCount(conversions...)
			s.settleMap()
			s.wantNoLeftovers(2)
			s.wantValue("old", 4, 3)
		}, 3)
	}
}

func TestRestoredNodeKeepsNoEmptyUploadOfAnEarlierCopyCount(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		s.wantAcknowledged(s.startPut(3, absent))
		if _, err := s.nodes[3].target.CreateUpload(s.ctx, s.b, s.key, ais.Attributes{}); err != nil {
			t.Fatal(err)
		}
		s.sleep(2 * stableEvery)
		s.strandOldCount(2)
		s.settleMap()
		s.wantNoLeftovers(2)
	}, 3)
}

func TestRecordsOfAnEarlierCopyCountGoAfterACrashBeforeTheirDrop(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		s.strandOldCount(2)
		s.awaitBackfill(2)
		s.sleep(townLife) // it reports that
		s.stall(2)
		s.settleMap()

		slot := s.slot(s.key)
		ledger := orderOf(s.nodes[2].target, slot)[0].Store().Ledger()
		withdrawn := claims.Decode(ledger.Entry(slot).Claim)
		withdrawn.Current = withdrawn.Current.Intersect(claims.AtLeast(3))
		var slots ais.SlotSet
		slots.Add(slot)
		if err := ledger.Write(s.ctx, withdrawn.Encode(), &slots); err != nil {
			t.Fatal(err)
		}
		s.nodes[2].crash(disk.LoseAll)
		s.locked(func() { s.nodes[2].at, s.nodes[2].stalled = len(s.states)-1, false })
		s.revive(2)
		s.wantNoLeftovers(2)
	}, 3)
}

// The index has no usage for a tombstone, so only the end of the conversion tells that it must go.
func TestSurplusReplicaDropsTheTombstonesOfAConvertedBucket(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		s.wantAcknowledged(s.startPut(3, absent))
		s.convert(s.b, 2, 0, townLife)
		s.settleMap()
		s.wantNoLeftovers(1)
	}, 3)
}

// dropCounter is a log handler that counts the drops of replicas.
type dropCounter struct{ drops atomic.Int32 }

func (c *dropCounter) Enabled(context.Context, slog.Level) bool { return true }
func (c *dropCounter) WithAttrs([]slog.Attr) slog.Handler       { return c }
func (c *dropCounter) WithGroup(string) slog.Handler            { return c }

func (c *dropCounter) Handle(_ context.Context, r slog.Record) error {
	if e, ok := invariant.EventOf(r); ok && e.Step == invariant.ReplicaDropped {
		c.drops.Add(1)
	}
	return nil
}

// A drop reads all rows of the slot, also those of the buckets that stay.
func TestSettledMapDropsNothingWithoutLeftovers(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		s.putBeside(s.bucket[1])
		s.convert(s.b, 2, 0, townLife)
		s.settleMap()
		s.kill(1)
		counter := &dropCounter{}
		s.logger = slog.New(counter)
		s.revive(1)
		s.settleMap()
		if drops := counter.drops.Load(); drops > 0 {
			t.Errorf("%d drops after a restart, want none", drops)
		}
	}, 3)
}
