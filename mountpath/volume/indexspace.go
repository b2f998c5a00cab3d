package volume

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/space"
)

const (
	compactionCategory vfs.DiskWriteCategory = "pebble-compaction"

	compactionRetry = 10 * time.Second       // after one that did not fit
	compactionPause = 200 * time.Millisecond // Pebble repeats a cancelled compaction at once
)

// compactionFS makes the compactions of an index reserve their output. One that does not fit is cancelled, which frees
// what it has written. If it waited like a flush, it would keep the space that deletes need.
type compactionFS struct {
	vfs.FS
	account *space.Account
	*compactions
}

// compactions is what a store knows of the refused compactions of its index.
type compactions struct {
	rest   flow.Rest
	cancel atomic.Pointer[context.CancelCauseFunc]
}

// whileFitting returns a context that the next refusal ends, because Pebble repeats a requested compaction without end.
func (c *compactions) whileFitting(ctx context.Context) (context.Context, context.CancelCauseFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	c.cancel.Store(&cancel)
	return ctx, cancel
}

func (c compactionFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if category != compactionCategory {
		return c.FS.Create(name, category)
	}
	if c.rest.Lasts() {
		<-time.After(compactionPause)
		return nil, pebble.ErrCancelledCompaction
	}
	f, err := c.FS.Create(name, category)
	if err != nil {
		return nil, err
	}
	return &compactionFile{f, c}, nil
}

type compactionFile struct {
	vfs.File
	fs compactionFS
}

func (f *compactionFile) Write(p []byte) (int, error) {
	room, err := f.fs.account.Reserve(space.Reclaim, int64(len(p)), "compaction of the index")
	if err != nil {
		f.fs.rest.Begin(compactionRetry)
		if cancel := f.fs.cancel.Load(); cancel != nil {
			(*cancel)(err)
		}
		return 0, errors.Join(pebble.ErrCancelledCompaction, err)
	}
	defer room.Release()
	return f.File.Write(p)
}

// regain gives the ballast, if there is one, the first claim on bytes that the store has just freed on a full disk.
func (o *Options) regain(bytes int64) {
	if o.Space != nil {
		o.Space.Regain(bytes)
	}
}

// refugeSlack is the bytes that must be left where an index moves, beyond room for its rebuild.
const refugeSlack = 4 << 20

// needsRefuge reports whether the index belongs in IndexDevice.Refuge, and creates that. Moving it there is the last way
// to get space for deletes on a disk without ballast. It moves back when it fits.
func (o *Options) needsRefuge() bool {
	if o.Index.Dir != "" || o.Index.Refuge == "" || o.Space == nil {
		return false
	}
	own, starved := indexPlace{fs: o.FS, dir: o.Dir}, o.Space.Starved()
	if _, linked, _ := readLink(own); strings.HasPrefix(linked, o.Index.Refuge+"/") {
		return o.Space.Free() < indexPlace{fs: o.Index.FS, dir: linked}.roomNeeded()
	}
	if !starved {
		return false
	}
	there, err := o.Index.FS.Usage(path.Dir(o.Index.Refuge))
	return err == nil && there.Free >= own.roomNeeded() && makeDir(o.Index.FS, o.Index.Refuge) == nil
}

// refugeGain is the size of the smallest index for whose space a running store stops. With less, and without a
// spare, it might not open again.
const refugeGain = 128 << 10

// Vacuum, compaction and events stall before the ballast is used up. That is worth a stop only if it lasts, and if the
// index is soon moved: plain deletes still work.
const (
	stalledTicks    = 5
	stalledIndexMax = 64 << 20
)

// closingTicks bounds the wait for writes, which may be waiting for a replica that is about to reopen too.
const closingTicks = 5

// seekRefuge stops a store that has stalled or used up its ballast, if the next Open would move its index away. Nothing else could
// make room, because vacuum needs a flush of the index. The owner opens a store again that ran out of space.
// It waits for large downloads, during which the store could not close, and for writes, whose outcome would be unknown.
func (a *storeSpace) seekRefuge() {
	if a.stalled++; a.Room(space.Reclaim) >= refugeGain || a.indexBytes.Load() > stalledIndexMax {
		a.stalled = 0
	}
	s := a.s
	if due := (a.Drained() || a.stalled >= stalledTicks) && !s.place.separate && s.pins.empty() && a.canReopen() && s.opt.needsRefuge(); !due {
		a.closing.Store(0)
	} else if a.closing.Add(1) > closingTicks || s.slots.idle() {
		s.fail(s.diskError(fmt.Errorf("reopening it to move its index: %w", syscall.ENOSPC)))
	}
}

func (a *storeSpace) canReopen() bool {
	return a.Drained() && a.Spares().Left(space.Reclaim) || a.s.place.size() >= refugeGain
}

// roomNeeded is the free bytes that another place needs for the index.
func (p indexPlace) roomNeeded() int64 { return refugeSlack + 2*p.size() }

// size is the bytes of the index. Files that cannot be read do not count.
func (p indexPlace) size() (bytes int64) {
	names, _ := p.fs.List(p.index())
	for _, name := range names {
		size, _ := p.fs.Stat(path.Join(p.index(), name))
		bytes += size
	}
	return bytes
}

// discard durably takes files out of an index. If the account, which may be nil, is starved, they become its ballast.
func (p indexPlace) discard(account *space.Account, goes func(name string) bool) error {
	names, err := p.fs.List(p.index())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	remove := p.fs.Remove
	if account != nil && account.Starved() {
		remove = account.Absorb
	}
	for _, name := range names {
		if err == nil && goes(name) {
			err = remove(path.Join(p.index(), name))
		}
	}
	return errors.Join(err, p.fs.SyncDir(p.index()))
}
