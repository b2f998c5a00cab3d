package tablestore

import (
	"errors"
	"io"
	"io/fs"
	"maps"
	"path"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/space"
)

const (
	folderBase = "members"
	// filesMax bounds the catalog of one mountpath, at about 250 bytes and a key for each file.
	filesMax = 100_000
)

// folder is the tables on one mountpath. It is safe for concurrent use.
//
// Invariant: once it is listed, every file that no call is writing is in the catalog, so Run finds all garbage. A file is
// therefore entered after it is written, and struck before it is removed.
type folder struct {
	path   *mountpath.Path
	listed bool // only Run uses it

	mu      sync.Mutex
	catalog map[fileName]*entry
}

// entry is what Run knows of a file. Only Run changes it.
type entry struct {
	since     time.Time // when it was entered
	id        *identity // nil until the file has been read
	confirmed ais.Stamp // Created of the stored version that has this identity; zero if none has been seen
	slotSum   [2]uint64 // the digest of its slot when the index last had that version; zero if it is not known
	refusals  int       // passes in which another node did not take it
}

func (f *folder) dir() string { return path.Join(f.path.Data(), folderBase) }

func (f *folder) file(name fileName) string { return path.Join(f.dir(), name.String()) }

// list enters the files that an earlier process has left.
func (f *folder) list() error {
	if f.listed {
		return nil
	}
	bases, err := f.path.FS.List(f.dir())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, base := range bases {
		name, ok := parseName(base)
		if ok && f.catalog[name] == nil {
			f.catalog[name] = &entry{since: time.Now()}
		}
	}
	f.listed = true
	return nil
}

func (f *folder) entries() map[fileName]*entry {
	f.mu.Lock()
	defer f.mu.Unlock()
	return maps.Clone(f.catalog)
}

func (f *folder) has(name fileName) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.catalog[name] != nil
}

func (f *folder) full() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.catalog) >= filesMax
}

// read returns the first limit bytes of a file.
func (f *folder) read(class disktime.Class, name fileName, limit int64) ([]byte, error) {
	file, err := f.path.FS.OpenFile(f.file(name), disk.ReadOnly)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // it was only read
	size, err := file.Size()
	if err != nil {
		return nil, err
	}
	b := make([]byte, min(size, limit))
	n, err := disk.As(file, class).ReadAt(b, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	return b[:n], nil
}

// write stores a record, out of the space that clients may use. A concurrent reader finds the file damaged.
func (f *folder) write(class disktime.Class, name fileName, record []byte, e *entry) error {
	if f.full() {
		return ais.Errorf(ais.Exhausted, "mountpath %s has %d tables of members", f.path.Dir, filesMax)
	}
	size := int64(len(record)) + disk.Alignment
	if f.path.Space.Room(space.Client) < size { // a refusal would be reported as a shortage
		return ais.Errorf(ais.Exhausted, "mountpath %s has no room for a table of members", f.path.Dir)
	}
	room, err := f.path.Space.Reserve(space.Client, size, "a table of members")
	if err != nil {
		return err
	}
	defer room.Release()
	file, err := f.create(name)
	if err != nil {
		return err
	}
	_, err = disk.As(file, class).WriteAt(record, 0)
	err = errors.Join(err, file.Close())
	e.since = time.Now()
	f.mu.Lock()
	f.catalog[name] = e
	f.mu.Unlock()
	if err != nil {
		f.remove(name)
	}
	return err
}

func (f *folder) create(name fileName) (disk.File, error) {
	fsys := f.path.FS
	file, err := fsys.OpenFile(f.file(name), disk.Create)
	switch {
	case errors.Is(err, fs.ErrExist):
		err = fsys.Remove(f.file(name))
	case errors.Is(err, fs.ErrNotExist):
		_, err = fsys.List(f.path.Data()) // the disk may have been unmounted
		if err == nil {
			err = fsys.MkdirAll(f.dir())
		}
	default:
		return file, err
	}
	if err != nil {
		return nil, err
	}
	return fsys.OpenFile(f.file(name), disk.Create)
}

// remove deletes a file. If that fails, the next pass tries again.
func (f *folder) remove(name fileName) {
	f.mu.Lock()
	delete(f.catalog, name)
	f.mu.Unlock()
	err := f.path.FS.Remove(f.file(name))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.catalog[name] = &entry{}
	}
}
