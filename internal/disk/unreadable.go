package disk

import (
	"errors"
	"io"
	"io/fs"
	"slices"
	"sync"
	"syscall"

	"github.com/ais/ais/internal/disk/disktime"
)

// mediumErrors are what a read of a bad sector gives, in the data or in the filesystem's map of the file.
var mediumErrors = [...]syscall.Errno{syscall.EIO, syscall.ENODATA, syscall.EILSEQ, syscall.EBADMSG, syscall.EUCLEAN}

// IsUnreadable reports whether an error says that some bytes of a file could not be read. That is damage to those bytes,
// and it may pass. Only a probe can tell whether the rest of the disk works.
func IsUnreadable(err error) bool {
	_, unreadable := unreadableFile(err)
	return unreadable
}

func unreadableFile(err error) (name string, unreadable bool) {
	failed, ok := errors.AsType[*fs.PathError](err)
	if !ok || failed.Op != OpRead.String() {
		return "", false
	}
	number, _ := errors.AsType[syscall.Errno](failed.Err)
	return failed.Path, slices.Contains(mediumErrors[:], number)
}

// blameSector explains the error of a write or truncation at an offset. Inside a sector, the kernel must first read the
// bytes before the offset. If they are unreadable, the result is that read error, which is no fault of the disk.
func blameSector(f File, off int64, err error) error {
	if err == nil || off%Alignment == 0 || FaultOf(err) == NoFault {
		return err
	}
	_, readErr := ReadUnaligned(f, make([]byte, 1), off-1)
	if !IsUnreadable(readErr) {
		return err
	}
	return readErr
}

// ReadUncached is ReadAt of a named file that touches only the sectors of p. The page cache reads in larger units, and
// fails all of a unit for one bad sector.
func ReadUncached(fsys FS, name string, class disktime.Class, p []byte, off int64) (int, error) {
	f, err := fsys.OpenFile(name, ReadOnly|Direct)
	if err != nil {
		return 0, err
	}
	defer func() { _ = f.Close() }() // it was only read
	return ReadUnaligned(As(f, class), p, off)
}

// ReadUnaligned is ReadAt for any buffer and offset, also if the file was opened for direct I/O.
func ReadUnaligned(f File, p []byte, off int64) (int, error) {
	if !f.Direct() {
		return f.ReadAt(p, off)
	}
	skip := int(off % Alignment)
	sectors := AlignedBuffer((skip + len(p) + Alignment - 1) &^ (Alignment - 1))
	read, err := f.ReadAt(sectors, off-int64(skip))
	n := copy(p, sectors[skip:max(skip, read)])
	switch {
	case n == len(p):
		return n, nil
	case err == nil:
		return n, io.EOF
	}
	return n, err
}

// readErrorFilesMax bounds readErrors.files. It is above every limit that can be configured.
const readErrorFilesMax = 1 << 20

// readErrors counts the failed reads of a disk. One bad sector can be read any number of times, so the number of files
// says more about the disk.
type readErrors struct {
	mu    sync.Mutex
	count int64
	files *fileSet // a pointer, so that Traffic stays comparable
}

type fileSet map[string]struct{}

func (r *readErrors) add(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.count++
	if r.files == nil {
		r.files = &fileSet{}
	}
	if len(*r.files) < readErrorFilesMax {
		(*r.files)[name] = struct{}{}
	}
}

func (r *readErrors) counts() (reads, files int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.files == nil {
		return 0, 0
	}
	return r.count, int64(len(*r.files))
}
