package volume

import (
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/storage/disktime"
	"github.com/ais/ais/internal/storage/space"
	"github.com/ais/ais/volume/format"
)

// largeAlign is the boundary on which extents start in large and cold volumes, so that they can be
// written past the page cache.
const largeAlign = disk.Alignment

// file is one volume. Lock order: largeLane.mu, then file.mu.
type file struct {
	id      ais.VolumeID
	placeID ais.VolumeID // what record checksums take for the volume: see format.VolumeHeader.PlaceID
	class   format.Class
	path    string
	handles *handleCache
	space   *space.Account // of a volume that is written

	pinnedIn *Store // of a data shard that Store.acquire has returned

	// readers are counted so that an unlink waits for them.
	refs atomic.Int64
	gone atomic.Bool
	// leaving: a notice that it is removed is being written; no list of volumes names it any more.
	leaving atomic.Bool
	// missing: the index knows the volume and the file is not there.
	missing atomic.Bool
	// mended: an inspection of this process has repaired what it could of the known damage.
	mended atomic.Bool
	idle   chan struct{} // closed when gone and the last reader has left

	late *lateCheck // nil unless Open took the volume from the index alone; placeID is then set by check

	reading atomic.Pointer[handle]
	table   atomic.Pointer[[]format.FooterEntry] // in order of offset, while a walk reads the volume
	// uncached: it has a bad sector. The page cache would retry that for each read nearby, which takes a disk seconds.
	uncached atomic.Bool
	// prealloc: space is reserved to here. Whoever may append changes it.
	prealloc atomic.Int64

	mu struct {
		sync.Mutex
		writing  disk.File // nil once nothing is appended any more
		written  int64     // end of the last append
		spare    bool      // it was one of space.Spares, and keeps its space while it is idle
		syncing  bool
		synced   *sync.Cond
		durable  int64 // all before it survives a power loss
		poisoned error // a write or sync failed: no byte is written or synced again
		// outstanding are the records appended and not yet indexed, or indexed behind one that is not,
		// in order of offset. indexedTo is where the first begins.
		outstanding []tracked
		indexedTo   int64
		footer      []format.FooterEntry
		retired     bool // full: to be sealed once all is indexed
	}
	// shown is the row as last written, with its dead bytes, for everybody but the committer. Its lock is never held
	// while the disk is waited for, as mu is: who only looks must not hang with a disk.
	shown struct {
		sync.Mutex
		row  volRow
		dead int64
	}

	bad    atomic.Pointer[[]span] // ranges in which damage is known, in order: hurt.go
	toldTo int64                  // up to here the index told of all that lay here when the store was opened, and nothing lay behind; else 0
	cut    atomic.Bool            // the file was shorter than that

	ending     atomic.Bool  // its lane is to close it
	shortTo    atomic.Int64 // if not 0, the file may be truncated here: vacuumtail.go
	retryAt    atomic.Int64 // Unix nanoseconds before which it is not vacuumed again, after a failure
	retained   retainedTombs
	tombsSince int64       // of a cold volume: counters.unshadowed when it was made, else -1
	grouped    bool        // records are appended under mu, and not past the page cache
	size       int64       // of the file when it was opened, for volumes of a past life
	unreadable atomic.Bool // its header is damaged: no record of it can be verified
	ahead      bool        // a past life was still appending to it, with space reserved ahead

	// row is changed by the committer alone; others read the copy that Store.Volumes gives.
	row volRow

	entry tableEntry
}

func newFile(handles *handleCache, path string, id, placeID ais.VolumeID, class format.Class) *file {
	f := &file{id: id, placeID: placeID, class: class, path: path, handles: handles, idle: make(chan struct{})}
	f.mu.synced = sync.NewCond(&f.mu)
	f.tombsSince = -1
	f.mu.indexedTo = format.HeaderSize
	f.mu.written = format.HeaderSize
	f.mu.durable = format.HeaderSize
	return f
}

// readFull reads exactly len(p) bytes; a file that ends before is damage, for the index says that
// there is more. So is a bad sector.
func (f *file) readFull(p []byte, off int64) error { return f.readFullAs(disktime.Client, p, off) }

func (f *file) readFullAs(class disktime.Class, p []byte, off int64) error {
	r, err := f.reader()
	if err != nil {
		return err
	}
	n, err := f.readAt(r.File, class, p, off)
	r.release()
	if n == len(p) {
		return nil
	}
	if err == io.EOF || err == nil {
		return ais.Errorf(ais.Corrupt, "volume %s ends at %d, before a record at %d", f.id, off+int64(n), off)
	}
	kind := ais.Unavailable
	if f.hasBadSector(err) {
		kind = ais.Corrupt
	}
	return f.orMoved(ais.Errorf(kind, "volume %s: read %d bytes at %d: %w", f.id, len(p), off, err))
}

// load brings ranges into the page cache in one pass of the disk. The reads that follow report any error.
func (f *file) load(class disktime.Class, ranges ...disk.Range) {
	r, err := f.reader()
	if err != nil {
		return
	}
	defer r.release()
	disk.Load(disk.As(r.File, class), ranges...)
}

// indexed notes that the index (in the batch being made) covers the record at s, alive or dead, and
// updates the row's account of it. Only the committer calls it.
func (f *file) indexed(s span) {
	if !f.indexedIfKnown(s) {
		panic(fmt.Sprintf("volume %s: record at %d indexed twice, or never appended", f.id, s.From))
	}
}

// rowNow gives the row with what is indexed at this moment, for the batch that is being made.
func (f *file) rowNow() *volRow {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.advance()
	f.row.IndexedTo = f.mu.indexedTo
	if f.mu.writing != nil {
		f.row.Untorn = f.row.IndexedTo
	}
	f.row.Above = f.row.Above[:0]
	for _, t := range f.mu.outstanding {
		if !t.done || t.To > f.mu.durable {
			continue
		}
		if n := len(f.row.Above); n > 0 && f.row.Above[n-1].To == t.From {
			f.row.Above[n-1].To = t.To
		} else {
			f.row.Above = append(f.row.Above, t.span)
		}
	}
	if f.row.Bad = nil; f.bad.Load() != nil {
		f.row.Bad = *f.bad.Load()
	}
	f.shown.Lock()
	defer f.shown.Unlock()
	f.shown.row = f.row
	f.shown.row.Above = nil
	f.shown.dead = f.row.Dead()
	return &f.row
}

// known gives the row as last written, with its dead bytes.
func (f *file) known() (row volRow, dead int64) {
	f.shown.Lock()
	defer f.shown.Unlock()
	return f.shown.row, f.shown.dead
}
