package disk

import (
	"errors"
	"io/fs"
	"log/slog"
	"sync/atomic"
	"syscall"
	"time"
)

// IsShortage reports whether err says that the process or the machine is out of descriptors or memory.
func IsShortage(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) || errors.Is(err, syscall.ENOMEM)
}

const (
	retryPause    = 20 * time.Millisecond
	retryLogEvery = 10 // seconds
	needMax       = 1 << 30
)

// RetryShortage returns fsys with operations that wait out a shortage instead of failing, so that the code above cannot
// take one for damage. release, if not nil, is called before each wait to close idle files.
//
// A failed sync is never repeated, because the kernel may have dropped the data. Put the result above Watch, and do not
// use it for probes: the wait would look like a disk that hangs.
func RetryShortage(fsys FS, log *slog.Logger, release func()) FS {
	return &retryFS{FS: fsys, log: log, release: release}
}

// IsFull reports whether err says that a filesystem or a quota has no space left.
func IsFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// Relief is what RetryFull turns to.
type Relief interface {
	// MakeRoom frees about so many bytes, or waits for some. It reports whether the refused operation is to be repeated.
	MakeRoom(bytes int64) bool
	// Spare reports whether Pebble may preallocate so many bytes.
	Spare(bytes int64) bool
}

// RetryFull returns fsys with operations that are repeated on a full filesystem for as long as relief makes room.
// Syncs are not repeated, nor is Preallocate, whose caller knows whether it needs the space.
func RetryFull(fsys FS, relief Relief) FS { return &retryFS{FS: fsys, relief: relief} }

type retryFS struct {
	FS
	relief     Relief       // set: it repeats on a full filesystem, and not in a shortage
	log        *slog.Logger // may be nil
	release    func()
	loggedUnix atomic.Int64
}

// again reports whether an operation that returned err is to be repeated. If so, it pauses first.
// need is the bytes that the operation lacks. It doubles, because a filesystem may want more than the data.
func (r *retryFS) again(err error, need *int64) bool {
	if err == nil || r.relief == nil && !IsShortage(err) {
		return false
	}
	if failed, ok := errors.AsType[*fs.PathError](err); ok && failed.Op == "sync" {
		return false
	}
	if r.relief != nil {
		bytes := max(*need, Alignment)
		*need = min(2*bytes, needMax)
		return IsFull(err) && r.relief.MakeRoom(bytes)
	}
	if last, now := r.loggedUnix.Load(), time.Now().Unix(); r.log != nil && now-last >= retryLogEvery && r.loggedUnix.CompareAndSwap(last, now) {
		r.log.Warn("out of file descriptors or memory: disk operations are waiting", "err", err)
	}
	if r.release != nil {
		r.release()
	}
	<-time.After(retryPause)
	return true
}

func retry[T any](r *retryFS, op func() (T, error)) (T, error) { return retryWrite(r, 0, op) }

func retryWrite[T any](r *retryFS, bytes int64, op func() (T, error)) (T, error) {
	for {
		if v, err := op(); !r.again(err, &bytes) {
			return v, err
		}
	}
}

func (r *retryFS) do(op func() error) error {
	for need := int64(0); ; {
		if err := op(); !r.again(err, &need) {
			return err
		}
	}
}

func (r *retryFS) OpenFile(name string, flags Flag) (File, error) {
	f, err := retry(r, func() (File, error) { return r.FS.OpenFile(name, flags) })
	if err != nil {
		return nil, err
	}
	return &retryFile{f, r}, nil
}

func (r *retryFS) ReadFile(name string) ([]byte, error) { return ReadFileOn(r, name) }
func (r *retryFS) WriteFileSync(name string, data []byte) error {
	return WriteFileSyncOn(r, name, data)
}

func (r *retryFS) Remove(name string) error {
	return r.do(func() error { return r.FS.Remove(name) })
}

func (r *retryFS) Rename(from, to string) error {
	return r.do(func() error { return r.FS.Rename(from, to) })
}

func (r *retryFS) MkdirAll(dir string) error {
	return r.do(func() error { return r.FS.MkdirAll(dir) })
}

func (r *retryFS) SyncDir(dir string) error {
	return r.do(func() error { return r.FS.SyncDir(dir) })
}

func (r *retryFS) List(dir string) ([]string, error) {
	return retry(r, func() ([]string, error) { return r.FS.List(dir) })
}

func (r *retryFS) Stat(name string) (int64, error) {
	return retry(r, func() (int64, error) { return r.FS.Stat(name) })
}

func (r *retryFS) Usage(dir string) (Usage, error) {
	return retry(r, func() (Usage, error) { return r.FS.Usage(dir) })
}

// retryFile repeats whole calls, which is safe because each names its offset.
type retryFile struct {
	File
	r *retryFS
}

func (f *retryFile) ReadAt(p []byte, off int64) (int, error) {
	return retry(f.r, func() (int, error) { return f.File.ReadAt(p, off) })
}

func (f *retryFile) WriteAt(p []byte, off int64) (int, error) {
	return retryWrite(f.r, int64(len(p)), func() (int, error) { return f.File.WriteAt(p, off) })
}

func (f *retryFile) WriteVec(bufs [][]byte, off int64) (int, error) {
	return retry(f.r, func() (int, error) { return f.File.WriteVec(bufs, off) })
}

func (f *retryFile) Truncate(size int64) error {
	return f.r.do(func() error { return f.File.Truncate(size) })
}

func (f *retryFile) Preallocate(off, size int64) error {
	if f.r.relief != nil {
		return f.File.Preallocate(off, size)
	}
	return f.r.do(func() error { return f.File.Preallocate(off, size) })
}

func (f *retryFile) Punch(off, size int64) error {
	return f.r.do(func() error { return f.File.Punch(off, size) })
}

func (f *retryFile) Size() (int64, error) {
	return retry(f.r, func() (int64, error) { return f.File.Size() })
}
