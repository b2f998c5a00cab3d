package shard

import (
	"encoding/binary"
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
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/space"
)

// Options opens a Folder.
type Options struct {
	FS      disk.FS
	Dir     string // <mountpath>/.ais; the shards lie in a directory there, made with the first
	Cluster ais.ClusterID
	// Space is the account of the mountpath. Nil makes one.
	Space *space.Account
	// OpenFiles returns how many files may stay open. If it is nil, or returns more, the limit is 256.
	OpenFiles func() int
	// SlotsInPlace reports whether no slot is on its way to the disk. It must not block. Nil is never.
	SlotsInPlace func() bool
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
// Nothing waits for the disk with mu held, so that one that hangs holds up only who wants something of it. The order of
// the locks is file.mu, suspects.mu or changing, those of the observer, mu.
type Folder struct {
	opt     Options
	dir     string
	scratch sync.Pool // *[]byte of BlockSize

	inspected inspected
	catalog   catalog
	suspects  suspects
	dirSynced atomic.Bool // the name of dir is durable

	// These are by class, so that no client waits for background work.
	committers [disktime.Upkeep + 1]*committer
	sweepers   [disktime.Upkeep + 1]*sweeper
	collected  [disktime.Upkeep + 1]atomic.Int64 // bytes that writers hold for their next runs

	changing sync.Mutex // one change at a time; guards observer
	observer Observer

	mu     sync.Mutex // guards what follows
	closed bool
	index  index
	uses   uint64                    // counts the calls of use
	files  map[ais.VolumeID]*file    // of the shards that have users or a handle
	busy   map[ais.VolumeID]struct{} // being written or removed: one at a time
	open   map[*file]struct{}        // those that have a handle; some were just removed from files
}

// Open finds the shards of a mountpath, and removes what a crash has left half written.
func Open(o Options) (*Folder, error) {
	f := newFolder(o)
	names, err := f.opt.FS.List(f.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err != nil {
		return nil, diskError(f.dir, err)
	}
	for some := range slices.Chunk(names, chunkMax) { // sorted names have sorted ids
		if err := f.enter(some); err != nil {
			return nil, diskError(f.dir, err)
		}
	}
	_ = f.syncNames() // a process may have died between a rename and its sync; a disk that refuses this can still be read
	f.loadCatalog()
	f.loadInspected()
	f.verifySuspects()
	return f, nil
}

// enter adds the next names of the directory to the index.
func (f *Folder) enter(names []string) error {
	rows := make([]row, 0, len(names))
	for _, name := range names {
		if strings.HasSuffix(name, writingSuffix) {
			if err := f.opt.FS.Remove(path.Join(f.dir, name)); err != nil {
				return err
			}
			continue
		}
		if v, ok := parseName(name); ok { // what else is there is not ours, and stays
			rows = append(rows, row{id: v})
		}
	}
	f.index.extend(rows)
	return nil
}

func newFolder(o Options) *Folder {
	o.FS = disk.RetryShortage(o.FS, nil, nil)
	if o.Space == nil {
		o.Space = space.New(o.FS, o.Dir)
	}
	f := &Folder{opt: o, dir: path.Join(o.Dir, folderBase), files: map[ais.VolumeID]*file{}, busy: map[ais.VolumeID]struct{}{}, open: map[*file]struct{}{}}
	f.scratch.New = func() any { b := make([]byte, BlockSize); return &b }
	for i := range f.committers {
		f.committers[i] = newCommitter()
		f.sweepers[i] = newSweeper()
	}
	return f
}

func parseName(name string) (ais.VolumeID, bool) {
	digits, ok := strings.CutSuffix(name, fileSuffix)
	n, err := strconv.ParseUint(digits, 16, 64)
	v := ais.VolumeID(n)
	return v, ok && err == nil && v.Coded() && len(digits) == 16 && digits == strings.ToLower(digits)
}

func (f *Folder) name(v ais.VolumeID) string { return path.Join(f.dir, v.String()+fileSuffix) }

// Close closes the files. Nothing can be read or written afterwards.
func (f *Folder) Close() {
	f.mu.Lock()
	f.closed = true
	f.index = index{}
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
	_, here := f.index.get(v)
	return here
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
	r, _ := f.index.get(v)
	return r.damaged
}

// Len is how many shards are here.
func (f *Folder) Len() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.index.count
}

// HeaderAs returns the header of a shard, for a class of work. It asks the disk only if the catalog lacks the size of the body.
func (f *Folder) HeaderAs(class disktime.Class, v ais.VolumeID) (Header, error) {
	r, err := f.find(v)
	if err == nil && !r.exact {
		err = f.ReadAs(class, v, nil, HeaderSize, true)
	}
	if err == nil {
		r, err = f.find(v) // it may have been written again
	}
	if err != nil {
		return Header{}, err
	}
	return f.headerOf(v, r.body()), nil
}

func (f *Folder) headerOf(v ais.VolumeID, body int64) Header {
	return Header{Cluster: f.opt.Cluster, Volume: v, Size: body}
}

// Remove removes a shard. Who reads it just now gets NotFound. A crash may bring it back, unless it is
// damaged: it would return as intact, and could be kept in place of the copy that has replaced it.
func (f *Folder) Remove(v ais.VolumeID) error { return f.remove(v, false) }

// Retire is Remove, but an intact file may stay for a while, for a copy of the mountpath: see space.Account.Leave.
func (f *Folder) Retire(v ais.VolumeID) error { return f.remove(v, true) }

func (f *Folder) remove(v ais.VolumeID, mayStay bool) error {
	f.mu.Lock()
	_, busy := f.busy[v]
	known, here := f.index.get(v)
	switch {
	case f.closed || busy:
		f.mu.Unlock()
		return ais.Errorf(ais.Unavailable, "shard %s in %s is being written or removed", v, f.dir)
	case !here:
		f.mu.Unlock()
		return nil
	}
	f.busy[v] = struct{}{}
	f.mu.Unlock()
	defer f.release(v)
	if mayStay && !known.damaged && f.opt.Space.Leave(f.name(v), func() int64 { return f.Size(v) }) {
		f.replace(v, nil)
		return nil
	}
	if !known.damaged { // or the file may have been cut
		f.opt.Space.Expect(f.Size(v))
	}
	if err := f.opt.FS.Remove(f.name(v)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return diskError(f.name(v), err)
	}
	damaged := f.Damaged(v)
	f.replace(v, nil)
	_ = f.opt.Space.Refresh() // before writes hide the rise; the next Reserve meets an error again
	if damaged {
		return f.syncNames()
	}
	return nil
}

// release ends what release's caller did with a shard alone.
func (f *Folder) release(v ais.VolumeID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.busy, v)
}

// replace gives a shard a new row; nil: there is none any more. It reports whether the folder is open still.
func (f *Folder) replace(v ais.VolumeID, by *row) (open bool) {
	var old *file
	f.change(v, func() {
		open = !f.closed
		old = f.files[v]
		delete(f.files, v)
		if by != nil && open {
			f.index.put(*by)
		} else {
			f.index.remove(v)
		}
	})
	if old != nil {
		f.shut(old)
	}
	return open
}

func (f *Folder) find(v ais.VolumeID) (row, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.findLocked(v)
}

func (f *Folder) findLocked(v ais.VolumeID) (row, error) {
	r, here := f.index.get(v)
	switch {
	case f.closed:
		return row{}, ais.Errorf(ais.Unavailable, "%s is closed", f.dir)
	case !here:
		return row{}, ais.Errorf(ais.NotFound, "shard %s is not in %s", v, f.dir)
	}
	return r, nil
}

// ownHeader reads the header of a file, which has to be a certain shard of this cluster.
func (f *Folder) ownHeader(h disk.File, v ais.VolumeID) (Header, error) {
	header, err := readHeader(h)
	if err == nil && (header.Volume != v || header.Cluster != f.opt.Cluster) {
		err = ais.Errorf(ais.Corrupt, "its header identifies it as %s of cluster %s", header.Volume, header.Cluster)
	}
	return header, err
}

// inferHeader returns what the end of a file says about a header that is damaged.
func (f *Folder) inferHeader(h disk.File, v ais.VolumeID) (_ Header, ok bool) {
	if _, err := readHeader(h); err == nil {
		return Header{}, false // it is intact, and that of another shard or cluster
	}
	size, err := h.Size()
	tail := make([]byte, tailSize)
	if err != nil || size < HeaderSize+Align+hashSize+tailSize {
		return Header{}, false
	}
	if _, err := h.ReadAt(tail, size-tailSize); err != nil {
		return Header{}, false
	}
	blocks := int64(binary.LittleEndian.Uint32(tail[8:]))
	header := f.headerOf(v, size-HeaderSize-blocks*hashSize-tailSize)
	if header.check() != nil || header.FileSize() != size {
		return Header{}, false
	}
	table := make([]byte, size-header.end())
	_, err = h.ReadAt(table, header.end())
	return header, err == nil && header.checkTail(table) == nil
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
