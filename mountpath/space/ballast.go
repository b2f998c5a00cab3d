package space

import (
	"errors"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/ais/ais/internal/disk"
)

const (
	ballastDir  = "ballast"
	ballastBase = 8 << 20   // bytes for deletes and a restart
	ballastMax  = 64 << 20  // with what an index needs for a flush
	pieceMax    = 512 << 10 // bytes of one file
	// startBytes of the ballast are left to the small files that a start must replace.
	startBytes = 16 << 10
)

// ballast is space that other programs cannot take: files whose only purpose is their blocks. A write gets as much of
// it as it lacks, so a program that keeps filling the disk gains little. Nothing of it needs to survive a crash.
//
// An empty file has a whole piece preallocated. Any other file holds as many bytes as its size says.
type ballast struct {
	bytes  atomic.Int64
	extra  atomic.Int64 // bytes wanted beyond ballastBase
	tended atomic.Bool

	mu       sync.Mutex // held while the files change
	verified int64      // the piece size with which all files were preallocated by this process
	settled  survey     // as the last Tend found it; zero if that failed, or the files have changed since
}

// survey is what decides about the files that set space aside. While it stays the same nobody has used the disk, and
// listing them would only wake it.
type survey struct {
	total, free, wanted int64
	room                bool // for more files
}

// stillHolds reports whether no file of so many bytes can have gone since. Probes and logs keep changing the free bytes
// a little. Without room, where files are shrunk, every change counts.
func (s survey) stillHolds(now survey, fileBytes int64) bool {
	if s.room && max(now.free-s.free, s.free-now.free) < fileBytes/2 {
		now.free = s.free
	}
	return now == s
}

func (a *Account) surveyBallast() survey {
	wanted := a.ballastWanted()
	free := a.reported.Load()
	return survey{total: a.Total(), free: free, wanted: wanted, room: free-a.shared.held.Load() >= 2*wanted}
}

// ballastFile is one file of the ballast.
type ballastFile struct {
	path  string
	bytes int64
	whole bool
}

// piece is the bytes of a whole file. The ballast of a small disk has 16.
func (a *Account) piece() int64 {
	return min(a.Total()/1024, pieceMax) &^ (disk.Alignment - 1)
}

func (a *Account) ballastLimit() int64 { return min(a.Total()/64, ballastMax) }

// ballastWanted is the bytes of a complete ballast.
func (a *Account) ballastWanted() int64 {
	return min(a.ballastLimit(), ballastBase+a.ballast.extra.Load())
}

func (a *Account) ballastBytes() int64 { return a.ballast.bytes.Load() }

func (a *Account) ballastPath(name string) string { return path.Join(a.dir, ballastDir, name) }

// Tend refreshes the account and, if there is room, completes the ballast. indexBytes and the debt enlarge it, so that
// the index can be flushed. The owner of the directory calls Tend about once a second.
func (a *Account) Tend(indexBytes int64) error {
	b := &a.ballast
	b.extra.Store(indexBytes + a.debtBytes())
	b.tended.Store(true)
	b.mu.Lock()
	defer b.mu.Unlock()
	last := b.settled
	b.settled = survey{}
	if last != (survey{}) && a.unusable.Load() == 0 && a.Refresh() == nil && last.stillHolds(a.surveyBallast(), a.piece()) {
		b.settled = last
		return nil
	}
	files, err := a.listBallast()
	if err != nil {
		return err
	}
	found := a.surveyBallast()
	piece, wanted := a.piece(), a.ballastWanted()
	complete := b.verified == piece && a.ballastBytes()+piece > wanted && !slices.ContainsFunc(files, func(f ballastFile) bool { return !f.whole })
	if !complete && piece > 0 && found.room {
		if err = a.complete(files, piece, wanted); err == nil {
			b.verified = piece
		}
		if _, listErr := a.listBallast(); listErr != nil {
			return listErr
		}
	}
	if disk.IsFull(err) {
		a.refused()
		return nil
	}
	if a.unusable.Swap(0) > 0 {
		err = errors.Join(err, a.Refresh())
	}
	if err == nil && a.surveyBallast() == found { // else the next call looks at what has changed
		b.settled = found
	}
	return err
}

// listBallast returns the files, whole ones first, and refreshes the account. ballast.mu is held.
func (a *Account) listBallast() (files []ballastFile, err error) {
	names, err := a.fs.List(a.ballastPath(""))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if a.Total() == 0 {
		if err := a.Refresh(); err != nil {
			return nil, err
		}
	}
	var bytes int64
	for _, name := range names {
		size, err := a.fs.Stat(a.ballastPath(name))
		switch {
		case errors.Is(err, fs.ErrNotExist): // another account of the directory has used it
			continue
		case err != nil:
			return nil, err
		case size == 0:
			files = slices.Insert(files, 0, ballastFile{a.ballastPath(name), a.piece(), true})
			bytes += a.piece()
		default:
			files = append(files, ballastFile{a.ballastPath(name), blocks(size), false})
			bytes += blocks(size)
		}
	}
	a.ballast.bytes.Store(bytes)
	return files, a.Refresh()
}

// blocks rounds bytes up to what a filesystem allocates.
func blocks(bytes int64) int64 { return (bytes + disk.Alignment - 1) &^ (disk.Alignment - 1) }

// complete leaves the wanted bytes in whole files. It preallocates those that exist too, because files from a backup or
// a crash may have no blocks.
func (a *Account) complete(files []ballastFile, piece, wanted int64) error {
	var names []string
	for _, f := range files {
		if f.whole {
			names = append(names, f.path)
		} else if err := a.fs.Remove(f.path); err != nil {
			return err
		}
	}
	for i := 0; int64(len(names)) < wanted/piece; i++ {
		if name := a.ballastPath(strconv.Itoa(i)); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if err := a.fs.MkdirAll(a.ballastPath("")); err != nil {
		return err
	}
	for _, name := range names {
		if err := a.preallocate(name, piece, 0); err != nil {
			return err
		}
	}
	return nil
}

// preallocate gives a file its blocks and its size, or removes it.
func (a *Account) preallocate(name string, bytes, size int64) error {
	f, err := a.fs.OpenFile(name, disk.ReadWrite)
	if errors.Is(err, fs.ErrNotExist) {
		f, err = a.fs.OpenFile(name, disk.Create)
	}
	if err != nil {
		return err
	}
	if err = f.Preallocate(0, bytes); err == nil && size > 0 {
		err = f.Truncate(size)
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, a.fs.Remove(name))
	}
	return nil
}

// Relieve gives up one file of the ballast. It reports whether there was one.
func (a *Account) Relieve() bool { return a.relieve(0, 0) }

// Yield gives up so many bytes of the ballast, for a write above Restore that the filesystem has refused. It reports
// whether it gave any.
func (a *Account) Yield(bytes int64) bool {
	a.refused()
	return a.relieve(bytes, startBytes)
}

// Lend is Yield for new data that was admitted before another program filled the disk, and that replicas may have
// already. It leaves half of the ballast.
func (a *Account) Lend(bytes int64) bool {
	a.refused()
	return a.relieve(bytes, a.ballastWanted()/2)
}

// relieve frees up to so many bytes, and leaves keep. If they are 0, or the filesystem may lack inodes rather than
// bytes, it removes at least one file.
func (a *Account) relieve(bytes, keep int64) (freed bool) {
	a.ballast.mu.Lock()
	defer a.ballast.mu.Unlock()
	a.ballast.settled = survey{}
	files, err := a.listBallast()
	if err != nil || len(files) == 0 {
		return false
	}
	if bytes == 0 || a.reported.Load() >= fullBelow {
		bytes = max(bytes, files[len(files)-1].bytes)
	}
	bytes = min(blocks(bytes), (a.ballastBytes()-keep)&^(disk.Alignment-1))
	for _, f := range slices.Backward(files) {
		part := min(bytes, f.bytes)
		if part <= 0 || a.shrink(f, f.bytes-part) != nil {
			break
		}
		a.ballast.bytes.Add(-part)
		bytes, freed = bytes-part, true
	}
	_ = a.Refresh() // so that clients are refused from now on; the next Reserve meets an error again
	return freed
}

// shrink syncs, because a journaling filesystem reuses blocks only after a commit. The repeated write shows a failure of that.
func (a *Account) shrink(f ballastFile, to int64) error {
	if to == 0 {
		err := a.fs.Remove(f.path)
		_ = a.fs.SyncDir(path.Dir(f.path))
		return err
	}
	w, err := a.fs.OpenFile(f.path, disk.ReadWrite)
	if err != nil {
		return err
	}
	if err = w.Truncate(to); err == nil && f.whole {
		err = w.Truncate(to) // the first one made the file longer, which frees nothing
	}
	_ = w.Sync()
	return errors.Join(err, w.Close())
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
