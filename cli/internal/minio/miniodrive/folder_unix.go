//go:build unix

package miniodrive

import (
	"os"

	"golang.org/x/sys/unix"
)

// openFolder opens a folder for ReadDir. It returns a duplicate, because ReadDir would stat every entry of a file from an os.Root.
func (d *Drive) openFolder(name string) (*os.File, error) {
	file, err := d.root.OpenFile(name, os.O_RDONLY|unix.O_DIRECTORY, 0)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	duplicate, err := unix.FcntlInt(file.Fd(), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(duplicate), file.Name()), nil
}
