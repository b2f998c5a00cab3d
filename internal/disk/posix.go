package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// Only OS has permissions and symbolic links. The functions here use them there, and do without them on any other FS.

// Permissions returns the permission bits of a file.
func Permissions(fsys FS, name string) (fs.FileMode, error) {
	if fsys != OS() {
		_, err := fsys.Stat(name)
		return 0o600, err
	}
	info, err := os.Stat(name)
	if err != nil {
		return 0, err
	}
	return info.Mode().Perm(), nil
}

// FollowLinks returns a name with its symbolic links replaced.
func FollowLinks(fsys FS, name string) (string, error) {
	if fsys != OS() {
		return name, nil
	}
	return filepath.EvalSymlinks(name)
}

// OpenLog opens a file that the owner's group may read, and creates it and its directory if they are missing. The caller
// must write only at the end.
func OpenLog(fsys FS, name string) (File, error) {
	if fsys == OS() {
		return openSystemLog(name)
	}
	if err := fsys.MkdirAll(filepath.Dir(name)); err != nil {
		return nil, err
	}
	f, err := fsys.OpenFile(name, ReadWrite)
	if errors.Is(err, fs.ErrNotExist) {
		return fsys.OpenFile(name, Create)
	}
	return f, err
}

// openSystemLog uses O_APPEND, so that a program that truncates the log leaves no hole in it.
func openSystemLog(name string) (File, error) {
	if err := os.MkdirAll(filepath.Dir(name), 0o750); err != nil {
		return nil, err
	}
	for {
		fd, err := unix.Open(name, unix.O_RDWR|unix.O_CREAT|unix.O_APPEND|unix.O_CLOEXEC, 0o640)
		if err == nil {
			return systemLog{&osFile{fd: fd, name: name}}, nil
		}
		if err != unix.EINTR {
			return nil, &fs.PathError{Op: "open", Path: name, Err: err}
		}
	}
}

// systemLog writes without an offset, so that it may also be a pipe.
type systemLog struct{ *osFile }

func (f systemLog) WriteAt(p []byte, _ int64) (done int, err error) {
	if err := f.enter("write"); err != nil {
		return 0, err
	}
	defer f.leave()
	for done < len(p) {
		n, err := unix.Write(f.fd, p[done:])
		if err == nil {
			done += n
		} else if err != unix.EINTR {
			return done, f.wrap("write", err)
		}
	}
	return done, nil
}
