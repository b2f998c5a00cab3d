package disk

import (
	"errors"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"sync"
	"syscall"
)

// Overlay shows the files of another FS, and lets its user change them without touching them. Code that repairs what it
// opens, such as recovery, can so run on a read-only filesystem.
//
// A new file is stored in the scratch directory. Changed names, and writes to existing files, are kept in memory, so such
// writes must be small. Nothing is durable, and no lock is taken.
type Overlay struct {
	lower   FS
	scratch string

	mu      sync.RWMutex
	changed map[string]map[string]overlayEntry // by directory and base name
	patches map[string]*patch                  // by the name in lower
	created int
}

// overlayEntry is what a name stands for.
type overlayEntry struct {
	gone bool
	dir  bool
	file string // its name in the lower FS
	own  bool   // file is in the scratch directory
}

// NewOverlay returns an overlay of lower. scratch is an empty directory of lower, which the caller removes afterwards.
func NewOverlay(lower FS, scratch string) *Overlay {
	return &Overlay{lower: lower, scratch: scratch, changed: map[string]map[string]overlayEntry{}, patches: map[string]*patch{}}
}

// find resolves a clean name. Like set, list and move, it needs o.mu.
func (o *Overlay) find(op OpKind, name string) (overlayEntry, error) {
	e, changed := o.changed[path.Dir(name)][path.Base(name)]
	if e.gone {
		return e, pathError(op, name, syscall.ENOENT)
	}
	if changed {
		return e, nil
	}
	dir, err := IsDir(o.lower, name)
	return overlayEntry{dir: dir, file: name}, err
}

func (o *Overlay) set(name string, e overlayEntry) {
	dir := path.Dir(name)
	if o.changed[dir] == nil {
		o.changed[dir] = map[string]overlayEntry{}
	}
	o.changed[dir][path.Base(name)] = e
}

func (o *Overlay) resolve(op OpKind, name string) (overlayEntry, error) {
	o.mu.RLock()
	defer o.mu.RUnlock()
	return o.find(op, path.Clean(name))
}

// OpenFile implements FS. It ignores Direct.
func (o *Overlay) OpenFile(name string, flags Flag) (File, error) {
	if flags&Create != 0 {
		return o.create(path.Clean(name))
	}
	e, err := o.resolve(OpOpen, name)
	if err != nil {
		return nil, err
	}
	if e.dir {
		return nil, pathError(OpOpen, name, syscall.EISDIR)
	}
	if e.own {
		return o.openScratch(e.file, flags&^Direct)
	}
	f, err := o.lower.OpenFile(e.file, ReadOnly)
	if err != nil {
		return nil, err
	}
	return patchedFile{volatile{f}, o, e.file}, nil
}

func (o *Overlay) create(name string) (File, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if _, err := o.find(OpOpen, name); err == nil {
		return nil, pathError(OpOpen, name, syscall.EEXIST)
	}
	if _, err := o.find(OpOpen, path.Dir(name)); err != nil {
		return nil, err
	}
	o.created++
	file := path.Join(o.scratch, strconv.Itoa(o.created))
	f, err := o.openScratch(file, Create)
	if err == nil {
		o.set(name, overlayEntry{file: file, own: true})
	}
	return f, err
}

func (o *Overlay) openScratch(file string, flags Flag) (File, error) {
	f, err := o.lower.OpenFile(file, flags)
	if err != nil {
		return nil, o.scratchError(err)
	}
	return scratchFile{volatile{f}, o}, nil
}

// scratchError hides ENOSPC, which would make a store wait for space on its own disk.
func (o *Overlay) scratchError(err error) error {
	if IsFull(err) {
		return errors.New("the scratch folder " + o.scratch + " is full")
	}
	return err
}

// Remove implements FS.
func (o *Overlay) Remove(name string) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	name = path.Clean(name)
	e, err := o.find(OpRemove, name)
	if err != nil {
		return err
	}
	if e.dir {
		names, err := o.list(name)
		if err != nil {
			return err
		}
		if len(names) > 0 {
			return pathError(OpRemove, name, syscall.ENOTEMPTY)
		}
	}
	o.set(name, overlayEntry{gone: true})
	if e.own {
		return o.lower.Remove(e.file)
	}
	return nil
}

// Rename implements FS.
func (o *Overlay) Rename(from, to string) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	if _, err := o.find(OpRename, path.Dir(to)); err != nil {
		return err
	}
	return o.move(path.Clean(from), path.Clean(to))
}

// move takes a directory's entries along one by one, so every name below a directory that is gone is marked as gone too.
func (o *Overlay) move(from, to string) error {
	e, err := o.find(OpRename, from)
	if err != nil || from == to {
		return err
	}
	replaced, err := o.find(OpRename, to)
	if err == nil && (replaced.dir || e.dir) {
		return pathError(OpRename, to, syscall.EEXIST)
	}
	if e.dir {
		names, err := o.list(from)
		if err != nil {
			return err
		}
		for _, name := range names {
			if err := o.move(path.Join(from, name), path.Join(to, name)); err != nil {
				return err
			}
		}
	}
	o.set(to, e)
	o.set(from, overlayEntry{gone: true})
	if replaced.own {
		return o.lower.Remove(replaced.file)
	}
	return nil
}

// List implements FS.
func (o *Overlay) List(dir string) ([]string, error) {
	o.mu.RLock()
	defer o.mu.RUnlock()
	return o.list(path.Clean(dir))
}

func (o *Overlay) list(dir string) ([]string, error) {
	e, err := o.find(OpList, dir)
	if err != nil {
		return nil, err
	}
	names, err := o.lower.List(dir)
	if err != nil && (!e.dir || !errors.Is(err, fs.ErrNotExist)) {
		return nil, err
	}
	changed := o.changed[dir]
	names = slices.AppendSeq(names, maps.Keys(changed))
	names = slices.DeleteFunc(names, func(name string) bool { return changed[name].gone })
	slices.Sort(names)
	return slices.Compact(names), nil
}

// MkdirAll implements FS.
func (o *Overlay) MkdirAll(dir string) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	for dir = path.Clean(dir); ; dir = path.Dir(dir) {
		e, err := o.find(OpMkdir, dir)
		if err == nil && !e.dir {
			return pathError(OpMkdir, dir, syscall.ENOTDIR)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		o.set(dir, overlayEntry{dir: true})
	}
}

// SyncDir implements FS.
func (o *Overlay) SyncDir(dir string) error {
	_, err := o.resolve(OpSyncDir, dir)
	return err
}

// IsDir is for the function of that name.
func (o *Overlay) IsDir(name string) (bool, error) {
	e, err := o.resolve(OpStat, name)
	return e.dir, err
}

// Stat implements FS.
func (o *Overlay) Stat(name string) (int64, error) {
	e, err := o.resolve(OpStat, name)
	if err != nil || e.dir {
		return 0, err
	}
	if p := o.patchOf(e.file); p != nil {
		return p.size, nil
	}
	return o.lower.Stat(e.file)
}

// Usage reports ample space, because nothing is ever written to the filesystem of dir.
func (o *Overlay) Usage(string) (Usage, error) { return Usage{Total: 1 << 50, Free: 1 << 50}, nil }

// ReadFile implements FS.
func (o *Overlay) ReadFile(name string) ([]byte, error) { return ReadFileOn(o, name) }

// WriteFileSync implements FS.
func (o *Overlay) WriteFileSync(name string, data []byte) error {
	return WriteFileSyncOn(o, name, data)
}

// Lock is for the function of that name. It locks nothing.
func (o *Overlay) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }
