package disktest

import (
	"io"
	"io/fs"

	"github.com/ais/ais/internal/disk"
)

// Faulty is an FS whose operations a Hook can count and fail, over any other FS. A Sync that it fails
// leaves on a memory disk what a failed Sync leaves; on a real one the data just stays unsynced.
type Faulty struct {
	disk.Gate
	inner disk.FS
}

// NewFaulty wraps inner; hook may be nil and set later.
func NewFaulty(inner disk.FS, hook disk.Hook) *Faulty {
	f := &Faulty{inner: inner}
	f.SetHook(hook)
	return f
}

func (f *Faulty) OpenFile(name string, flags disk.Flag) (disk.File, error) {
	kind := disk.OpOpen
	if flags&disk.Create != 0 {
		kind = disk.OpCreate
	}
	if err := f.Before(disk.Op{Kind: kind, Name: name}); err != nil {
		return nil, pathError(kind, name, err)
	}
	inner, err := f.inner.OpenFile(name, flags)
	if err != nil {
		return nil, err
	}
	return &faultyFile{File: inner, gate: &f.Gate, name: name}, nil
}

func (f *Faulty) Remove(name string) error {
	if err := f.Before(disk.Op{Kind: disk.OpRemove, Name: name}); err != nil {
		return pathError(disk.OpRemove, name, err)
	}
	return f.inner.Remove(name)
}

func (f *Faulty) Rename(from, to string) error {
	if err := f.Before(disk.Op{Kind: disk.OpRename, Name: from, To: to}); err != nil {
		return pathError(disk.OpRename, from, err)
	}
	return f.inner.Rename(from, to)
}

// Link fails with errors.ErrUnsupported where the FS below has no links.
func (f *Faulty) Link(from, to string) error {
	if err := f.Before(disk.Op{Kind: disk.OpLink, Name: from, To: to}); err != nil {
		return pathError(disk.OpLink, from, err)
	}
	return disk.Link(f.inner, from, to)
}

func (f *Faulty) List(dir string) ([]string, error) {
	if err := f.Before(disk.Op{Kind: disk.OpList, Name: dir}); err != nil {
		return nil, pathError(disk.OpList, dir, err)
	}
	return f.inner.List(dir)
}

func (f *Faulty) MkdirAll(dir string) error {
	if err := f.Before(disk.Op{Kind: disk.OpMkdir, Name: dir}); err != nil {
		return pathError(disk.OpMkdir, dir, err)
	}
	return f.inner.MkdirAll(dir)
}

func (f *Faulty) SyncDir(dir string) error {
	finish := disk.BeginSyncDir(f.inner, dir)
	if err := f.Before(disk.Op{Kind: disk.OpSyncDir, Name: dir}); err != nil {
		return pathError(disk.OpSyncDir, dir, err)
	}
	return finish()
}

func (f *Faulty) Stat(name string) (int64, error) {
	if err := f.Before(disk.Op{Kind: disk.OpStat, Name: name}); err != nil {
		return 0, pathError(disk.OpStat, name, err)
	}
	return f.inner.Stat(name)
}

func (f *Faulty) IsDir(name string) (bool, error) {
	if err := f.Before(disk.Op{Kind: disk.OpStat, Name: name}); err != nil {
		return false, pathError(disk.OpStat, name, err)
	}
	return disk.IsDir(f.inner, name)
}

func (f *Faulty) Usage(dir string) (disk.Usage, error) {
	if err := f.Before(disk.Op{Kind: disk.OpUsage, Name: dir}); err != nil {
		return disk.Usage{}, pathError(disk.OpUsage, dir, err)
	}
	return f.inner.Usage(dir)
}

func (f *Faulty) ReadFile(name string) ([]byte, error) { return disk.ReadFileOn(f, name) }
func (f *Faulty) WriteFileSync(name string, data []byte) error {
	return disk.WriteFileSyncOn(f, name, data)
}

// faultyFile asks the gate before each operation. Direct and Fd are its inner file's: what goes out by
// sendfile is not seen.
type faultyFile struct {
	disk.File
	gate *disk.Gate
	name string
}

func (f *faultyFile) before(op disk.Op) error {
	op.Name = f.name
	if err := f.gate.Before(op); err != nil {
		return pathError(op.Kind, f.name, err)
	}
	return nil
}

func (f *faultyFile) ReadAt(p []byte, off int64) (int, error) {
	if err := f.before(disk.Op{Kind: disk.OpRead, Off: off, Len: int64(len(p))}); err != nil {
		return 0, err
	}
	return f.File.ReadAt(p, off)
}

func (f *faultyFile) WriteAt(p []byte, off int64) (int, error) {
	return f.write([][]byte{p}, len(p), off)
}

func (f *faultyFile) WriteVec(bufs [][]byte, off int64) (int, error) {
	size := 0
	for _, b := range bufs {
		size += len(b)
	}
	return f.write(bufs, size, off)
}

func (f *faultyFile) write(bufs [][]byte, size int, off int64) (int, error) {
	through, err := f.gate.BeforeWrite(disk.Op{Kind: disk.OpWrite, Name: f.name, Off: off, Len: int64(size)})
	if err == nil {
		return f.File.WriteVec(bufs, off)
	}
	err = pathError(disk.OpWrite, f.name, err)
	if through <= 0 {
		return 0, err
	}
	n, writeErr := f.File.WriteVec(disk.FirstBytes(bufs, through), off)
	if writeErr != nil {
		return n, writeErr
	}
	return n, err
}

func (f *faultyFile) Sync() error {
	finish := disk.BeginSync(f.File)
	err := f.before(disk.Op{Kind: disk.OpSync})
	if err == nil {
		return finish()
	}
	f.FailSync()
	return err
}

func (f *faultyFile) FailSync() {
	if below, ok := f.File.(interface{ FailSync() }); ok {
		below.FailSync()
	}
}

func (f *faultyFile) Truncate(size int64) error {
	if err := f.before(disk.Op{Kind: disk.OpTruncate, Off: size}); err != nil {
		return err
	}
	return f.File.Truncate(size)
}

func (f *faultyFile) Preallocate(off, size int64) error {
	if err := f.before(disk.Op{Kind: disk.OpPreallocate, Off: off, Len: size}); err != nil {
		return err
	}
	return f.File.Preallocate(off, size)
}

func (f *faultyFile) Punch(off, size int64) error {
	if err := f.before(disk.Op{Kind: disk.OpPunch, Off: off, Len: size}); err != nil {
		return err
	}
	return f.File.Punch(off, size)
}

func (f *faultyFile) Writeback(off, size int64) error {
	if err := f.before(disk.Op{Kind: disk.OpWriteback, Off: off, Len: size}); err != nil {
		return err
	}
	return f.File.Writeback(off, size)
}

func (f *faultyFile) DropCache(off, size int64) error {
	if err := f.before(disk.Op{Kind: disk.OpDropCache, Off: off, Len: size}); err != nil {
		return err
	}
	return f.File.DropCache(off, size)
}

func (f *faultyFile) Size() (int64, error) {
	if err := f.before(disk.Op{Kind: disk.OpSize}); err != nil {
		return 0, err
	}
	return f.File.Size()
}

// Close closes the file below even where the hook fails it: a handle is never leaked for a fault.
func (f *faultyFile) Close() error {
	hookErr := f.before(disk.Op{Kind: disk.OpClose})
	if err := f.File.Close(); err != nil {
		return err
	}
	return hookErr
}

// Lock counts as a creation.
func (f *Faulty) Lock(name string) (io.Closer, error) {
	if err := f.Before(disk.Op{Kind: disk.OpCreate, Name: name}); err != nil {
		return nil, pathError(disk.OpCreate, name, err)
	}
	return disk.Lock(f.inner, name)
}

func pathError(kind disk.OpKind, name string, err error) error {
	return &fs.PathError{Op: kind.String(), Path: name, Err: err}
}
