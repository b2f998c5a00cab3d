package cli

import (
	"crypto/rand"
	"errors"
	"io"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"

	"github.com/ais/ais"
)

// checkLocalName reports whether an object name may become a path below a directory. Object names
// may be anything; paths may not: what would leave the directory, or what no file can be called, is
// refused rather than changed, so that no two objects end in one file.
func checkLocalName(name string) error {
	bad := func(why string) error {
		return ais.NounErrorf(ais.Invalid, ais.NounName, "%q cannot be a file here: %s; %s", name, why, fetchAlone)
	}
	switch {
	case name == "":
		return bad("nothing follows the prefix")
	case strings.ContainsRune(name, 0):
		return bad("it has a NUL byte")
	case strings.HasPrefix(name, "/"):
		return bad("it is an absolute path")
	case strings.HasSuffix(name, "/"):
		return bad("it ends in a slash")
	}
	for part := range strings.SplitSeq(name, "/") {
		switch {
		case part == "":
			return bad("it has two slashes in a row")
		case part == "." || part == "..":
			return bad("it has the path element " + part)
		case len(part) > 255:
			return bad("it has a path element of more than 255 bytes")
		case runtime.GOOS == "windows" && !validOnWindows(part):
			return bad("Windows does not allow this file name")
		}
	}
	return nil
}

// temporaryPrefix begins the names of files that are not whole yet.
const temporaryPrefix = ".ais-"

// createLocal fills a new file below root by fill, and gives it its name when it is whole. Nothing
// outside root is touched, whatever the name and whatever links lie there: os.Root resolves every
// path element by itself.
func createLocal(root *os.Root, name string, fill func(io.Writer) error) error {
	if err := checkLocalName(name); err != nil {
		return err
	}
	dir := path.Dir(name)
	if err := root.MkdirAll(dir, 0o777); err != nil {
		return explainBlocked(name, err)
	}
	temporary := path.Join(dir, temporaryPrefix+rand.Text())
	f, err := createReplacement(root, temporary, name)
	if err != nil {
		return explainBlocked(name, err)
	}
	err = fill(f)
	if e := f.Close(); err == nil {
		err = e
	}
	if err == nil {
		err = root.Rename(temporary, name)
	}
	if err != nil {
		return errors.Join(explainBlocked(name, err), root.Remove(temporary))
	}
	return nil
}

// createReplacement creates the file temporary, which is to be renamed to name. If name exists, the new file gets its
// permissions while it is still empty, and is private until then.
func createReplacement(root *os.Root, temporary, name string) (*os.File, error) {
	const flags = os.O_CREATE | os.O_EXCL | os.O_WRONLY
	old, err := root.Stat(name)
	if err != nil || !old.Mode().IsRegular() {
		return root.OpenFile(temporary, flags, 0o666)
	}
	f, err := root.OpenFile(temporary, flags, 0o600)
	if err == nil {
		copyPermissions(f, old)
	}
	return f, err
}

// explainBlocked words what happens where one object is named as the directory of another.
func explainBlocked(name string, err error) error {
	if errors.Is(err, syscall.ENOTDIR) || errors.Is(err, syscall.EISDIR) || errors.Is(err, syscall.EEXIST) || errors.Is(err, syscall.ENOTEMPTY) {
		return inTheWay(name)
	}
	// os.Root has no exported error for a link that leads out of it.
	if errors.Is(err, syscall.ENAMETOOLONG) || errors.Is(err, syscall.EILSEQ) || strings.Contains(err.Error(), "path escapes") {
		return ais.NounErrorf(ais.Invalid, ais.NounName, "%q cannot be a file here: %w; %s", name, err, fetchAlone)
	}
	return err
}

// createFile is createLocal for a path that the user has named, which may lie anywhere. A device or
// a pipe is written to as it is.
func createFile(file string, fill func(io.Writer) error) error {
	if info, err := os.Stat(file); err == nil && !info.Mode().IsRegular() {
		if info.IsDir() {
			return usagef("%s is a directory", file)
		}
		f, err := os.OpenFile(file, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		return errors.Join(fill(f), f.Close())
	}
	if link, err := filepath.EvalSymlinks(file); err == nil {
		file = link // replace what it points to, not the link
	}
	root, err := os.OpenRoot(filepath.Dir(file))
	if err != nil {
		return err
	}
	defer root.Close()
	return createLocal(root, filepath.Base(file), fill)
}
