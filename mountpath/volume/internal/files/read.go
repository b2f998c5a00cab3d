package files

import (
	"errors"
	"fmt"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/volume/format"
)

// ErrOutage means that the whole disk fails reads, perhaps only for a moment. That says nothing about a volume. An index
// that was built from such reads would lack records, and vacuum would then remove them and their extents.
var ErrOutage = errors.New("the disk fails all reads")

// IsOutage reports whether a read has failed because of the whole disk.
func IsOutage(err error) bool {
	return errors.Is(err, ErrOutage) || errors.Is(err, disk.ErrAbandoned)
}

// HasBadSector reports whether the error of a read is damage to this volume. That of a shard is its holder's to repair.
func (f *File) HasBadSector(err error) bool {
	return err != nil && !f.shard && disk.IsUnreadable(err) && !IsOutage(err)
}

// ReadAt reads through an open handle, and confirms a read error.
func (f *File) ReadAt(h disk.File, class disktime.Class, p []byte, off int64) (n int, err error) {
	if f.uncached.Load() {
		n, err = disk.ReadUncached(f.handles.fs, f.path, class, p, off)
	} else {
		n, err = disk.As(h, class).ReadAt(p, off)
	}
	if f.HasBadSector(err) {
		return f.readAgain(class, p, off)
	}
	return n, err
}

// readAgain repeats a failed read past the page cache, because the error may have passed, or belong to a neighbouring
// sector. It reads the witness first: in the other order, an outage that ended between the two would count as damage.
func (f *File) readAgain(class disktime.Class, p []byte, off int64) (int, error) {
	if f.handles.witness != "" {
		_, err := disk.ReadUncached(f.handles.fs, f.handles.witness, class, make([]byte, 1), 0)
		if err != nil {
			return 0, fmt.Errorf("%w: %w", ErrOutage, err)
		}
	}
	n, err := disk.ReadUncached(f.handles.fs, f.path, class, p, off)
	if f.HasBadSector(err) {
		f.uncached.Store(true)
	}
	return n, err
}

// ReadStart returns what the file has of its header, and its size. It displaces no handle of a reader.
func (f *File) ReadStart(class disktime.Class) (header []byte, size int64, err error) {
	h, err := f.handles.fs.OpenFile(f.path, disk.ReadOnly)
	if err != nil {
		return nil, 0, err
	}
	defer func() { _ = h.Close() }() // it was only read
	header = make([]byte, format.HeaderSize)
	n, err := f.ReadAt(h, class, header, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, 0, err
	}
	size, err = h.Size()
	return header[:n], size, err
}

// ReadPast reads past the page cache, where the filesystem has that.
func (f *File) ReadPast(h disk.File, p []byte, off int64) error {
	n, err := disk.ReadUnaligned(disk.As(h, disktime.Upkeep), p, off)
	if f.HasBadSector(err) {
		n, err = f.readAgain(disktime.Upkeep, p, off)
	}
	switch {
	case n == len(p):
		return nil
	case err == nil || err == io.EOF:
		return ais.Errorf(ais.Unavailable, "the file shrank while it was being read")
	}
	return err
}

// BypassCache has ReadAt read past the page cache until restore is called. No other goroutine may read the file meanwhile.
func (f *File) BypassCache() (restore func()) {
	if f.uncached.Swap(true) {
		return func() {}
	}
	return func() { f.uncached.Store(false) }
}
