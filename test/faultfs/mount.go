package faultfs

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
)

// FS is a filesystem that is mounted.
type FS struct {
	at     string
	faults atomic.Pointer[faults]
	server *fuse.Server
	guard  *exec.Cmd
	alive  io.Closer // while it is open the guard waits
}

// Mount shows the directory dir at the directory at, without faults. The caller must Close it.
func Mount(dir, at string) (*FS, error) {
	var st syscall.Stat_t
	if err := syscall.Stat(dir, &st); err != nil {
		return nil, fmt.Errorf("faultfs: %s: %w", dir, err)
	}
	f := &FS{at: at}
	f.Set()
	root := &node{faults: f, LoopbackNode: fs.LoopbackNode{RootData: &fs.LoopbackRoot{Path: dir, Dev: st.Dev}}}
	root.RootData.RootNode = root
	if err := f.startGuard(); err != nil {
		return nil, err
	}
	remembered := time.Second
	syscall.ForkLock.RLock() // a process that is started now would hold the filesystem's device, and so its requests, for ever
	server, err := fs.Mount(at, root, &fs.Options{EntryTimeout: &remembered, MountOptions: fuse.MountOptions{
		FsName: dir, Name: "faultfs", DirectMountStrict: true, MaxWrite: fuse.MAX_KERNEL_WRITE, DisableXAttrs: true,
		DisabledCapabilities: fuse.CAP_PASSTHROUGH, // reads and writes must come by here
	}})
	closeDevicesOnExec()
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, errors.Join(fmt.Errorf("faultfs: mount %s: %w", at, err), f.stopGuard())
	}
	f.server = server
	return f, nil
}

// closeDevicesOnExec keeps the devices of FUSE, which the library opens, from the processes that this one starts.
func closeDevicesOnExec() {
	for fd := range 1024 {
		if to, err := os.Readlink(fmt.Sprintf("/proc/self/fd/%d", fd)); err == nil && to == "/dev/fuse" {
			syscall.CloseOnExec(fd)
		}
	}
}

// startGuard starts a process that takes the mount away when this one has ended, however it ended.
func (f *FS) startGuard() error {
	f.guard = exec.Command("/bin/sh", "-c", `cat; umount -l "$0"`, f.at)
	f.guard.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C is not for it
	alive, err := f.guard.StdinPipe()
	if err == nil {
		err = f.guard.Start()
	}
	if err != nil {
		return fmt.Errorf("faultfs: guard: %w", err)
	}
	f.alive = alive
	return nil
}

// stopGuard ends the guard before it does anything.
func (f *FS) stopGuard() error {
	if err := f.guard.Process.Kill(); err != nil {
		return fmt.Errorf("faultfs: guard: %w", err)
	}
	_ = f.guard.Wait() // it was killed, and says so
	return nil
}

// Close takes the mount away, and returns when nothing is served any more. Whatever still waits for the filesystem, or
// comes to it by an open file, fails.
func (f *FS) Close() error {
	f.Set()
	if err := syscall.Unmount(f.at, syscall.MNT_FORCE|syscall.MNT_DETACH); err != nil {
		return fmt.Errorf("faultfs: unmount %s: %w", f.at, err) // the guard tries again
	}
	f.server.Wait()
	return f.stopGuard()
}
