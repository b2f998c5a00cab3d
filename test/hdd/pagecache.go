package hdd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

const (
	sweepInterval = 500 * time.Millisecond
	regionBytes   = 256 << 10
)

// DropCache removes the contents of the disk's files from the page cache. Inodes and directories stay cached.
func (d *Disk) DropCache(t testing.TB) {
	t.Helper()
	d.Sync(t)
	must(t, d.eachFile(func(f *os.File) error { return unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) }))
}

// KeepCold evicts pages soon after they were read, as if the disks held far more than fits in memory, until stop is
// called. A page stays for at least half a second, so that reading ahead still works. It needs Linux 6.5.
func KeepCold(t testing.TB, disks ...*Disk) (stop func()) {
	stopped := make(chan struct{})
	result := make(chan error, 1)
	go func() { result <- residency{}.sweepUntil(stopped, disks) }()
	return func() {
		close(stopped)
		must(t, <-result)
	}
}

type region struct {
	file string
	off  int64
}

// residency is the number of cached pages that the last sweep left in each region.
type residency map[region]uint64

func (r residency) sweepUntil(stopped <-chan struct{}, disks []*Disk) error {
	for {
		select {
		case <-stopped:
			return nil
		case <-time.After(sweepInterval):
		}
		for _, d := range disks {
			if err := d.eachFile(r.sweep); err != nil {
				return err
			}
		}
	}
}

// sweep evicts the clean regions of a file that have not grown since the last sweep. It evicts neighbors together,
// because the kernel keeps a large page that a range covers only in part.
func (r residency) sweep(f *os.File) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	var staleBytes int64 // just before off
	for off := int64(0); off < info.Size() || staleBytes > 0; off += regionBytes {
		var now unix.Cachestat_t
		if err := unix.Cachestat(uint(f.Fd()), &unix.CachestatRange{Off: uint64(off), Len: regionBytes}, &now, 0); err != nil {
			return fmt.Errorf("cachestat, which needs Linux 6.5: %w", err)
		}
		key := region{f.Name(), off}
		if now.Cache > 0 && now.Cache <= r[key] && now.Dirty == 0 {
			delete(r, key)
			staleBytes += regionBytes
			continue
		}
		r[key] = now.Cache
		if staleBytes == 0 {
			continue
		}
		if err := unix.Fadvise(int(f.Fd()), off-staleBytes, staleBytes, unix.FADV_DONTNEED); err != nil {
			return err
		}
		staleBytes = 0
	}
	return nil
}

// eachFile visits the regular files of the disk, except those that disappear meanwhile.
func (d *Disk) eachFile(visit func(*os.File) error) error {
	return filepath.WalkDir(d.Dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return unlessGone(err)
		}
		f, err := os.Open(path)
		if err != nil {
			return unlessGone(err)
		}
		defer release(f)
		return visit(f)
	})
}

func unlessGone(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
