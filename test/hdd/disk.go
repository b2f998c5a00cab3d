package hdd

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/ais/ais/test/loopfs"
)

const (
	loopControl      = "/dev/loop-control"
	readAheadSectors = 256 // 128 KiB
)

// Disk is a simulated hard disk with XFS.
type Disk struct {
	Dir string // its mount point

	drive  string
	device string
}

// Add formats and mounts a new disk, which is Instant.
func (r *Rack) Add(t testing.TB) *Disk {
	t.Helper()
	drive, err := os.MkdirTemp(filepath.Join(r.Dir, mountsFolder), "")
	must(t, err)
	must(t, r.calls.Call("Rack.Add", addCall{drive, r.Model}, nil))
	loop, err := attachLoop(filepath.Join(drive, imageName))
	must(t, err)
	defer release(loop)
	must(t, unix.IoctlSetInt(int(loop.Fd()), unix.BLKRASET, readAheadSectors))
	d := &Disk{Dir: drive + "-xfs", drive: drive, device: loop.Name()}
	loopfs.Run(t, "mkfs.xfs", "-qfK", "-l", "size=64m", d.device)
	d.mount(t)
	return d
}

// attachLoop opens a loop device for an image. The kernel frees it when it is neither open nor mounted.
func attachLoop(path string) (*os.File, error) {
	image, err := os.OpenFile(path, os.O_RDWR|unix.O_DIRECT, 0)
	if err != nil {
		return nil, err
	}
	defer release(image)
	config := &unix.LoopConfig{Fd: uint32(image.Fd()), Size: pageBytes}
	config.Info.Flags = unix.LO_FLAGS_AUTOCLEAR | unix.LO_FLAGS_DIRECT_IO
	for {
		loop, err := openFreeLoop()
		if err != nil {
			return nil, err
		}
		err = unix.IoctlLoopConfigure(int(loop.Fd()), config)
		if err == nil {
			return loop, nil
		}
		release(loop)
		if !errors.Is(err, unix.EBUSY) { // or else another process has just taken the device
			return nil, fmt.Errorf("configure %s: %w", loop.Name(), err)
		}
	}
}

func openFreeLoop() (*os.File, error) {
	control, err := os.Open(loopControl)
	if err != nil {
		return nil, err
	}
	defer release(control)
	number, err := unix.IoctlRetInt(int(control.Fd()), unix.LOOP_CTL_GET_FREE)
	if err != nil {
		return nil, fmt.Errorf("find a free loop device: %w", err)
	}
	return os.OpenFile(fmt.Sprint("/dev/loop", number), os.O_RDWR, 0)
}

func (d *Disk) mount(t testing.TB) {
	t.Helper()
	must(t, os.Mkdir(d.Dir, 0o700))
	must(t, unix.Mount(d.device, d.Dir, "xfs", unix.MS_NOATIME, ""))
}

// Remount empties all caches of the disk, as a reboot does. No file on it may be open.
func (d *Disk) Remount(t testing.TB) {
	t.Helper()
	loop, err := os.Open(d.device) // keeps the device while it is not mounted
	must(t, err)
	defer release(loop)
	must(t, unix.Unmount(d.Dir, 0))
	must(t, os.Remove(d.Dir)) // a copy of the mount in another namespace would keep the caches
	d.mount(t)
}

// Sync writes out all that the filesystem has buffered.
func (d *Disk) Sync(t testing.TB) {
	t.Helper()
	dir, err := os.Open(d.Dir)
	must(t, err)
	defer release(dir)
	must(t, unix.Syncfs(int(dir.Fd())))
}

// release closes a file through which nothing was written.
func release(f *os.File) { _ = f.Close() }
