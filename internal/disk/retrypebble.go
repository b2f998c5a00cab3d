package disk

import (
	"io"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// retryVFS is RetryShortage or RetryFull for Pebble. It sits below the Fuse, which therefore does not blow in a shortage.
type retryVFS struct {
	vfs.FS
	r *retryFS
}

func (v retryVFS) open(op func() (vfs.File, error)) (vfs.File, error) {
	f, err := retry(v.r, op)
	if err != nil {
		return nil, err
	}
	return &retryVFSFile{f, v.r}, nil
}

func (v retryVFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return v.open(func() (vfs.File, error) { return v.FS.Create(name, category) })
}

func (v retryVFS) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	return v.open(func() (vfs.File, error) { return v.FS.Open(name, opts...) })
}

func (v retryVFS) OpenDir(name string) (vfs.File, error) {
	return v.open(func() (vfs.File, error) { return v.FS.OpenDir(name) })
}

func (v retryVFS) OpenReadWrite(name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	return v.open(func() (vfs.File, error) { return v.FS.OpenReadWrite(name, category, opts...) })
}

// ReuseForWrite takes its two steps separately, because the rename cannot be repeated.
func (v retryVFS) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if err := v.Rename(from, to); err != nil {
		return nil, err
	}
	return v.OpenReadWrite(to, category)
}

func (v retryVFS) Remove(name string) error {
	return v.r.do(func() error { return v.FS.Remove(name) })
}

func (v retryVFS) RemoveAll(name string) error {
	return v.r.do(func() error { return v.FS.RemoveAll(name) })
}

func (v retryVFS) Rename(from, to string) error {
	return v.r.do(func() error { return v.FS.Rename(from, to) })
}

func (v retryVFS) MkdirAll(dir string, perm os.FileMode) error {
	return v.r.do(func() error { return v.FS.MkdirAll(dir, perm) })
}

func (v retryVFS) Lock(name string) (io.Closer, error) {
	return retry(v.r, func() (io.Closer, error) { return v.FS.Lock(name) })
}

func (v retryVFS) List(dir string) ([]string, error) {
	return retry(v.r, func() ([]string, error) { return v.FS.List(dir) })
}

func (v retryVFS) Stat(name string) (vfs.FileInfo, error) {
	return retry(v.r, func() (vfs.FileInfo, error) { return v.FS.Stat(name) })
}

func (v retryVFS) Unwrap() vfs.FS { return v.FS }

type retryVFSFile struct {
	vfs.File
	r *retryFS
}

func (f *retryVFSFile) Read(p []byte) (int, error)  { return f.resume(p, f.File.Read) }
func (f *retryVFSFile) Write(p []byte) (int, error) { return f.resume(p, f.File.Write) }

// resume continues a sequential read or write where a shortage stopped it.
func (f *retryVFSFile) resume(p []byte, op func([]byte) (int, error)) (int, error) {
	for done, need := 0, int64(len(p)); ; {
		n, err := op(p[done:])
		if done += n; !f.r.again(err, &need) {
			return done, err
		}
	}
}

func (f *retryVFSFile) ReadAt(p []byte, off int64) (int, error) {
	return retry(f.r, func() (int, error) { return f.File.ReadAt(p, off) })
}

func (f *retryVFSFile) WriteAt(p []byte, off int64) (int, error) {
	return retry(f.r, func() (int, error) { return f.File.WriteAt(p, off) })
}

func (f *retryVFSFile) Preallocate(off, size int64) error {
	if f.r.relief == nil {
		return f.r.do(func() error { return f.File.Preallocate(off, size) })
	}
	// Pebble preallocates only for speed.
	if !f.r.relief.Spare(size) {
		return nil
	}
	if err := f.File.Preallocate(off, size); !IsFull(err) {
		return err
	}
	return nil
}

func (f *retryVFSFile) Stat() (vfs.FileInfo, error) {
	return retry(f.r, func() (vfs.FileInfo, error) { return f.File.Stat() })
}
