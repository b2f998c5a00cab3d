package shard

import (
	"errors"
	"io/fs"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// file is a shard that is in use, or open. It leaves Folder.files when the shard is removed or written again, and what
// its users find out after that is not recorded.
type file struct {
	id    ais.VolumeID
	ahead readAhead

	// Folder.mu guards these.
	users int    // closing the file would make them start over
	used  uint64 // Folder.uses at its last use

	mu     sync.Mutex // guards what follows
	handle *handle    // nil: not open
}

// handle is an open shard.
type handle struct {
	disk.File
	checked atomic.Bool // its header was read, and is that of the shard
}

// use returns a shard with its row as it is now. The caller must call unuse.
func (f *Folder) use(v ais.VolumeID) (*file, row, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	r, err := f.findLocked(v)
	if err != nil {
		return nil, row{}, err
	}
	one := f.files[v]
	if one == nil {
		one = &file{id: v}
		f.files[v] = one
	}
	f.uses++
	one.used = f.uses
	one.users++
	return one, r, nil
}

func (f *Folder) unuse(one *file) {
	f.mu.Lock()
	defer f.mu.Unlock()
	one.users--
	f.forgetIfIdle(one)
}

// forgetIfIdle drops a file that has neither users nor a handle. f.mu is held.
func (f *Folder) forgetIfIdle(one *file) {
	_, open := f.open[one]
	if one.users == 0 && !open && f.files[one.id] == one {
		delete(f.files, one.id)
	}
}

// edit changes the row of a file that is in use, and returns it if it differs now. f.mu is held.
func (f *Folder) edit(one *file, edit func(*row)) (r row, changed bool) {
	if f.files[one.id] != one {
		return row{}, false
	}
	before, _ := f.index.get(one.id)
	r = before
	edit(&r)
	f.index.put(r)
	return r, r != before
}

// learn records the size or age of a file that is in use. It may use the disk.
func (f *Folder) learn(one *file, edit func(*row)) {
	f.mu.Lock()
	r, changed := f.edit(one, edit)
	f.mu.Unlock()
	if changed {
		f.addToCatalog(r)
	}
}

// markDamaged records damage in a file that is in use. It may use the disk.
func (f *Folder) markDamaged(one *file) {
	var fresh bool
	f.change(one.id, func() {
		_, fresh = f.edit(one, func(r *row) { r.damaged = true })
	})
	if fresh {
		f.suspect(one.id)
	}
}

// handleOf opens a file that is in use, unless it is open.
func (f *Folder) handleOf(one *file) (*handle, error) {
	var err error
	one.mu.Lock()
	fresh := one.handle == nil
	if fresh {
		err = f.openFile(one)
	}
	h := one.handle
	one.mu.Unlock()
	if fresh && err == nil {
		f.shutOldest()
	}
	return h, err
}

// openFile opens a file. one.mu is held.
func (f *Folder) openFile(one *file) error {
	h, err := f.opt.FS.OpenFile(f.name(one.id), disk.ReadOnly)
	if errors.Is(err, fs.ErrNotExist) {
		f.markDamaged(one)
		return ais.Errorf(ais.NotFound, "shard %s is missing from %s", one.id, f.dir)
	}
	if err != nil {
		return diskError(f.name(one.id), err)
	}
	one.handle = &handle{File: h}
	f.mu.Lock()
	f.open[one] = struct{}{}
	f.mu.Unlock()
	return nil
}

// shut closes the handle of a file, if it has one.
func (f *Folder) shut(one *file) {
	one.mu.Lock()
	defer one.mu.Unlock()
	if one.handle == nil {
		return
	}
	_ = one.handle.Close() // it was only read
	one.handle = nil
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.open, one)
	f.forgetIfIdle(one)
}

// shutOldest closes those files that were not used for longest, while too many are open.
func (f *Folder) shutOldest() {
	limit := filesOpen
	if f.opt.OpenFiles != nil {
		limit = min(limit, f.opt.OpenFiles())
	}
	for {
		f.mu.Lock()
		var oldest *file
		if len(f.open) > limit {
			for one := range f.open {
				if one.users == 0 && (oldest == nil || one.used < oldest.used) {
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
