package space

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"path"
	"sync/atomic"
	"time"

	"github.com/ais/ais/disk"
)

const (
	guardPause = 100 * time.Millisecond
	logEvery   = time.Minute
	// fullBelow is the free bytes above which ENOSPC has another cause, such as a quota, which no waiting here would see end.
	fullBelow = 1 << 20
)

// Guard returns fsys for writes of the priority System, which must not fail for lack of space. When the filesystem is
// full they use the ballast. When that is gone they wait, listed as a Shortage of who, until stop is closed.
// A failed sync is never repeated.
func (a *Account) Guard(fsys disk.FS, who string, log *slog.Logger, stop <-chan struct{}) disk.FS {
	return disk.RetryFull(fsys, &guard{a: a, who: who, log: log, stop: stop})
}

// Cushion is Guard without the waiting.
func (a *Account) Cushion(fsys disk.FS) disk.FS { return disk.RetryFull(fsys, &guard{a: a}) }

type guard struct {
	a          *Account
	who        string // "" does not wait
	log        *slog.Logger
	stop       <-chan struct{}
	loggedUnix atomic.Int64
}

func (g *guard) Spare(bytes int64) bool { return g.a.Refresh() == nil && g.a.spare() >= bytes }

func (g *guard) MakeRoom() bool {
	if g.a.Relieve() {
		return true
	}
	if g.who == "" || g.a.Refresh() != nil || g.a.Free() >= fullBelow {
		return false
	}
	select {
	case <-g.stop:
		return false
	default:
	}
	_ = g.a.refuse(System, fullBelow, g.who)
	if last, now := g.loggedUnix.Load(), time.Now().Unix(); now-last >= int64(logEvery.Seconds()) && g.loggedUnix.CompareAndSwap(last, now) {
		g.log.Error("the disk is full and its ballast is used up: free a few MiB on it", "dir", g.a.dir, "waiting", g.who)
	}
	<-time.After(guardPause)
	return true
}

// Salvage frees the blocks that an earlier process preallocated behind the files in dir, if the filesystem is full.
// On a disk without ballast that is the only space there is. No process may be writing those files, nor create any
// there before ctx has ended.
func (a *Account) Salvage(ctx context.Context, dir string) error {
	if u, err := a.fs.Usage(a.dir); err != nil || u.Free >= fullBelow {
		return err
	}
	names, err := a.fs.List(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, name := range names {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		err = errors.Join(err, trim(a.fs, path.Join(dir, name)))
	}
	return err
}

// Starved reports whether the filesystem has too little space for a start, even with the ballast.
func (a *Account) Starved() bool {
	a.ballast.mu.Lock()
	defer a.ballast.mu.Unlock()
	_, err := a.listBallast()
	return errors.Join(err, a.Refresh()) == nil && a.Free() < min(fullBelow, a.Total()/256)
}

func trim(fsys disk.FS, name string) error {
	f, err := fsys.OpenFile(name, disk.ReadWrite)
	if err != nil {
		return err
	}
	size, err := f.Size()
	if err == nil {
		err = f.Truncate(size)
	}
	return errors.Join(err, f.Close())
}
