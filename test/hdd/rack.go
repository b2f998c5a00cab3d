package hdd

import (
	"errors"
	"net/rpc"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/ais/ais/test/prereq"
)

// mountsFolder holds all mount points of a rack.
const mountsFolder = "mounts"

// Rack is a process that simulates disks.
type Rack struct {
	// Dir is an ordinary directory for the test's own files. Unlike t.TempDir, it is also removed after Ctrl-C.
	Dir string
	// Model is that of the disks that are added. It is Plain at first.
	Model Model

	calls *rpc.Client
}

// Start starts a rack without disks. The end of the test removes it, once no file on its disks is open.
func Start(t testing.TB) *Rack {
	t.Helper()
	prereq.Root(t, "to mount simulated hard disks")
	for _, device := range []string{"/dev/fuse", loopControl} {
		if _, err := os.Stat(device); err != nil {
			prereq.Missing(t, device)
		}
	}
	self, err := os.Executable()
	must(t, err)
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	must(t, err)
	ours := os.NewFile(uintptr(pair[0]), "rack")
	theirs := os.NewFile(uintptr(pair[1]), "test")
	dir, err := os.MkdirTemp("", "ais-hdd-")
	must(t, err)

	process := exec.Command(self, rackCommand, dir)
	process.Stdin = theirs
	process.Stderr = os.Stderr
	process.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // signals to the test's process group must not reach it
	must(t, process.Start())
	r := &Rack{Dir: dir, Model: Plain, calls: rpc.NewClient(ours)}
	t.Cleanup(func() {
		if err := errors.Join(r.calls.Close(), process.Wait()); err != nil {
			t.Error("the rack failed:", errors.Join(err, removeMounts(dir), os.RemoveAll(dir)))
		}
	})
	must(t, theirs.Close())
	must(t, os.Mkdir(filepath.Join(dir, mountsFolder), 0o700))
	return r
}

// SetSlowness changes the speed of some disks.
func (r *Rack) SetSlowness(t testing.TB, s Slowness, disks ...*Disk) {
	t.Helper()
	for _, d := range disks {
		must(t, r.calls.Call("Rack.SetSlowness", slownessCall{d.drive, s}, nil))
	}
}

// Counts returns the work of some disks since they were added.
func (r *Rack) Counts(t testing.TB, disks ...*Disk) (sum Counts) {
	t.Helper()
	var drives []string
	for _, d := range disks {
		drives = append(drives, d.drive)
	}
	must(t, r.calls.Call("Rack.Counts", drives, &sum))
	return sum
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
