package mountpath

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// LockFile takes the lock file of a mountpath for this process, by flock(2): the kernel gives it back
// when the process ends, however it ends. The file holds the pid and its namespace, for the message of whoever comes
// second: that is of kind Unavailable. Close gives the lock back; the file stays.
func LockFile(name string) (io.Closer, error) {
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, ais.Errorf(ais.Unavailable, "lock: %w", err)
	}
	for {
		err = unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		if err != unix.EINTR {
			break
		}
	}
	if err == nil {
		err = writePid(f)
	}
	if err == nil {
		return f, nil
	}
	defer f.Close() // its error would say less than the one that led here
	if errors.Is(err, unix.EWOULDBLOCK) {
		return nil, ais.Errorf(ais.Unavailable, "%s is held by %s", name, holder(f))
	}
	return nil, ais.Errorf(ais.Unavailable, "lock %s: %w", name, err)
}

// pidFile is the part of an os.File that writePid needs.
type pidFile interface {
	io.WriterAt
	Truncate(size int64) error
}

func writePid(f pidFile) error {
	if err := f.Truncate(0); err != nil && !disk.IsFull(err) {
		return err
	}
	if _, err := f.WriteAt([]byte(strconv.Itoa(os.Getpid())+"\n"+pidNamespace()), 0); !disk.IsFull(err) {
		return err
	}
	return nil // the pid is only for a message
}

// pidNamespace tells containers apart, in each of which the node is process 1. It is "" without /proc.
func pidNamespace() string {
	name, _ := os.Readlink("/proc/self/ns/pid")
	return name
}

// holder names the process whose pid is in the lock file.
func holder(f *os.File) string {
	b := make([]byte, 64)
	n, err := f.ReadAt(b, 0)
	pid, namespace, _ := strings.Cut(string(b[:n]), "\n")
	switch {
	case err != nil && err != io.EOF || pid == "":
		return "another process"
	case namespace != "" && namespace != pidNamespace():
		return "process " + pid + " in another container or PID namespace"
	case pid == strconv.Itoa(os.Getpid()) && namespace == pidNamespace():
		return "this process: the same directory was given under another name"
	}
	return "process " + pid
}

// User returns the process that has the mountpath's lock file open, or 0. It takes no lock, and so cannot see a process
// of another PID namespace.
func (d *Description) User() (pid int) {
	text, _ := os.ReadFile(lockName(d.Dir)) // no file, no pid
	line, _, _ := bytes.Cut(text, []byte("\n"))
	pid, _ = strconv.Atoi(string(line))
	lock, err := os.Stat(lockName(d.Dir))
	descriptors := path.Join("/proc", strconv.Itoa(pid), "fd")
	all, _ := os.ReadDir(descriptors) // the process has ended
	isLock := func(e os.DirEntry) bool {
		open, err := os.Stat(path.Join(descriptors, e.Name()))
		return err == nil && os.SameFile(open, lock)
	}
	if err != nil || !slices.ContainsFunc(all, isLock) {
		return 0
	}
	return pid
}
