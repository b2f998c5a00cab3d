package miniodrive

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/ais/ais"
)

// SystemFolder is the folder of a drive in which MinIO keeps its own files.
const SystemFolder = ".minio.sys"

const formatFile = SystemFolder + "/format.json"

// Drive is an open drive. It is safe for concurrent use.
type Drive struct {
	Dir string
	ID  string // of the deployment; it stays when the drive is copied

	root  *os.Root
	batch int    // batchMax, except in tests
	cache *cache // may be nil
}

// Holds reports whether MinIO has formatted a directory, in any format.
func Holds(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, formatFile))
	return err == nil
}

// Open opens a drive. It refuses other formats, with the way out.
func Open(dir string) (*Drive, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, ais.Errorf(ais.Invalid, "cannot open MinIO's drive: %w", err)
	}
	d := &Drive{Dir: dir, root: root, batch: batchMax}
	if err := d.readFormat(); err != nil {
		return nil, errors.Join(err, root.Close())
	}
	return d, nil
}

// Close closes the drive.
func (d *Drive) Close() error { return d.root.Close() }

func (d *Drive) readFormat() error {
	file, _, err := d.openFile(formatFile)
	if errors.Is(err, fs.ErrNotExist) {
		if err := CheckRestored(d.Dir); err != nil {
			return err
		}
		return ais.Errorf(ais.Invalid, "%s is not a drive of MinIO: it has no %s. Give the directory that 'minio server' was started with", d.Dir, formatFile)
	}
	if err != nil {
		return d.unreadable(err)
	}
	defer func() { _ = file.Close() }()
	var format struct {
		Format, ID string
		XL         struct {
			Version string
			Sets    [][]string
		}
	}
	if err := json.NewDecoder(io.LimitReader(file, 1<<20)).Decode(&format); err != nil {
		return d.refuse("its %s is damaged (%v)", formatFile, err)
	}
	switch drives := len(slices.Concat(format.XL.Sets...)); {
	case drives > 1:
		return d.refuse("it is one of a set of %d drives, and holds only a part of each object", drives)
	case format.Format != "xl-single":
		return d.refuse("it has the format %.20q, and ais reads only \"xl-single\"", format.Format)
	case format.XL.Version != "3":
		return d.refuse("it has version %.20q of its format, and ais reads only \"3\"", format.XL.Version)
	}
	d.ID = format.ID
	return nil
}

// refuse returns the error for a drive that only MinIO can read.
func (d *Drive) refuse(cause string, args ...any) error {
	return ais.Errorf(ais.Precondition, "cannot read MinIO's drive %s: %s.\n"+
		"Run MinIO on it, run ais on a new directory and another port, and import over S3:\n\n"+
		"  ais remote add old http://MINIO_HOST:9000\n"+
		"  ais import old", d.Dir, fmt.Sprintf(cause, args...))
}

// unreadable returns the error for a failure that is not the fault of one object.
func (d *Drive) unreadable(err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return ais.Errorf(ais.Denied, "cannot read MinIO's drive %s: %w. Run ais as the user that ran MinIO", d.Dir, err)
	}
	return ais.Errorf(ais.Unavailable, "cannot read MinIO's drive %s: %w", d.Dir, err)
}

// buckets returns the names of the folders that MinIO takes for buckets, in order, and those of links with such a name.
func (d *Drive) buckets() (names, links []string, _ error) {
	err := d.eachEntry(".", func(e fs.DirEntry) {
		switch {
		case !isBucket(e.Name()):
		case e.IsDir():
			names = append(names, e.Name())
		case e.Type()&fs.ModeSymlink != 0:
			links = append(links, e.Name())
		}
	})
	if err != nil {
		return nil, nil, d.unreadable(err)
	}
	slices.Sort(names)
	return names, links, nil
}

// isBucket also accepts capitals, underscores and colons, as MinIO does in a folder that it has not created.
func isBucket(name string) bool {
	edge := func(c byte) bool { return c >= '0' && c <= '9' || c|0x20 >= 'a' && c|0x20 <= 'z' }
	other := func(c rune) bool { return c > 'z' || !edge(byte(c)) && !strings.ContainsRune(".-_:", c) }
	return len(name) >= 3 && len(name) <= 63 && edge(name[0]) && edge(name[len(name)-1]) && !strings.ContainsFunc(name, other)
}

var (
	errNotRegular = errors.New("it is not a regular file")
	errLink       = errors.New("it is a symbolic link, which ais does not follow")
)

// openFile opens a regular file. It does not wait for the writer of a named pipe.
func (d *Drive) openFile(name string) (*os.File, fs.FileInfo, error) {
	file, err := d.root.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, nil, err
	}
	info, err := file.Stat()
	switch {
	case err != nil:
	case info.IsDir(): // a key may end in /xl.meta
		err = fs.ErrNotExist
	case !info.Mode().IsRegular():
		err = errNotRegular
	default:
		return file, info, nil
	}
	_ = file.Close() // it was only read
	return nil, nil, err
}

// eachEntry visits the entries of a folder in any order.
func (d *Drive) eachEntry(folder string, visit func(fs.DirEntry)) error {
	file, err := d.openFolder(folder)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	for {
		entries, err := file.ReadDir(1024)
		for _, e := range entries {
			visit(e)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// absent reports whether an error says that a path names nothing.
func absent(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) || errors.Is(err, syscall.ENAMETOOLONG)
}

// general reports whether an error says nothing about the state of a file.
func general(err error) bool {
	return slices.ContainsFunc([]error{fs.ErrPermission, fs.ErrClosed, syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM},
		func(cause error) bool { return errors.Is(err, cause) })
}

// failure returns an error of kind Corrupt if err concerns only one object.
func (d *Drive) failure(err error) error {
	if general(err) {
		return d.unreadable(err)
	}
	return ais.Errorf(ais.Corrupt, "%w", err)
}
