package target

import (
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/target/pacing"
	"github.com/ais/ais/target/replica"
)

func TestAResilverWaitsForTheBandwidthOfItsNode(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		var bandwidth atomic.Int64
		var stopped atomic.Bool
		budget := pacing.New(func() pacing.Limits { return pacing.Limits{Bandwidth: bandwidth.Load()} })
		s.equip = func(_ *citizen, o *Options, _ *transport.Mux, _ *transport.Endpoint) {
			o.Budget = budget
			o.Resilvering = func() bool { return !stopped.Load() }
		}
		s.nodes[1].crash(disk.LoseAll)
		s.revive(1)
		s.settleMap()
		node := s.nodes[1].target

		bandwidth.Store(1)
		budget.Spend(1 << 30) // as a move of shards does
		_, to := s.pinToSecondDisk(1)
		s.sleep(townLife)
		if got := node.Disks().Resilver(); got.Objects != 0 || got.Start.IsZero() || !got.End.IsZero() {
			t.Fatalf("got %+v, want a run that waits", got)
		}
		leaving := func(m MountStatus) bool { return m.Leaving > 0 }
		if full, brief := node.Disks().Status(), node.Disks().BriefStatus(); !slices.ContainsFunc(full, leaving) || slices.ContainsFunc(brief, leaving) || len(brief) != len(full) {
			t.Errorf("got the status %+v and the brief one %+v, want leaving slots counted only in the first", full, brief)
		}
		stopped.Store(true)
		s.await("the waiting resilver has stopped", time.Minute, func() bool { return !node.Disks().Resilver().End.IsZero() })

		stopped.Store(false)
		bandwidth.Store(0)
		s.wantFirstOn(1, to)
		s.wantValue("old", 1)
	})
}

// countingWatermarks counts the messages with commit watermarks.
type countingWatermarks struct {
	Peers
	sent *atomic.Int64
}

func (p countingWatermarks) Stable(to ais.NodeID, q *replica.Stable) {
	p.sent.Add(1)
	p.Peers.Stable(to, q)
}

func TestWatermarksAreRepeatedOnceAfterARunOfMaps(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		var sent atomic.Int64
		s.equip = func(_ *citizen, o *Options, _ *transport.Mux, _ *transport.Endpoint) {
			o.Peers = countingWatermarks{o.Peers, &sent}
		}
		for id := ais.NodeID(1); id <= 2; id++ {
			s.nodes[id].crash(disk.KeepAll)
			s.revive(id)
			s.settleMap()
		}
		s.sleep(4 * stableEvery)
		sent.Store(0)
		for range 12 {
			s.change((*cmap.Map).Touch)
			s.sleep(stableEvery / 3)
		}
		s.sleep(4 * stableEvery)
		if got := sent.Load(); got != 1 {
			t.Errorf("got %d messages, want 1", got)
		}
	})
}
