package diskservice

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/health"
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
	if awaitStuck(ctx, p.OldestCall, startStuckAfter) && p.Err() == nil {
		reason := ais.Errorf(ais.Unavailable, "the disk hangs: an operation of the start has not ended within %v", startStuckAfter)
		s.Log.Error("mountpath disabled", "mountpath", p.Dir, "id", p.ID, "err", reason)
		p.Disable(reason)
		p.Abandon()
	}
}

// WatchIndexAtStart logs an index device that hangs during the start, and stops waiting for it once ctx has ended.
// Otherwise the start waits, because without that device it would have to rebuild all indexes.
func WatchIndexAtStart(ctx context.Context, indexFS *disk.Abandonable, log *slog.Logger) (stop func()) {
	watching, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for awaitStuck(watching, indexFS.Oldest, health.IndexHungAfter) {
			if ctx.Err() != nil {
				indexFS.Abandon()
				return
			}
			log.Error("the index device hangs, and the start waits for it: repair it, or unmount it and restart the node without index-dir")
		}
	})
	return func() {
		cancel()
		watcher.Wait()
	}
}

// awaitStuck returns true when one call has been the oldest for a time, and false when ctx ends.
func awaitStuck(ctx context.Context, oldestCall func() int64, limit time.Duration) bool {
	var call int64
	var waited time.Duration // counted in checks, so that a paused process does not blame its disk
	for flow.Sleep(ctx, hangCheckEvery) == nil {
		oldest := oldestCall()
		if oldest == 0 || oldest != call {
			call = oldest
			waited = 0
			continue
		}
		waited += hangCheckEvery
		if waited >= limit {
			return true
		}
	}
	return false
}
