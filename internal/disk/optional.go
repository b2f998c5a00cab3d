package disk

import (
	"errors"
	"io"
	"io/fs"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// What only the Pebble adapter needs is not asked of every FS.

// Link gives a file a second name if the FS can.
func Link(fsys FS, from, to string) error {
	if l, ok := fsys.(interface{ Link(from, to string) error }); ok {
		return l.Link(from, to)
	}
	return &fs.PathError{Op: "link", Path: from, Err: errors.ErrUnsupported}
}

// IsDir says whether a name is that of a directory. An FS that cannot tell is asked to list it.
func IsDir(fsys FS, name string) (bool, error) {
	if d, ok := fsys.(interface{ IsDir(string) (bool, error) }); ok {
		return d.IsDir(name)
	}
	if _, err := fsys.Stat(name); err != nil {
		return false, err
	}
	_, err := fsys.List(name)
	return err == nil, nil
}

// Lock locks a name if the FS can.
func Lock(fsys FS, name string) (io.Closer, error) {
	if l, ok := fsys.(interface {
		Lock(name string) (io.Closer, error)
	}); ok {
		return l.Lock(name)
	}
	return nil, &fs.PathError{Op: "lock", Path: name, Err: errors.ErrUnsupported}
}

// Lock locks a file against other processes, as vfs.FS.Lock does.
func (osFS) Lock(name string) (io.Closer, error) { return vfs.Default.Lock(name) }

// BeginSync splits a file's Sync for a caller that lets it take time. On a memory disk, finish makes only those changes
// durable that came before BeginSync, as a real sync promises no more.
func BeginSync(f File) (finish func() error) {
	if split, ok := f.(interface{ BeginSync() func() error }); ok {
		return split.BeginSync()
	}
	return f.Sync
}

// BeginSyncDir is BeginSync for a directory.
func BeginSyncDir(fsys FS, dir string) (finish func() error) {
	if split, ok := fsys.(interface{ BeginSyncDir(string) func() error }); ok {
		return split.BeginSyncDir(dir)
	}
	return func() error { return fsys.SyncDir(dir) }
}
