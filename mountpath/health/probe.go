package health

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io/fs"
	"path"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// probeBase is the file that a probe writes and removes.
const probeBase = "health"

// probeSize is its size: enough to be read past the page cache.
const probeSize = disk.Alignment

// probeRun is a probe in progress. Its operations have a Traffic of their own, so they wait in no scheduler.
type probeRun struct {
	traffic disk.Traffic
	seen    int64 // operations that had ended at the last call of advanced

	verified atomic.Int64 // Disk.Verify bypasses the Traffic, and counts as one operation if it was slow
}

func (r *probeRun) run(fsys disk.FS, d Disk) Result {
	verify := d.Verify
	d.Verify = func() error {
		began := time.Now()
		err := verify()
		if time.Since(began) >= stepEvery { // a quicker answer may be from the cache
			r.verified.Add(1)
		}
		return err
	}
	if d.Buffered {
		return probe(disk.WatchBuffered(fsys, &r.traffic), d)
	}
	return probe(disk.Watch(fsys, &r.traffic), d)
}

// advanced reports whether an operation has ended since its last call.
func (r *probeRun) advanced() bool {
	before := r.seen
	r.seen = r.traffic.Work().Ended + r.verified.Load()
	return r.seen > before
}

// probe finds out whether a disk is the one that it was, takes a file durably, and gives it back. It may hang.
func probe(fsys disk.FS, d Disk) (r Result) {
	if err := d.Verify(); err != nil {
		return Result{Fault: strangerFault(err), Err: ais.Errorf(ais.Unavailable, "its identity: %w", err)}
	}
	start := time.Now()
	err := writeAndRead(fsys, path.Join(d.Dir, probeBase), uint64(start.UnixNano()))
	r = Result{Took: time.Since(start), Fault: disk.FaultOf(err), Err: err}
	if errors.Is(err, errOther) || errors.Is(err, fs.ErrNotExist) {
		r.Fault = disk.MajorFault // Verify has just seen the directory
	}
	return r
}

// strangerFault classes why a disk does not show its identity: that it is not there, or another's, is as bad as an
// I/O error. Only what the process lacks says nothing.
func strangerFault(err error) disk.Fault {
	for _, own := range [...]error{syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM} {
		if errors.Is(err, own) {
			return disk.NoFault
		}
	}
	return disk.MajorFault
}

var errOther = errors.New("the data read back differs from the data written")

// writeAndRead leaves nothing behind, unless it fails; then the next one clears it.
func writeAndRead(fsys disk.FS, name string, seed uint64) error {
	if err := fsys.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	want := disk.AlignedBuffer(probeSize)
	for i := 0; i < probeSize; i += 8 {
		binary.LittleEndian.PutUint64(want[i:], seed+uint64(i))
	}
	if err := useFile(fsys, name, disk.Create, func(f disk.File) error {
		if _, err := f.WriteAt(want, 0); err != nil {
			return err
		}
		return f.Sync()
	}); err != nil {
		return err
	}
	got := disk.AlignedBuffer(probeSize)
	if err := useFile(fsys, name, disk.ReadOnly|disk.Direct, func(f disk.File) error {
		_, err := f.ReadAt(got, 0)
		return err
	}); err != nil {
		return err
	}
	if !bytes.Equal(got, want) {
		return errOther
	}
	return fsys.Remove(name)
}

func useFile(fsys disk.FS, name string, flags disk.Flag, use func(disk.File) error) error {
	f, err := fsys.OpenFile(name, flags)
	if err != nil {
		return err
	}
	return errors.Join(use(f), f.Close())
}
