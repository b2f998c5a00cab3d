package clusterca

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// Files is where an identity is kept.
type Files interface {
	Permissions(name string) (fs.FileMode, error)
	ReadFile(name string) ([]byte, error)
	// WriteFileSync replaces a file atomically and durably, with mode 0600.
	WriteFileSync(name string, data []byte) error
}

// systemFiles works on every operating system, unlike package disk.
type systemFiles struct{}

func (systemFiles) Permissions(name string) (fs.FileMode, error) {
	info, err := os.Stat(name)
	if err != nil {
		return 0, err
	}
	return info.Mode().Perm(), nil
}

func (systemFiles) ReadFile(name string) ([]byte, error) { return os.ReadFile(name) }

func (systemFiles) WriteFileSync(name string, data []byte) error {
	return replaceFile(filepath.Dir(name), filepath.Base(name), data)
}

func replaceFile(dir, name string, b []byte) error {
	f, err := os.CreateTemp(dir, name+".*.new") // mode 0600
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(f.Name()) }() // nothing is left of it after the rename
	_, err = f.Write(b)
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), filepath.Join(dir, name)); err != nil {
		return err
	}
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
