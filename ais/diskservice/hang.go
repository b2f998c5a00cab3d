package diskservice

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target"
)

// runningCall fails with kind Precondition while Service.Stopped.
var runningCall = rpc.Method[rpc.None, rpc.None]{Path: "/node/disks-running"}

const (
	hangCheckEvery  = 500 * time.Millisecond
	runningPatience = 2 * time.Second
)

// heldUpMax is how long a target may be held up beside a hung disk. It is far longer than a takeover.
const heldUpMax = 15 * time.Second

// findingLife is how long a target stays away before it tries again. A slow peer may have been the cause.
const findingLife = 5 * time.Minute

// holdUp finds out whether a hung disk holds up its target although it is out of service. That takes a system call
// which disk.Abandonable does not expect to wait: a read from the page cache can, for the filesystem's journal.
type holdUp struct {
	since time.Time // zero while the target is not held up
	until time.Time // the end of the finding
}

// step keeps a finding while the disk hangs, because a node that is down has nothing left to be held up in.
func (h *holdUp) step(now time.Time, diskHangs, heldUp bool) bool {
	switch {
	case !diskHangs:
		*h = holdUp{}
	case !heldUp:
		h.since = time.Time{}
	case h.since.IsZero():
		h.since = now
	case now.Sub(h.since) >= heldUpMax:
		h.until = now.Add(findingLife)
	}
	return now.Before(h.until)
}

// WatchHangs withdraws the node while hung disks or the lack of any store keep it from serving, and other nodes can serve
// instead. It calls changed after each change of Withdrawn.
func (s *Service) WatchHangs(ctx context.Context, t *target.Target, changed func()) error {
	var h holdUp
	for flow.Poll(ctx, hangCheckEvery) {
		inUse, heldUp := t.Hanging()
		allHang := s.allHang.Load()
		lacksStores := s.lacksStores()
		unable := h.step(time.Now(), inUse, heldUp) || allHang || lacksStores
		before := s.frozen.Load()
		frozen := unable && s.otherIsAlive(s.State.Map()) && (before || s.otherDisksRun(ctx))
		if frozen == before {
			continue
		}
		s.frozen.Store(frozen)
		changed()
		switch {
		case frozen && lacksStores:
			s.Log.Error("this node has no open store, so it goes down and others stand in")
		case frozen:
			s.Log.Error("a hung disk keeps this node from serving, so it goes down and others stand in", "all_disks", allHang)
		default:
			s.Log.Info("this node returns to service")
		}
	}
	return nil
}

// Stopped reports whether all disks of this node have stopped, or have only just resumed. It should then report no other
// node, whose disks may have stopped for the same reason.
func (s *Service) Stopped() bool { return s.stopped.Load() }

func (s *Service) serveRunning(context.Context, ais.NodeID, rpc.None) (rpc.None, error) {
	if s.Stopped() {
		return rpc.None{}, ais.Errorf(ais.Precondition, "all disks of node %s have stopped", s.State.Self())
	}
	return rpc.None{}, nil
}

// otherDisksRun reports false if all other alive targets say that their disks have stopped too, as on shared storage.
func (s *Service) otherDisksRun(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, runningPatience)
	defer cancel()
	members := s.State.Map().Members()
	runs := flow.Map(len(members), flow.Unlimited, func(i int) bool {
		if members[i].State != cmap.Alive || members[i].ID == s.State.Self() {
			return false
		}
		_, err := runningCall.Call(ctx, s.Network, members[i].ID, rpc.None{})
		return !ais.IsKind(err, ais.Precondition)
	})
	return slices.Contains(runs, true)
}
