package withheld

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/mountpath/volume/format"
)

// A disk that has missed a mass delete must still have room, and time, to become a replica again.
const (
	diskShare = 10 // a folder fills at most this part of the filesystem
	filesMax  = 100_000
)

const (
	base          = "withheld"
	partialSuffix = ".tmp"
)

// Folder writes and erases the withheld objects of one mountpath. It is safe for concurrent use.
type Folder struct {
	fs      disk.FS
	dir     string
	account *space.Account

	turn chan struct{} // has an element while the files or the following fields change
	used *usage        // nil until the files are counted
	// objects is the number of complete files. It is read without the turn.
	objects atomic.Int64
	// Each warning is logged once.
	warnedKept, warnedFull bool
}

type usage struct{ files, bytes int64 }

// NewFolder returns the folder in a mountpath's data directory. It does no I/O.
func NewFolder(fsys disk.FS, data string, account *space.Account) *Folder {
	return &Folder{fs: fsys, dir: path.Join(data, base), account: account, turn: make(chan struct{}, 1)}
}

func (f *Folder) lock(ctx context.Context) error {
	select {
	case f.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ais.Errorf(ais.Canceled, "waiting for %s: %w", f.dir, context.Cause(ctx))
	}
}

func (f *Folder) unlock() { <-f.turn }

// Load finds the objects that earlier processes have kept, for Objects.
func (f *Folder) Load(ctx context.Context) error {
	if err := f.lock(ctx); err != nil {
		return err
	}
	defer f.unlock()
	names, err := Files(f.fs, path.Dir(f.dir))
	f.objects.Store(int64(len(names)))
	return err
}

// Objects returns how many objects are withheld. It does not wait for the disk.
func (f *Folder) Objects() int { return int(f.objects.Load()) }

// Keep durably copies an object out of the mountpath's store. It leaves out one whose content cannot be read, and one
// that does not fit. After an error the record must stay.
//
// The content of an erasure-coded object is read from its shards. If too few are found, the set was freed, provided that
// holdersAnswer reports that every target can be asked.
func (f *Folder) Keep(ctx context.Context, store *volume.Store, it *volume.Item, holdersAnswer func(context.Context) bool, log *slog.Logger) error {
	if err := f.lock(ctx); err != nil {
		return err
	}
	defer f.unlock()
	err := f.keep(ctx, store, it, log)
	if ais.IsKind(err, ais.Unavailable) {
		if !holdersAnswer(ctx) {
			return fmt.Errorf("withhold an object in %s: %w", f.dir, err)
		}
		err = f.keep(ctx, store, it, log) // a holder may have returned in between
	}
	unreadable := ais.IsKind(err, ais.Corrupt) || ais.IsKind(err, ais.NotFound) || ais.IsKind(err, ais.Unavailable)
	switch {
	case err == nil:
	case errors.Is(err, errFull) || ais.IsKind(err, ais.Exhausted) || disk.IsFull(err):
		warnOnce(&f.warnedFull, log, "no room to withhold more objects that the other replicas lack; they are dropped as deleted", f.dir)
	case unreadable && store.Err() == nil && ctx.Err() == nil:
	default:
		return fmt.Errorf("withhold an object in %s: %w", f.dir, err)
	}
	return nil
}

var errFull = errors.New("the folder is full")

func warnOnce(warned *bool, log *slog.Logger, message, dir string) {
	if !*warned {
		log.Warn(message, "dir", dir)
	}
	*warned = true
}

func (f *Folder) keep(ctx context.Context, store *volume.Store, it *volume.Item, log *slog.Logger) error {
	if err := f.count(); err != nil {
		return err
	}
	if !f.fits(it.Size) {
		return errFull
	}
	record, err := store.ReadHead(*it)
	if err != nil || record == nil {
		return err
	}
	head, _, err := format.DecodeHead(record, 0, 0)
	if err != nil {
		return err
	}
	name := path.Join(f.dir, fmt.Sprintf("%04x-%x", uint16(head.Slot), it.Modified[:]))
	_, err = f.fs.Stat(name)
	if err == nil {
		return f.fs.SyncDir(f.dir) // an earlier attempt may have ended before that
	}

	content, err := store.Open(it.Bucket, it.Name, &it.Version)
	if err != nil {
		return err
	}
	defer func() { _ = content.Close() }() // it only releases memory
	o := content.Object()
	replaced := o.Modified != it.Modified
	if replaced || o.Attributes.Archive.IsStub() || ais.IsCachePlaceholder(o.Attributes.StorageClass) {
		return nil
	}
	if err := f.add(ctx, name, record, content); err != nil {
		return err
	}
	warnOnce(&f.warnedKept, log, "a returning disk has objects that the other replicas have deleted or lost; "+
		"'ais extract' writes them, and 'ais start vacuum --all' erases them", f.dir)
	return nil
}

// count finds what earlier processes have kept, once.
func (f *Folder) count() error {
	if f.used != nil {
		return nil
	}
	names, err := list(f.fs, f.dir)
	if err != nil {
		return err
	}
	var used usage
	for _, name := range names {
		size, err := f.fs.Stat(name)
		if err != nil {
			return err
		}
		used.files++
		used.bytes += size
	}
	if err := f.account.Refresh(); err != nil {
		return err
	}
	f.used = &used
	return nil
}

func (f *Folder) fits(size int64) bool {
	withinShare := f.used.bytes+size <= f.account.Total()/diskShare
	return withinShare && f.used.files < filesMax && size < f.account.Room(space.Restore)
}

// add writes a file under a temporary name, and then gives it its own.
func (f *Folder) add(ctx context.Context, name string, head []byte, content ais.ObjectReader) error {
	size := int64(lengthBytes+len(head)+sumBytes) + content.Object().Size
	reservation, err := f.account.Reserve(space.Restore, size, "withheld objects")
	if err != nil {
		return err
	}
	defer reservation.Release()
	if err := f.fs.MkdirAll(f.dir); err != nil {
		return err
	}
	if err := f.fs.SyncDir(path.Dir(f.dir)); err != nil {
		return err
	}
	partial := name + partialSuffix
	if err := f.remove(partial); err != nil {
		return err
	}
	if err := writeFile(ctx, f.fs, partial, head, content); err != nil {
		_ = f.remove(partial) // otherwise Erase does
		return err
	}
	if err := f.fs.Rename(partial, name); err != nil {
		return err
	}
	f.objects.Add(1)
	f.used.files++
	f.used.bytes += size
	return f.fs.SyncDir(f.dir)
}

// Erase durably removes all withheld objects.
func (f *Folder) Erase(ctx context.Context) error {
	if err := f.lock(ctx); err != nil {
		return err
	}
	defer f.unlock()
	names, err := list(f.fs, f.dir)
	if err != nil || len(names) == 0 {
		return err
	}
	f.used = nil
	f.warnedKept = false
	f.warnedFull = false
	for _, name := range names {
		if err := f.remove(name); err != nil {
			return err
		}
	}
	f.objects.Store(0)
	return f.fs.SyncDir(f.dir)
}

func (f *Folder) remove(name string) error {
	err := f.fs.Remove(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// list returns the paths of the files in a directory, which need not exist.
func list(fsys disk.FS, dir string) ([]string, error) {
	names, err := fsys.List(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for i, name := range names {
		names[i] = path.Join(dir, name)
	}
	return names, err
}
