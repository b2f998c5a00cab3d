package extract

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/ais/ais"
)

// MakeDestination makes the folder that gets the buckets, unless it is inside a source. A new one is closed to other users.
func MakeDestination(to string, sources []string) error {
	for _, source := range sources {
		if inside(to, source) {
			return ais.Errorf(ais.Invalid, "%s is inside %s, which is being read: choose another folder", to, source)
		}
	}
	return os.MkdirAll(to, 0o700)
}

// inside reports whether name is dir or below it. Links are followed, and name need not exist.
func inside(name, dir string) bool {
	return strings.HasPrefix(resolve(name)+"/", strings.TrimSuffix(resolve(dir), "/")+"/")
}

func resolve(name string) string {
	if resolved, err := filepath.EvalSymlinks(name); err == nil {
		name = resolved
	} else if parent := filepath.Dir(name); parent != name {
		name = filepath.Join(resolve(parent), filepath.Base(name))
	}
	if absolute, err := filepath.Abs(name); err == nil {
		return absolute
	}
	return name
}

// folder is that of a bucket. It keeps no descriptor, because a batch can have thousands of buckets.
type folder struct {
	dir string
	err error // why it cannot be used
}

func newFolder(to, bucket string, sources []string) folder {
	dir := filepath.Join(to, bucket)
	if info, err := os.Lstat(dir); err == nil && !info.IsDir() {
		return folder{err: ais.Errorf(ais.Exists, "%s is a file or a link", dir)}
	}
	for _, source := range sources {
		if inside(dir, source) || inside(source, dir) {
			return folder{err: ais.Errorf(ais.Invalid, "%s overlaps %s, which is being read", dir, source)}
		}
	}
	return folder{dir, os.MkdirAll(dir, 0o777)}
}

// write gives an object its file, which fill writes. It follows no link out of the folder, and replaces nothing.
func (f folder) write(t *task, fill func(*output) error) (existed bool, err error) {
	dir, name := path.Split(t.path)
	parent, err := f.open(dir)
	if err != nil {
		return false, err
	}
	defer func() { _ = parent.Close() }() // a directory has nothing to flush
	if name == "" {
		return false, nil
	}
	modified := time.UnixMilli(t.ModifiedUnix)
	info, err := parent.Lstat(name)
	switch {
	case err == nil && info.Mode().IsRegular() && info.Size() == t.Size && info.ModTime().Equal(modified):
		return true, nil
	case err == nil:
		return false, ais.Errorf(ais.Exists, "%s exists with another size or time", filepath.Join(f.dir, t.path))
	case !errors.Is(err, fs.ErrNotExist):
		return false, err
	}
	partial := mark + tagPart + rand.Text()
	file, err := parent.OpenFile(partial, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return false, err
	}
	err = errors.Join(fill(&output{file: file}), file.Close())
	if err == nil {
		err = parent.Chtimes(partial, modified, modified)
	}
	if err == nil {
		err = parent.Rename(partial, name)
	}
	if err != nil {
		return false, errors.Join(err, parent.Remove(partial))
	}
	return false, nil
}

// open opens a directory in the folder, and makes it if necessary.
func (f folder) open(dir string) (*os.Root, error) {
	if f.err != nil {
		return nil, f.err
	}
	root, err := os.OpenRoot(f.dir)
	if err != nil || dir == "" {
		return root, err
	}
	defer func() { _ = root.Close() }() // a directory has nothing to flush
	below, err := root.OpenRoot(dir)
	if !errors.Is(err, fs.ErrNotExist) {
		return below, err
	}
	if err := root.MkdirAll(dir, 0o777); err != nil {
		return nil, err
	}
	return root.OpenRoot(dir)
}
