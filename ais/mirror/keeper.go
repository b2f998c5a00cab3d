package mirror

import (
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/space"
)

const (
	// hangMax is how long an update waits for a disk. The health checker gives up one that hangs alone much earlier.
	hangMax = 2 * time.Minute
	// retryAfter is the pause before a mountpath that has given up its spare gets a new one.
	retryAfter = 5 * time.Second
)

// Keeper keeps the mirrors of one process.
type Keeper struct {
	paths func() []*mountpath.Path
	log   *slog.Logger
	count atomic.Int32 // of the mirrors that have the last change

	mu     sync.Mutex // held during an update
	drives map[*mountpath.Path]*drive
}

// drive is what a Keeper knows of the mirror on a mountpath in service.
type drive struct {
	path    *mountpath.Path
	header  *Header // nil if this process has written none
	current bool    // the spare has the change serial, and ends at size
	serial  uint64
	size    int64
	retry   time.Time // zero unless the last update has failed
	removed bool      // the mountpath has no mirror
}

// NewKeeper returns the keeper for the mountpaths of a node.
func NewKeeper(paths func() []*mountpath.Path, log *slog.Logger) *Keeper {
	return &Keeper{paths: paths, log: log, drives: map[*mountpath.Path]*drive{}}
}

// Update returns when each mountpath has the header and the change, or has no spare, or is out of service.
func (k *Keeper) Update(h *Header, c raftlog.Change) {
	k.each(func(d *drive) {
		if time.Now().Before(d.retry) {
			return
		}
		d.removed = false
		// The header comes last, because its epoch speaks for the spare. It is written without one too, to show that
		// the mirrors of earlier starts are outdated.
		err := d.writeSpare(c)
		if err != nil {
			k.giveUpSpare(d, err)
		}
		if headerErr := d.writeHeader(h); headerErr != nil {
			k.giveUpSpare(d, headerErr)
		} else if err == nil {
			d.retry = time.Time{}
		}
	})
}

// Remove takes the mirrors off the mountpaths in service.
func (k *Keeper) Remove() {
	k.each(func(d *drive) {
		if d.removed {
			return
		}
		*d = drive{path: d.path, removed: true}
		if err := errors.Join(d.remove(SpareBase), d.remove(HeaderBase)); err != nil {
			k.log.Warn("cannot remove the mirror of the node's directory", "mountpath", d.path.Dir, "err", err)
		}
	})
}

// Behind reports whether some mountpath in service lacks its mirror.
func (k *Keeper) Behind() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.ContainsFunc(k.inService(), func(d *drive) bool { return !d.current && !time.Now().Before(d.retry) })
}

// Count returns the number of mirrors that had all changes after the last update. It waits for no disk.
func (k *Keeper) Count() int { return int(k.count.Load()) }

func (k *Keeper) inService() []*drive {
	for _, p := range k.paths() {
		if k.drives[p] == nil {
			k.drives[p] = &drive{path: p}
		}
	}
	maps.DeleteFunc(k.drives, func(p *mountpath.Path, _ *drive) bool { return p.Err() != nil })
	return slices.Collect(maps.Values(k.drives))
}

// each works on all mountpaths in service at once.
func (k *Keeper) each(work func(*drive)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	var all sync.WaitGroup
	var current atomic.Int32
	for _, d := range k.inService() {
		all.Go(func() {
			limit := time.AfterFunc(hangMax, func() {
				d.path.Disable(ais.Errorf(ais.Unavailable, "the disk hangs: it has not stored the control log within %v", hangMax))
				d.path.Abandon()
			})
			defer limit.Stop()
			work(d)
			if d.current {
				current.Add(1)
			}
		})
	}
	all.Wait()
	k.count.Store(current.Load())
}

// giveUpSpare keeps a spare that lacks a change from passing for a complete one.
func (k *Keeper) giveUpSpare(d *drive, cause error) {
	if d.retry.IsZero() && d.path.Err() == nil {
		k.log.Warn("a mountpath has no mirror of the control log for now", "mountpath", d.path.Dir, "err", cause)
	}
	d.current = false
	d.retry = time.Now().Add(retryAfter)
	err := d.remove(SpareBase)
	if err == nil {
		_, err = d.fs().Stat(d.path.IdentityFile()) // a disk that was unmounted still has its spare
	}
	if err != nil {
		d.path.Disable(ais.Errorf(ais.Unavailable, "store the control log: %w", err))
	}
}

func (d *drive) fs() disk.FS { return disk.RetryShortage(d.path.FS, nil, nil) }

func (d *drive) name(base string) string { return filepath.Join(d.path.Data(), base) }

func (d *drive) writeSpare(c raftlog.Change) error {
	if d.current && d.serial == c.Serial {
		return nil
	}
	if !d.current || d.serial+1 != c.Serial || c.Rows == nil || d.append(c.Rows) != nil {
		whole, err := c.Whole()
		if err != nil {
			return err
		}
		if err := d.withRoom(len(whole), func() error { return d.fs().WriteFileSync(d.name(SpareBase), whole) }); err != nil {
			return err
		}
		d.size = int64(len(whole))
	}
	d.current = true
	d.serial = c.Serial
	return nil
}

// append opens the file each time, so that a disk which has left service can be unmounted.
func (d *drive) append(rows []byte) error {
	return d.withRoom(len(rows), func() error {
		file, err := d.fs().OpenFile(d.name(SpareBase), disk.ReadWrite)
		if err != nil {
			return err
		}
		_, err = file.WriteAt(rows, d.size)
		d.size += int64(len(rows))
		return errors.Join(err, file.Sync(), file.Close())
	})
}

func (d *drive) writeHeader(h *Header) error {
	if h.equal(d.header) {
		return nil
	}
	err := d.withRoom(len(h.encode(0)), func() error { return disk.WriteWithBirth(d.fs(), d.name(HeaderBase), h.encode) })
	if err == nil {
		d.header = h
	}
	return err
}

func (d *drive) withRoom(bytes int, write func() error) error {
	room, err := d.path.Space.Reserve(space.Reclaim, int64(bytes), "the mirror of the control log")
	if err != nil {
		return err
	}
	defer room.Release()
	return write()
}

// remove durably removes a file of the mirror, and what a failed write of it has left.
func (d *drive) remove(base string) error {
	_ = d.fs().Remove(d.name(base) + ".tmp") // it is rarely there
	err := d.fs().Remove(d.name(base))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return d.fs().SyncDir(d.path.Data())
}
