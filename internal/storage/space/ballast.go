package space

import (
	"errors"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/ais/ais/disk"
)

const (
	ballastDir  = "ballast"
	ballastBase = 8 << 20   // bytes for deletes and a restart
	ballastMax  = 64 << 20  // with what an index needs for a flush
	pieceMax    = 512 << 10 // bytes of one file
)

// ballast is space that other programs cannot take: empty files with preallocated blocks. It is given up piece by piece,
// so a program that keeps filling the disk gains one piece at a time. Nothing of it needs to survive a crash.
type ballast struct {
	pieces atomic.Int64 // files
	extra  atomic.Int64 // bytes wanted beyond ballastBase

	mu       sync.Mutex // held while the files change
	verified int64      // the piece size with which all files were preallocated by this process
}

// piece is the bytes of one file. The ballast of a small disk has 16.
func (a *Account) piece() int64 {
	return min(a.Total()/1024, pieceMax) &^ (disk.Alignment - 1)
}

// ballastWanted is the bytes of a complete ballast.
func (a *Account) ballastWanted() int64 {
	return min(a.Total()/64, ballastBase+a.ballast.extra.Load(), ballastMax)
}

func (a *Account) ballastBytes() int64 { return a.ballast.pieces.Load() * a.piece() }

// Tend refreshes the account and, if there is room, completes the ballast. indexBytes enlarges it, so that an index of
// that size can be flushed. The owner of the directory calls Tend about once a second.
func (a *Account) Tend(indexBytes int64) error {
	b := &a.ballast
	b.extra.Store(indexBytes)
	b.mu.Lock()
	defer b.mu.Unlock()
	names, err := a.listBallast()
	if err = errors.Join(err, a.Refresh()); err != nil {
		return err
	}
	piece, wanted := a.piece(), a.ballastWanted()
	complete := b.verified == piece && a.ballastBytes()+piece > wanted
	if complete || piece == 0 || a.Room(System)-a.ballastBytes() < 2*wanted {
		return nil
	}
	for i := 0; int64(len(names)) < wanted/piece; i++ {
		if name := strconv.Itoa(i); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if err = a.preallocate(names, piece); err == nil {
		b.verified = piece
	} else if disk.IsFull(err) {
		err = nil // another writer was quicker
	}
	_, listErr := a.listBallast()
	return errors.Join(err, listErr, a.Refresh())
}

// listBallast returns and counts the files. ballast.mu is held.
func (a *Account) listBallast() ([]string, error) {
	names, err := a.fs.List(path.Join(a.dir, ballastDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	a.ballast.pieces.Store(int64(len(names)))
	return names, nil
}

// preallocate includes the files that exist, because those from a backup or a crash may have no blocks.
func (a *Account) preallocate(names []string, piece int64) error {
	dir := path.Join(a.dir, ballastDir)
	if err := a.fs.MkdirAll(dir); err != nil {
		return err
	}
	for _, name := range names {
		name = path.Join(dir, name)
		f, err := a.fs.OpenFile(name, disk.ReadWrite)
		if errors.Is(err, fs.ErrNotExist) {
			f, err = a.fs.OpenFile(name, disk.Create)
		}
		if err != nil {
			return err
		}
		if err := errors.Join(f.Preallocate(0, piece), f.Close()); err != nil {
			return errors.Join(err, a.fs.Remove(name))
		}
	}
	return nil
}

// Relieve gives up one piece of the ballast, for a write above Restore that the filesystem has refused. It reports
// whether there was one.
func (a *Account) Relieve() bool { return a.relieve(0) }

// Lend is Relieve for new data that was admitted before another program filled the disk, and that replicas may have
// already. It leaves half of the ballast.
func (a *Account) Lend() bool { return a.relieve(a.ballastWanted() / 2) }

func (a *Account) relieve(keep int64) bool {
	a.ballast.mu.Lock()
	defer a.ballast.mu.Unlock()
	defer func() { _ = a.Refresh() }() // so that clients are refused from now on; the next Reserve meets an error again
	names, err := a.listBallast()
	if err != nil || len(names) == 0 || a.ballastBytes()-a.piece() < keep {
		return false
	}
	dir := path.Join(a.dir, ballastDir)
	if a.fs.Remove(path.Join(dir, names[len(names)-1])) != nil {
		return false
	}
	a.ballast.pieces.Add(-1)
	_ = a.fs.SyncDir(dir) // a journaling filesystem reuses the blocks only after a commit; the retried write shows a failure
	return true
}

// Ahead returns how many of the wanted bytes a file may preallocate beyond what it is about to write. Near the reserve
// that is little, so that idle files do not hold the space that others need.
func (a *Account) Ahead(wanted int64) int64 {
	least := min(wanted, a.piece()/2)
	if a.spare() <= least || a.Refresh() != nil {
		return least
	}
	ahead := max(least, min(wanted, a.spare()))
	a.shared.spent.Add(ahead)
	return ahead
}

func (a *Account) spare() int64 { return (a.Room(Client) - a.ballastBytes()) / 16 }
