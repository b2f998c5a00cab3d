package files

import (
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
)

// Span is a range of a volume, from the start of a record to its end with padding.
type Span = struct{ From, To int64 }

// File is the file of one volume. It is safe for concurrent use, but only one goroutine at a time may append.
//
// Lock order: mu, then Cache.mu. damageMu is a leaf.
type File struct {
	id      ais.VolumeID
	path    string
	handles *Cache
	shard   bool

	// Begin sets these.
	placeID ais.VolumeID
	class   format.Class
	space   *space.Account

	// readers are counted so that an unlink waits for them.
	refs    atomic.Int64
	gone    atomic.Bool
	idle    chan struct{} // closed when gone and the last reader has left
	shortTo atomic.Int64  // if not 0, the file may be truncated here

	reading atomic.Pointer[Handle]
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
		synced   sync.Cond
		durable  int64 // all before it survives a power loss
		poisoned error // a write or sync failed: no byte is written or synced again
		// outstanding are the records appended and not yet indexed, or indexed behind one that is not,
		// in order of offset. indexedTo is where the first begins.
		outstanding []tracked
		indexedTo   int64
		footer      []format.FooterEntry
		retired     bool // full: to be sealed once all is indexed
	}

	damageMu sync.Mutex             // serializes AddDamage; unlike mu, it is not held during I/O
	bad      atomic.Pointer[[]Span] // ranges in which damage is known, in order
}

// New returns a volume's file, as if it had only a header. It does no I/O. Begin or Recovered follows.
func New(handles *Cache, id ais.VolumeID, path string) *File {
	f := &File{id: id, path: path, handles: handles, idle: make(chan struct{})}
	f.mu.synced.L = &f.mu
	f.mu.indexedTo = format.HeaderSize
	f.mu.written = format.HeaderSize
	f.mu.durable = format.HeaderSize
	return f
}

// Shard returns a file that reads a data shard through r.
func Shard(handles *Cache, id ais.VolumeID, r disk.File) *File {
	f := New(handles, id, "")
	f.shard = true
	f.reading.Store(newHandle(r))
	return f
}

// Recovered takes over a volume of an earlier process, to which nothing is appended any more. Recovery syncs it.
func (f *File) Recovered(size int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.mu.durable = size
	f.mu.written = size
}

// Acquire pins the file for a reader of the record at an offset. It fails if that part of the file is going or gone.
func (f *File) Acquire(off int64) bool {
	f.refs.Add(1)
	end := f.shortTo.Load()
	if f.gone.Load() || end > 0 && off >= end {
		f.Release()
		return false
	}
	return true
}

// Release ends a successful Acquire.
func (f *File) Release() {
	if f.refs.Add(-1) == 0 && f.gone.Load() {
		f.mu.Lock()
		select {
		case <-f.idle:
		default:
			close(f.idle)
		}
		f.mu.Unlock()
	}
}

// WithdrawFrom makes Acquire fail from an offset on. The file may be truncated there once HasReaders is false.
func (f *File) WithdrawFrom(off int64) { f.shortTo.Store(off) }

// HasReaders reports whether the file is pinned.
func (f *File) HasReaders() bool { return f.refs.Load() > 0 }

// Withdraw makes Acquire fail. The file may be removed once Idle is true.
func (f *File) Withdraw() {
	f.refs.Add(1)
	f.gone.Store(true)
	f.Release()
}

// Withdrawn reports whether Withdraw was called.
func (f *File) Withdrawn() bool { return f.gone.Load() }

// Idle reports whether the file is withdrawn, and its last reader has left.
func (f *File) Idle() bool {
	select {
	case <-f.idle:
		return true
	default:
		return false
	}
}

// Close gives both descriptors back. A reader that has a handle keeps it.
func (f *File) Close() error {
	err := f.CloseWriting()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.handles.remove(f)
	return err
}
