package volume

import (
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// largeAlign is the boundary on which extents start in large and cold volumes, so that they can be
// written past the page cache.
const largeAlign = disk.Alignment

// file is one volume as the store knows it: its row in the index, and the work that it needs. data has the file itself.
type file struct {
	id      ais.VolumeID
	placeID ais.VolumeID // what record checksums take for the volume: see format.VolumeHeader.PlaceID
	class   format.Class
	path    string
	data    *files.File

	pinnedIn *Store // of a data shard that Store.acquire has returned

	// leaving: a notice that it is removed is being written; no list of volumes names it any more.
	leaving atomic.Bool
	// missing: the index knows the volume and the file is not there.
	missing atomic.Bool
	// mended: an inspection of this process has repaired what it could of the known damage.
	mended atomic.Bool

	late *lateCheck // nil unless Open took the volume from the index alone; placeID is then set by check

	table atomic.Pointer[[]format.FooterEntry] // in order of offset, while a walk reads the volume

	// shown is the row as last written, with its dead bytes, for everybody but the committer. Its lock is never held
	// while the disk is waited for, as that of data is: who only looks must not hang with a disk.
	shown struct {
		sync.Mutex
		row  volRow
		dead int64
	}

	toldTo int64       // up to here the index told of all that lay here when the store was opened, and nothing lay behind; else 0
	cut    atomic.Bool // the file was shorter than that

	ending     atomic.Bool // its lane is to close it
	rest       flow.Rest   // from vacuum, after a failure
	coding     flow.Rest   // erasure coding has just taken records from it
	abandoned  atomic.Bool // it has extents of a write that was given up
	retained   retainedTombs
	wait       waitState
	tombsSince int64       // of a cold volume: counters.unshadowed when it was made, else -1
	grouped    bool        // records are appended through the page cache, under the lock of data
	size       int64       // of the file when it was opened, for volumes of a past life
	unreadable atomic.Bool // its header and its first record are damaged: no record of it can be verified
	inferred   bool        // its header was damaged when the store opened: see Store.inferHeader
	ahead      bool        // a past life was still appending to it, with space reserved ahead

	// row is changed by the committer alone; others read the copy that Store.Volumes gives.
	row volRow

	entry tableEntry
}

func newFile(handles *files.Cache, path string, id, placeID ais.VolumeID, class format.Class) *file {
	return &file{id: id, placeID: placeID, class: class, path: path, data: files.New(handles, id, path), tombsSince: -1}
}

// newShardFile returns a file that reads a data shard.
func newShardFile(handles *files.Cache, shards Shards, id ais.VolumeID) *file {
	data := files.Shard(handles, id, shardFile{shards: shards, id: id})
	return &file{id: id, placeID: id, class: format.ClassShard, data: data, tombsSince: -1}
}

// acquire pins the volume for reading; false if it is going or gone, and the index knows a newer place.
func (f *file) acquire() bool { return f.acquireAt(0) }

// acquireAt is acquire for a reader of the record at an offset.
func (f *file) acquireAt(off int64) bool {
	if !f.data.Acquire(off) {
		return false
	}
	if f.missing.Load() {
		f.release()
		return false
	}
	return true
}

func (f *file) release() {
	if f.pinnedIn != nil {
		f.pinnedIn.shards.unpin(f.id)
		return
	}
	f.data.Release()
}

// reader returns the volume's handle, which the caller releases. It checks the volume first: see lateCheck.
func (f *file) reader() (*files.Handle, error) {
	if err := f.check(disktime.Client); err != nil {
		return nil, err
	}
	return f.data.Open()
}

// readFull reads exactly len(p) bytes; a file that ends before is damage, for the index says that
// there is more. So is a bad sector.
func (f *file) readFull(p []byte, off int64) error { return f.readFullAs(disktime.Client, p, off) }

func (f *file) readFullAs(class disktime.Class, p []byte, off int64) error {
	r, err := f.reader()
	if err != nil {
		return err
	}
	n, err := f.data.ReadAt(r.File, class, p, off)
	r.Release()
	if n == len(p) {
		return nil
	}
	if err == io.EOF || err == nil {
		return ais.Errorf(ais.Corrupt, "volume %s ends at %d, before a record at %d", f.id, off+int64(n), off)
	}
	kind := ais.Unavailable
	if f.data.HasBadSector(err) {
		kind = ais.Corrupt
	}
	return f.orMoved(ais.Errorf(kind, "volume %s: read %d bytes at %d: %w", f.id, len(p), off, err))
}

// load brings ranges into the page cache in one pass of the disk. The reads that follow report any error.
func (f *file) load(class disktime.Class, ranges ...disk.Range) {
	r, err := f.reader()
	if err != nil {
		return
	}
	defer r.Release()
	disk.Load(disk.As(r.File, class), ranges...)
}

// indexed notes that the index (in the batch being made) covers the record at s, alive or dead, and
// updates the row's account of it. Only the committer calls it.
func (f *file) indexed(s span) {
	if !f.indexedIfKnown(s) {
		panic(fmt.Sprintf("volume %s: record at %d indexed twice, or never appended", f.id, s.From))
	}
}

// indexedIfKnown is indexed for a record that a poisoned volume may have forgotten.
func (f *file) indexedIfKnown(s span) bool {
	if !f.data.Indexed(s) {
		return false
	}
	f.row.End = max(f.row.End, s.To)
	return true
}

// wholeTo notes that nothing to be indexed is left before an offset: what lies there and is no record
// is dead bytes, and not looked at again.
func (f *file) wholeTo(off int64) {
	if f.data.SkipTo(off) {
		f.row.End = max(f.row.End, off)
	}
}

// rowNow gives the row with what is indexed at this moment, for the batch that is being made.
func (f *file) rowNow() *volRow {
	covered := f.data.Coverage(f.row.Above)
	f.row.IndexedTo = covered.To
	f.row.Above = covered.Above
	if covered.Writing {
		f.row.Untorn = covered.To
	}
	f.row.Bad = f.data.Damage()
	f.shown.Lock()
	defer f.shown.Unlock()
	f.shown.row = f.row
	f.shown.row.Above = nil
	f.shown.dead = f.row.Dead()
	return &f.row
}

// known gives the row as last written, with its dead bytes.
func (f *file) known() (row volRow, dead int64) {
	f.shown.Lock()
	defer f.shown.Unlock()
	return f.shown.row, f.shown.dead
}
