package files

import (
	"container/list"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// Handle is a volume opened for reading. It is closed when the volume and all readers have released it.
type Handle struct {
	disk.File
	refs  atomic.Int64  // readers, plus one while File.reading points here; never rises from 0
	used  atomic.Bool   // read since the cache last considered evicting it
	entry *list.Element // in Cache.open, guarded by its mu; nil if the cache does not manage it
}

func newHandle(f disk.File) *Handle {
	h := &Handle{File: f}
	h.refs.Store(1)
	return h
}

func (h *Handle) acquire() bool {
	for n := h.refs.Load(); n > 0; n = h.refs.Load() {
		if h.refs.CompareAndSwap(n, n+1) {
			if !h.used.Load() {
				h.used.Store(true)
			}
			return true
		}
	}
	return false
}

// Release ends the use of a handle that Open has returned.
func (h *Handle) Release() {
	if h.refs.Add(-1) == 0 {
		_ = h.Close() // it was only read
	}
}

// Cache bounds the volumes that a store keeps open for reading, with second-chance eviction. Reading a volume that
// is open takes no lock. Lock order: File.mu, then mu.
type Cache struct {
	fs      disk.FS
	witness string
	limit   func() int
	sending atomic.Int64 // sendfile calls: each holds a handle for as long as its client takes
	sendMax atomic.Int64

	mu   sync.Mutex
	open list.List // of *File, the next candidate for eviction first
}

// NewCache returns a cache of at most limit() handles. witness, unless it is empty, is another file on the disk: while that
// cannot be read either, an error is an outage and no damage.
func NewCache(fs disk.FS, witness string, limit func() int) *Cache {
	return &Cache{fs: fs, witness: witness, limit: limit}
}

// Open returns the volume's handle, which the caller releases.
func (f *File) Open() (*Handle, error) {
	if h := f.reading.Load(); h != nil && h.acquire() {
		return h, nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if h := f.reading.Load(); h != nil && h.acquire() {
		return h, nil
	}
	return f.handles.add(f)
}

// BeginSend reports whether a reader may keep its handle for as long as a client takes. EndSend follows in either case.
func (f *File) BeginSend() bool { return f.handles.sending.Add(1) <= f.handles.sendMax.Load() }

// EndSend ends BeginSend.
func (f *File) EndSend() { f.handles.sending.Add(-1) }

// add opens a volume that has no handle, and acquires the handle for the caller.
func (c *Cache) add(f *File) (*Handle, error) {
	r, err := c.fs.OpenFile(f.path, disk.ReadOnly)
	if err != nil {
		return nil, ais.Errorf(ais.Unavailable, "volume %s: open: %w", f.id, err) // another copy may be readable
	}
	h, limit := newHandle(r), c.limit()
	h.acquire()
	c.sendMax.Store(int64(limit / 2))
	c.mu.Lock()
	h.entry = c.open.PushBack(f)
	f.reading.Store(h)
	c.mu.Unlock()
	c.Shrink(limit)
	return h, nil
}

// Shrink evicts handles until at most keep are left.
func (c *Cache) Shrink(keep int) {
	var evicted []*Handle
	c.mu.Lock()
	for chances := c.open.Len(); c.open.Len() > keep; chances-- {
		f := c.open.Front().Value.(*File)
		h := f.reading.Load()
		if h.used.Swap(false) && chances > 0 {
			c.open.MoveToBack(h.entry)
			continue
		}
		c.unlist(h)
		f.reading.Store(nil)
		evicted = append(evicted, h)
	}
	c.mu.Unlock()
	for _, h := range evicted {
		h.Release()
	}
}

// KeepOpen exempts the file from eviction, and reports whether it is open.
func (f *File) KeepOpen() bool {
	c := f.handles
	c.mu.Lock()
	defer c.mu.Unlock()
	h := f.reading.Load()
	c.unlist(h)
	return h != nil
}

// remove takes a volume's handle away.
func (c *Cache) remove(f *File) {
	c.mu.Lock()
	h := f.reading.Swap(nil)
	c.unlist(h)
	c.mu.Unlock()
	if h != nil {
		h.Release()
	}
}

func (c *Cache) unlist(h *Handle) {
	if h != nil && h.entry != nil {
		c.open.Remove(h.entry)
		h.entry = nil
	}
}
