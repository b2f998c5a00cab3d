package disk

import (
	"slices"
	"unsafe"

	"github.com/ais/ais/internal/bufpool"
)

// abandonableFile is a file of an Abandonable.
type abandonableFile struct {
	inner File
	disk  *Abandonable
}

func (f *abandonableFile) ReadAt(p []byte, off int64) (int, error) {
	if f.readCached(p, off) {
		return len(p), nil
	}
	pooled, own := f.bufferLike(p)
	n, err := await(f.disk, func() (int, error) { return f.inner.ReadAt(own, off) }, nil)
	if err == ErrAbandoned {
		return 0, err // the disk keeps the buffer
	}
	copy(p, own[:n])
	bufpool.Put(pooled)
	return n, err
}

func (f *abandonableFile) readCached(p []byte, off int64) bool {
	return !f.disk.Abandoned() && readCached(f.inner, p, off)
}

// bufferLike returns a buffer of bufpool, and a part of it with the length of p. For direct I/O it is as aligned as p.
func (f *abandonableFile) bufferLike(p []byte) (pooled, part []byte) {
	if !f.Direct() {
		pooled = bufpool.Get(len(p))
		return pooled, pooled
	}
	pooled = bufpool.Get(len(p) + Alignment)
	skip := (uintptr(unsafe.Pointer(unsafe.SliceData(p))) - uintptr(unsafe.Pointer(&pooled[0]))) % Alignment
	return pooled, pooled[skip:][:len(p)]
}

func (f *abandonableFile) WriteAt(p []byte, off int64) (int, error) {
	return await(f.disk, func() (int, error) { return f.inner.WriteAt(p, off) }, nil)
}

func (f *abandonableFile) WriteVec(bufs [][]byte, off int64) (int, error) {
	own := slices.Clone(bufs)
	return await(f.disk, func() (int, error) { return f.inner.WriteVec(own, off) }, nil)
}

// Sync empties the file's page cache after a failure. Its caller may get no chance to record that failure, and the next
// user of the file must not read what the disk lacks.
func (f *abandonableFile) Sync() error {
	return f.disk.do(func() error {
		err := f.inner.Sync()
		if err != nil {
			size, _ := f.inner.Size()
			_ = f.inner.DropCache(0, size) // the first error is the one to report
		}
		return err
	})
}

func (f *abandonableFile) Truncate(size int64) error {
	return f.disk.do(func() error { return f.inner.Truncate(size) })
}

func (f *abandonableFile) Preallocate(off, size int64) error {
	return f.disk.do(func() error { return f.inner.Preallocate(off, size) })
}

func (f *abandonableFile) Punch(off, size int64) error {
	return f.disk.do(func() error { return f.inner.Punch(off, size) })
}

func (f *abandonableFile) Writeback(off, size int64) error {
	return f.disk.do(func() error { return f.inner.Writeback(off, size) })
}

func (f *abandonableFile) DropCache(off, size int64) error {
	return f.disk.do(func() error { return f.inner.DropCache(off, size) })
}

func (f *abandonableFile) Size() (int64, error) { return await(f.disk, f.inner.Size, nil) }
func (f *abandonableFile) Direct() bool         { return f.inner.Direct() }
func (f *abandonableFile) Fd() (int, bool)      { return f.inner.Fd() }
func (f *abandonableFile) Close() error         { return f.disk.close(f.inner) }

// useDescriptor runs a system call that may wait for the disk, so that Abandon ends that wait too. It does nothing for a
// file without a descriptor.
func useDescriptor(f File, call func(fd int) error) error {
	fd, ok := f.Fd()
	if !ok {
		return nil
	}
	switch outer := f.(type) {
	case *retryFile:
		return useDescriptor(outer.File, call)
	case *watchedFile:
		return useDescriptor(outer.File, call)
	case *abandonableFile:
		return outer.disk.do(func() error { return call(fd) })
	}
	return call(fd)
}
