//go:build linux

package minioserver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/ais/ais/cli/internal/minio/miniodrive"
)

// Folders implements provision.Folders. It is not safe for concurrent use.
type Folders struct {
	dir    string
	except []string
	log    *slog.Logger
	logged map[string]bool
}

// NewFolders returns the folders in dir, except some. The log gets the name of each one that cannot become a bucket, once.
func NewFolders(dir string, log *slog.Logger, except ...string) *Folders {
	return &Folders{dir: dir, except: except, log: log}
}

// Scan implements provision.Folders.
func (f *Folders) Scan() (all, empty []string, err error) {
	entries, err := os.ReadDir(f.dir)
	if err != nil {
		return nil, nil, err
	}
	logged := map[string]bool{}
	skip := func(name, message string) {
		if !f.logged[name] {
			f.log.Warn(message, "folder", filepath.Join(f.dir, name))
		}
		logged[name] = true
	}
	for _, e := range entries {
		name := e.Name()
		path := filepath.Join(f.dir, name)
		if strings.HasPrefix(name, ".") || name == "lost+found" || slices.Contains(f.except, name) || !isDir(path) {
			continue
		}
		if !isBucketName(name) {
			skip(name, "folder ignored: its name is not that of a bucket")
			continue
		}
		all = append(all, name)
		if holdsFiles(path) {
			advice := "the files in this folder are not served: upload them with 'ais put FOLDER BUCKET/'"
			if !f.logged[name] && miniodrive.HoldsObjects(path) {
				advice = "this folder holds objects in MinIO's format, which are not served: move it to another directory, and run 'ais import --drive' on that"
			}
			skip(name, advice)
			continue
		}
		empty = append(empty, name)
	}
	f.logged = logged
	return all, empty, nil
}

// placeholders are the files that only keep an empty folder in a repository, or that a file manager has left.
var placeholders = [...]string{".gitkeep", ".gitignore", ".keep", ".DS_Store"}

// holdsFiles reports whether there is a file at any depth, or may be one. It stops at the first.
func holdsFiles(dir string) bool {
	d, err := os.Open(dir)
	if err != nil {
		return true
	}
	defer func() { _ = d.Close() }()
	for {
		entries, err := d.ReadDir(64)
		if err != nil {
			return !errors.Is(err, io.EOF)
		}
		for _, e := range entries {
			if e.IsDir() && holdsFiles(filepath.Join(dir, e.Name())) || !e.IsDir() && !slices.Contains(placeholders[:], e.Name()) {
				return true
			}
		}
	}
}

// Watch implements provision.Folders.
func (f *Folders) Watch(ctx context.Context, changed func()) error {
	return WatchFolders(ctx, changed, f.dir)
}

// WatchFolders calls changed once, and then whenever an entry comes or goes, until ctx ends. Only the first folder must exist; the
// others are in it. It uses inotify, so an idle disk is not read.
func WatchFolders(ctx context.Context, changed func(), first string, others ...string) error {
	const entryChanges = unix.IN_CREATE | unix.IN_DELETE | unix.IN_MOVE
	fd, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
	if err != nil {
		return fmt.Errorf("inotify: %w", err)
	}
	events := os.NewFile(uintptr(fd), "inotify")
	defer func() { _ = events.Close() }()
	if _, err := unix.InotifyAddWatch(fd, first, entryChanges); err != nil {
		return fmt.Errorf("watch %s: %w", first, err)
	}
	stop := context.AfterFunc(ctx, func() { _ = events.Close() })
	defer stop()
	buffer := make([]byte, 16<<10)
	raw, err := events.SyscallConn() // it keeps the descriptor from being closed during a call
	if err != nil {
		return err
	}
	for {
		for _, folder := range others {
			_ = raw.Control(func(fd uintptr) { _, _ = unix.InotifyAddWatch(int(fd), folder, entryChanges) }) // it may come later
		}
		changed()
		if _, err := events.Read(buffer); err != nil {
			return err
		}
	}
}
