package shard

import (
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/storage/disktime"
	"github.com/ais/ais/internal/storage/space"
)

// Options opens a Folder.
type Options struct {
	FS      disk.FS
	Dir     string // <mountpath>/.ais; the shards lie in a directory there, made with the first
	Cluster ais.ClusterID
	// Space is the account of the mountpath. Nil makes one.
	Space *space.Account
	// Reserve is how many bytes Create leaves free of a filesystem of so many, if Space is nil.
	//
	// Deprecated: set Space.
	Reserve func(total int64) int64
	// OpenFiles returns how many files may stay open. If it is nil, or returns more, the limit is 256.
	OpenFiles func() int
}

// The names in Dir.
const (
	folderBase    = "shards"
	fileSuffix    = ".shard"
	writingSuffix = ".tmp"
)

// filesOpen is how many files stay open; of one more, the file that was not read for longest is closed.
const filesOpen = 256

// Folder is the shards of one mountpath. All methods may be used by many goroutines at once.
//
// Nothing waits for the disk with mu held, so that one that hangs holds up only who wants something of it. file.mu comes
// before mu.
type Folder struct {
	opt     Options
	dir     string
	scratch sync.Pool // *[]byte of BlockSize
	uses    atomic.Uint64

	inspected inspected
	catalog   catalog
	dirSynced atomic.Bool // the name of dir is durable

	// These are by class, so that no client waits for background work.
	committers [disktime.Upkeep + 1]*committer
	sweepers   [disktime.Upkeep + 1]*sweeper
	collected  [disktime.Upkeep + 1]atomic.Int64 // bytes that writers hold for their next runs

	mu     sync.Mutex // guards what follows
	closed bool
	bytes  int64 // the sum of file.size
	files  map[ais.VolumeID]*file
	busy   map[ais.VolumeID]struct{} // being written or removed: one at a time
	open   map[*file]struct{}        // those that have a handle; some were just removed from files
}

// file is one shard.
type file struct {
	used    atomic.Uint64
	readers atomic.Int32 // reads in progress: closing the file would make them start over
	damaged atomic.Bool
	size    atomic.Int64 // of the file; 0 until Size has asked. It is changed under Folder.mu
	body    atomic.Int64 // the size in its header; 0 until that was written or read
	written atomic.Int64 // see Written; 0 until it is known
	ahead   readAhead

	mu     sync.Mutex // guards what follows
	handle *handle    // nil: not open
}

// handle is an open shard.
type handle struct {
	disk.File
	checked atomic.Bool // its header was read, and is that of the shard
}

// Open finds the shards of a mountpath, and removes what a crash has left half written.
func Open(o Options) (*Folder, error) {
	o.FS = disk.RetryShortage(o.FS, nil, nil)
	if o.Space == nil {
		if o.Space = space.New(o.FS, o.Dir); o.Reserve != nil {
			o.Space.SetReserve(o.Reserve)
		}
	}
	f := &Folder{opt: o, dir: path.Join(o.Dir, folderBase), files: map[ais.VolumeID]*file{}, busy: map[ais.VolumeID]struct{}{}, open: map[*file]struct{}{}}
	f.scratch.New = func() any { b := make([]byte, BlockSize); return &b }
	for i := range f.committers {
		f.committers[i] = newCommitter()
		f.sweepers[i] = newSweeper()
	}
	names, err := o.FS.List(f.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err != nil {
		return nil, diskError(f.dir, err)
	}
	for _, name := range names {
		if strings.HasSuffix(name, writingSuffix) {
			if err := o.FS.Remove(path.Join(f.dir, name)); err != nil {
				return nil, diskError(f.dir, err)
			}
			continue
		}
		if v, ok := parseName(name); ok { // what else is there is not ours, and stays
			f.files[v] = &file{}
		}
	}
	_ = f.syncNames() // a process may have died between a rename and its sync; a disk that refuses this can still be read
	f.loadCatalog()
	f.loadInspected()
	return f, nil
}

func parseName(name string) (ais.VolumeID, bool) {
	digits, ok := strings.CutSuffix(name, fileSuffix)
	n, err := strconv.ParseUint(digits, 16, 64)
	v := ais.VolumeID(n)
	return v, ok && err == nil && v.Coded() && v.String() == digits
}

func (f *Folder) name(v ais.VolumeID) string { return path.Join(f.dir, v.String()+fileSuffix) }

// Close closes the files. Nothing can be read or written afterwards.
func (f *Folder) Close() {
	f.mu.Lock()
	f.closed = true
	clear(f.files)
	open := slices.Collect(maps.Keys(f.open))
	f.mu.Unlock()
	for _, one := range open {
		f.shut(one)
	}
}

// Has reports whether a shard is here.
func (f *Folder) Has(v ais.VolumeID) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.files[v] != nil
}

// Taken reports whether a shard is here, or is being written or removed.
func (f *Folder) Taken(v ais.VolumeID) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, busy := f.busy[v]
	return busy || f.files[v] != nil
}

// Idle reports whether nothing is being written or removed.
func (f *Folder) Idle() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.busy) == 0
}

// Damaged reports whether something of a shard was found not to be what was written.
func (f *Folder) Damaged(v ais.VolumeID) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	one := f.files[v]
	return one != nil && one.damaged.Load()
}

// Len is how many shards are here.
func (f *Folder) Len() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.files)
}

// List gives the shards that are here, by id: so those of a set are neighbours.
func (f *Folder) List() []ais.VolumeID {
	f.mu.Lock()
	defer f.mu.Unlock()
	all := make([]ais.VolumeID, 0, len(f.files))
	for v := range f.files {
		all = append(all, v)
	}
	slices.Sort(all)
	return all
}

// Header gives what a shard says of itself.
func (f *Folder) Header(v ais.VolumeID) (Header, error) {
	return f.HeaderAs(disktime.Client, v)
}

// HeaderAs is Header for a class of work. It asks the disk only if the catalog lacks the size of the body.
func (f *Folder) HeaderAs(class disktime.Class, v ais.VolumeID) (Header, error) {
	one, err := f.find(v)
	if err == nil && one.body.Load() == 0 {
		err = f.ReadAs(class, v, nil, HeaderSize, true)
	}
	if err == nil {
		one, err = f.find(v) // it may have been written again
	}
	if err != nil {
		return Header{}, err
	}
	return f.headerOf(v, one), nil
}

func (f *Folder) headerOf(v ais.VolumeID, one *file) Header {
	return Header{Cluster: f.opt.Cluster, Volume: v, Size: one.body.Load()}
}

// Remove removes a shard. Who reads it just now gets NotFound. A crash may bring it back.
func (f *Folder) Remove(v ais.VolumeID) error {
	f.mu.Lock()
	_, busy := f.busy[v]
	one := f.files[v]
	switch {
	case f.closed || busy:
		f.mu.Unlock()
		return ais.Errorf(ais.Unavailable, "shard %s in %s is being written or removed", v, f.dir)
	case one == nil:
		f.mu.Unlock()
		return nil
	}
	f.busy[v] = struct{}{}
	f.mu.Unlock()
	defer f.release(v)
	if err := f.opt.FS.Remove(f.name(v)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return diskError(f.name(v), err)
	}
	f.replace(v, nil)
	return nil
}

// release ends what release's caller did with a shard alone.
func (f *Folder) release(v ais.VolumeID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.busy, v)
}

// replace makes a file that of a shard; nil: there is none any more. It reports whether the folder is open still.
func (f *Folder) replace(v ais.VolumeID, by *file) bool {
	f.mu.Lock()
	old, open := f.files[v], !f.closed
	if old != nil {
		f.bytes -= old.size.Load()
	}
	if by == nil || f.closed {
		delete(f.files, v)
	} else {
		f.files[v] = by
		f.bytes += by.size.Load()
	}
	f.mu.Unlock()
	if old != nil {
		f.shut(old)
	}
	return open
}

// shut closes the handle of a file, if it has one.
func (f *Folder) shut(one *file) {
	one.mu.Lock()
	defer one.mu.Unlock()
	if one.handle != nil {
		_ = one.handle.Close() // it was only read
		one.handle = nil
		f.mu.Lock()
		delete(f.open, one)
		f.mu.Unlock()
	}
}

func (f *Folder) find(v ais.VolumeID) (*file, error) {
	f.mu.Lock()
	one, closed := f.files[v], f.closed
	f.mu.Unlock()
	switch {
	case closed:
		return nil, ais.Errorf(ais.Unavailable, "%s is closed", f.dir)
	case one == nil:
		return nil, ais.Errorf(ais.NotFound, "shard %s is not in %s", v, f.dir)
	}
	return one, nil
}

// look gives a shard with its open file.
func (f *Folder) look(v ais.VolumeID) (*file, *handle, error) {
	one, err := f.find(v)
	if err != nil {
		return nil, nil, err
	}
	one.used.Store(f.uses.Add(1))
	one.mu.Lock()
	fresh := one.handle == nil
	if fresh {
		err = f.openFile(v, one)
	}
	h := one.handle
	one.mu.Unlock()
	if err != nil {
		return nil, nil, err
	}
	if fresh {
		f.shutOldest(one)
	}
	return one, h, nil
}

// openFile opens a file. one.mu is held.
func (f *Folder) openFile(v ais.VolumeID, one *file) error {
	h, err := f.opt.FS.OpenFile(f.name(v), disk.ReadOnly)
	if errors.Is(err, fs.ErrNotExist) {
		one.damaged.Store(true)
		return ais.Errorf(ais.NotFound, "shard %s is missing from %s", v, f.dir)
	}
	if err != nil {
		return diskError(f.name(v), err)
	}
	one.handle = &handle{File: h}
	f.mu.Lock()
	f.open[one] = struct{}{}
	f.mu.Unlock()
	return nil
}

// ownHeader reads the header of a file, which has to be a certain shard of this cluster.
func (f *Folder) ownHeader(h disk.File, v ais.VolumeID) (Header, error) {
	header, err := readHeader(h)
	if err == nil && (header.Volume != v || header.Cluster != f.opt.Cluster) {
		err = ais.Errorf(ais.Corrupt, "its header identifies it as %s of cluster %s", header.Volume, header.Cluster)
	}
	return header, err
}

func readHeader(h disk.File) (Header, error) {
	b := make([]byte, HeaderSize)
	if _, err := h.ReadAt(b, 0); err != nil {
		return Header{}, ais.Errorf(ais.Corrupt, "header: %w", err)
	}
	header, err := DecodeHeader(b)
	if err != nil {
		return Header{}, err
	}
	size, err := h.Size()
	if err == nil && size != header.FileSize() {
		err = ais.Errorf(ais.Corrupt, "it has %d bytes, want %d", size, header.FileSize())
	}
	return header, err
}

// shutOldest closes those files that were not used for longest, but one, while too many are open.
func (f *Folder) shutOldest(but *file) {
	limit := filesOpen
	if f.opt.OpenFiles != nil {
		limit = min(limit, f.opt.OpenFiles())
	}
	for {
		f.mu.Lock()
		var oldest *file
		if len(f.open) > limit {
			for one := range f.open {
				if one != but && one.readers.Load() == 0 && (oldest == nil || one.used.Load() < oldest.used.Load()) {
					oldest = one
				}
			}
		}
		f.mu.Unlock()
		if oldest == nil {
			return
		}
		f.shut(oldest)
	}
}

// diskError gives an error of the disk a kind. Nil stays nil.
func diskError(name string, err error) error {
	if err == nil {
		return nil
	}
	kind := ais.Unavailable
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		kind = ais.Exhausted
	}
	return ais.Errorf(kind, "%s: %w", name, err)
}
