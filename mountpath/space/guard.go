package space

import (
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/disk"
)

const (
	guardPause = 100 * time.Millisecond
	logEvery   = time.Minute
	// fullBelow is the free bytes above which a refusal has another cause: a quota, or the lack of inodes.
	fullBelow = 1 << 20
)

// Guard returns fsys for writes of the priority System, which must not fail for lack of space. When the filesystem is
// out of bytes, inodes or quota, they use the ballast. When that is gone they wait, listed as a Shortage of who, until stop is closed.
// A failed sync is never repeated.
func (a *Account) Guard(fsys disk.FS, who string, log *slog.Logger, stop <-chan struct{}) disk.FS {
	return disk.RetryFull(fsys, &guard{a: a, who: who, log: log, stop: stop})
}

// Cushion is Guard without the waiting. It may use the last bytes of the ballast.
func (a *Account) Cushion(fsys disk.FS) disk.FS { return disk.RetryFull(fsys, &guard{a: a}) }

type guard struct {
	a          *Account
	who        string // "" does not wait
	log        *slog.Logger
	stop       <-chan struct{}
	loggedUnix atomic.Int64
}

func (g *guard) Spare(bytes int64) bool { return g.a.Refresh() == nil && g.a.spare() >= bytes }

func (g *guard) MakeRoom(bytes int64) bool {
	if g.who == "" {
		g.a.refused()
		return g.a.relieve(bytes, 0)
	}
	if g.a.Yield(bytes) {
		return true
	}
	select {
	case <-g.stop:
		return false
	default:
	}
	_ = g.a.refuse(System, fullBelow, g.who)
	if last, now := g.loggedUnix.Load(), time.Now().Unix(); now-last >= int64(logEvery.Seconds()) && g.loggedUnix.CompareAndSwap(last, now) {
		g.log.Error("the disk is full and its ballast is used up: free a few MiB or inodes on it, or raise its quota", "dir", g.a.dir, "waiting", g.who)
	}
	<-time.After(guardPause)
	return true
}
