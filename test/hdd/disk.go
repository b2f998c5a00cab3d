package hdd

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/ais/ais/test/loopfs"
	"github.com/ais/ais/test/prereq"
)

const (
	loopControl      = "/dev/loop-control"
	readAheadSectors = 256 // 128 KiB
)

// Disk is a simulated hard disk with a filesystem.
type Disk struct {
	Dir string // its mount point

	drive  string
	device string
	format format
}

// format says how a filesystem is made and mounted.
type format struct {
	filesystem Filesystem
	before     []string // the arguments of mkfs, around the device
	after      []string
	options    string // of the mount
}

// Add formats a new disk with XFS and mounts it. The disk is Instant.
func (r *Rack) Add(t testing.TB) *Disk {
	t.Helper()
	return r.add(t, addCall{Model: r.Model}, format{filesystem: XFS, before: []string{"-qfK", "-l", "size=64m"}})
}

func (r *Rack) add(t testing.TB, call addCall, f format) *Disk {
	t.Helper()
	drive, err := os.MkdirTemp(filepath.Join(r.Dir, mountsFolder), "")
	must(t, err)
	call.Drive = drive
	must(t, r.calls.Call("Rack.Add", call, nil))
	loop, err := attachLoop(filepath.Join(drive, imageName))
	must(t, err)
	defer release(loop)
	must(t, unix.IoctlSetInt(int(loop.Fd()), unix.BLKRASET, readAheadSectors))
	d := &Disk{Dir: drive + "-" + string(f.filesystem), drive: drive, device: loop.Name(), format: f}
	loopfs.Run(t, "mkfs."+string(f.filesystem), slices.Concat(f.before, []string{d.device}, f.after)...)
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
	err := unix.Mount(d.device, d.Dir, string(d.format.filesystem), unix.MS_NOATIME, d.format.options)
	if errors.Is(err, unix.ENODEV) {
		prereq.Missing(t, "a kernel with "+string(d.format.filesystem))
	}
	must(t, err)
}

// Remount empties all caches of the disk, as a reboot does. No file on it may be open.
func (d *Disk) Remount(t testing.TB) {
	t.Helper()
	d.whileUnmounted(t, func() {})
}

// whileUnmounted runs a function that may change the drive's content.
func (d *Disk) whileUnmounted(t testing.TB, do func()) {
	t.Helper()
	loop, err := os.Open(d.device) // keeps the device while it is not mounted
	must(t, err)
	defer release(loop)
	must(t, unix.Unmount(d.Dir, 0))
	must(t, os.Remove(d.Dir)) // a copy of the mount in another namespace would keep the caches
	must(t, awaitUnused(d.device))
	do()
	must(t, unix.IoctlSetInt(int(loop.Fd()), unix.BLKFLSBUF, 0)) // the device has a cache of its own
	d.mount(t)
}

// awaitUnused waits until no filesystem holds a device. Another process may be the last to let go of a mount.
func awaitUnused(device string) error {
	deadline := time.Now().Add(time.Minute)
	for {
		exclusive, err := os.OpenFile(device, os.O_RDONLY|unix.O_EXCL, 0)
		if err == nil {
			return exclusive.Close()
		}
		if !errors.Is(err, unix.EBUSY) || time.Now().After(deadline) {
			return err
		}
		<-time.After(10 * time.Millisecond)
	}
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
