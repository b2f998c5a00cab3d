package diskservice

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
)

// startStuckAfter is how long one operation may take during a start. It outlasts an ordinary pause, because a disk that
// the start gives up is rebuilt.
const startStuckAfter = 2 * time.Minute

// WatchStart disables each disk that hangs while the stores open, so that the node starts without it. It stands in for
// CheckHealth, which needs the open target.
func (s *Service) WatchStart(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx)) // an interrupted start waits for the disks too
	var watchers sync.WaitGroup
	for _, p := range s.Disks.Paths() {
		watchers.Go(func() { s.disableIfStuck(ctx, p) })
	}
	return func() {
		cancel()
		watchers.Wait()
	}
}

func (s *Service) disableIfStuck(ctx context.Context, p *mountpath.Path) {
	var call int64
	var waited time.Duration // counted in checks, so that a paused process does not blame its disk
	for p.Err() == nil && flow.Sleep(ctx, hangCheckEvery) == nil {
		oldest := p.OldestCall()
		if oldest == 0 || oldest != call {
			call = oldest
			waited = 0
			continue
		}
		waited += hangCheckEvery
		if waited >= startStuckAfter {
			reason := ais.Errorf(ais.Unavailable, "the disk hangs: an operation of the start has not ended within %v", startStuckAfter)
			s.Log.Error("mountpath disabled", "mountpath", p.Dir, "id", p.ID, "err", reason)
			p.Disable(reason)
			p.Abandon()
		}
	}
}
