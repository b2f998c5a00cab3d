package extract

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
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
	dir          string
	err          error       // why it cannot be used
	windowsNames bool        // its filesystem refuses the names that Windows does
	naming       *sync.Mutex // held while a file gets its name, which may differ from another only by case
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
	f := folder{dir: dir, err: os.MkdirAll(dir, 0o777), naming: &sync.Mutex{}}
	f.windowsNames = f.err == nil && !f.accepts(":?") && f.accepts("")
	return f
}

// accepts tries to make a file whose name has some characters.
func (f folder) accepts(characters string) bool {
	name := filepath.Join(f.dir, mark+tagPart+characters+rand.Text())
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	return err == nil && errors.Join(file.Close(), os.Remove(name)) == nil
}

// accepted returns a path of pathOf in a form that the folder can have.
func (f folder) accepted(path string) string {
	if f.windowsNames {
		return windowsPath(path)
	}
	return path
}

// write gives an object its file, which fill writes. It follows no link out of the folder, and replaces nothing.
func (f folder) write(t *task, copied func(bytes int64), fill func(*output) error) (existed bool, err error) {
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
	taken := func() error {
		return ais.Errorf(ais.Exists, "%s exists with another size, time or content", filepath.Join(f.dir, t.path))
	}
	if err == nil {
		if isFileOf(parent, info, t, fill) {
			return true, nil
		}
		return false, taken()
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	partial := mark + tagPart + rand.Text()
	file, err := parent.OpenFile(partial, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return false, err
	}
	err = errors.Join(fill(&output{file: file, copied: copied}), file.Close())
	if err == nil {
		err = parent.Chtimes(partial, modified, modified)
	}
	if err == nil {
		f.naming.Lock()
		defer f.naming.Unlock()
		if _, err = parent.Lstat(name); err == nil {
			err = taken()
		} else {
			err = parent.Rename(partial, name)
		}
	}
	if err != nil {
		return false, errors.Join(err, parent.Remove(partial))
	}
	return false, nil
}

const (
	coarsestTime  = 2 * time.Second // FAT keeps no finer times
	comparedBytes = 1 << 20
)

// isFileOf reports whether an earlier run has written a file for an object. If the filesystem has rounded its time, the
// beginning of its content has to match too: such filesystems also ignore case, so it may be that of another key.
func isFileOf(parent *os.Root, info fs.FileInfo, t *task, fill func(*output) error) bool {
	rounding := info.ModTime().Sub(time.UnixMilli(t.ModifiedUnix)).Abs()
	if !info.Mode().IsRegular() || info.Size() != t.Size || rounding >= coarsestTime {
		return false
	}
	if rounding == 0 {
		return true
	}
	file, err := parent.Open(path.Base(t.path))
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }() // it was only read
	err = fill(&output{file: &comparison{with: file}, copied: func(int64) {}})
	return err == nil || errors.Is(err, errSameBeginning)
}

var errSameBeginning = errors.New("the beginnings are the same")

// comparison is a writer that fails at the first difference from a file, or with errSameBeginning.
type comparison struct {
	with io.Reader
	same int
}

func (c *comparison) Write(p []byte) (int, error) {
	theirs := make([]byte, len(p))
	if _, err := io.ReadFull(c.with, theirs); err != nil || !bytes.Equal(theirs, p) {
		return 0, fs.ErrExist
	}
	c.same += len(p)
	if c.same >= comparedBytes {
		return len(p), errSameBeginning
	}
	return len(p), nil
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
