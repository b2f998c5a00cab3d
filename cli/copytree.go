package cli

import (
	"context"
	"errors"
	"os"
	"slices"

	"github.com/ais/ais"
)

// route leads from a directory or a prefix to another.
type route struct {
	*copier
	from, to place
	root     *os.Root // of a local destination; nil in a dry run
}

// folder transfers what is in a directory or a folder into another. A source that is a single file or object is
// transferred as such.
func (c *copier) folder(ctx context.Context, from, to place) error {
	if from.local() && !from.isDirectory() {
		return c.one(ctx, from, to)
	}
	if !from.local() {
		switch found, err := c.remote.anyUnder(ctx, from.folder(), false); {
		case err != nil:
			return err
		case !found && from.folder() != from.location:
			return c.one(ctx, from, to)
		case !found && from.name != "":
			return emptyFolder(from.location)
		}
	}
	from.location, to.location = from.folder(), to.folder()
	return c.tree(ctx, from, to)
}

// tree transfers everything below a directory or under a prefix.
func (c *copier) tree(ctx context.Context, from, to place) error {
	if c.version != "" {
		return usagef("--version selects a version of one object and cannot be used with a folder")
	}
	r := &route{copier: c, from: from, to: to}
	scan := func(visit func(item) error) error { return r.scanSource(ctx, visit) }
	if from.overlaps(to.location) { // the listing must not see the copies
		items, err := collect(scan)
		if err == nil {
			err = checkOverlap(from.location, to.location, items)
		}
		if err != nil {
			return err
		}
		scan = func(visit func(item) error) error { return visitAll(items, visit) }
	}
	if err := r.open(); err != nil {
		return err
	}
	defer r.close()
	err := c.batch(ctx, func(_ context.Context, b *batch, add func(transfer) error) error { return r.queue(b, scan, add) })
	if err == nil && c.move && !c.dryRun && from.local() {
		return removeEmptyDirectories(ctx, from.path)
	}
	return err
}

// checkOverlap refuses a transfer within one bucket that would overwrite one of its own sources.
func checkOverlap(from, to location, items []item) error {
	sources := make(map[string]bool, len(items))
	for _, it := range items {
		sources[from.name+it.name] = true
	}
	for _, it := range items {
		if key := to.name + it.name; sources[key] {
			return usagef("%s is both a source and a destination; nothing was changed: choose a destination outside the source",
				printable(location{to.bucket, key}.String()))
		}
	}
	return nil
}

func visitAll(items []item, visit func(item) error) error {
	for _, it := range items {
		if err := visit(it); err != nil {
			return err
		}
	}
	return nil
}

// open creates a local destination.
func (r *route) open() (err error) {
	if r.to.path == standardStream {
		return usagef("several objects cannot go to standard output: name one object, or a directory")
	}
	if !r.to.local() || r.dryRun {
		return nil
	}
	if err = os.MkdirAll(r.to.path, 0o777); err == nil {
		r.root, err = os.OpenRoot(r.to.path)
	}
	return oneLine(err)
}

func (r *route) close() {
	if r.root != nil {
		_ = r.root.Close() // a directory handle holds no data
	}
}

// scanSource visits the items of the source and marks those that the destination cannot store.
func (r *route) scanSource(ctx context.Context, visit func(item) error) error {
	if r.to.local() {
		l := newLayout(visit)
		if err := r.remote.scan(ctx, r.from, l.add); err != nil {
			return err
		}
		return l.finish()
	}
	return r.remote.scan(ctx, r.from, func(it item) error {
		if it.kind == plainItem {
			it.refused = ais.CheckName(r.to.name + it.name)
		}
		return visit(it)
	})
}

// queue adds a transfer for each item. A progress bar needs the total first, which takes a scan of its own.
func (r *route) queue(b *batch, scan func(func(item) error) error, add func(transfer) error) error {
	if b.bar != nil && !r.dryRun {
		var total int64
		err := scan(func(it item) error {
			if it.refused == nil {
				total += it.size
			}
			return nil
		})
		if err != nil {
			return err
		}
		b.bar.expect(total)
	}
	return scan(func(it item) error {
		switch {
		case it.kind == specialItem:
			b.skip(r.from.join(it.name).path)
			return nil
		case it.kind == folderItem && r.from.local():
			return nil
		}
		return add(r.transfer(it))
	})
}

// transfer moves one item along the route.
func (r *route) transfer(it item) transfer {
	from, to := r.from.join(it.name), r.to.join(it.name)
	t := transfer{name: from.location.String(), refused: it.refused, plan: r.action(from, to, it.size)}
	if from.local() {
		t.name = from.path
	}
	t.do = func(ctx context.Context, moved *countingWriter) error {
		switch {
		case from.local():
			return r.upload(ctx, from.path, to.location, moved)
		case to.local():
			return r.downloadItem(ctx, it, moved)
		case to.name == "" && it.kind == folderItem: // the top of a bucket has no marker
			return r.removeSource(ctx, from.location, it.etag)
		}
		return r.copyObject(ctx, from.location, to.location, moved)
	}
	return t
}

// removeEmptyDirectories removes what a move leaves of a directory tree.
func removeEmptyDirectories(ctx context.Context, dir string) error {
	items, err := collect(func(visit func(item) error) error { return scanDirectory(ctx, dir, visit) })
	if err != nil {
		return oneLine(err)
	}
	for _, it := range slices.Backward(items) {
		if it.kind == folderItem {
			if err := os.Remove(place{path: dir}.join(it.name).path); err != nil && !errors.Is(err, os.ErrExist) {
				return oneLine(err)
			}
		}
	}
	if info, err := os.Lstat(dir); err == nil && info.IsDir() {
		_ = os.Remove(dir) // it stays if it is in use, a mount point or not empty
	}
	return nil
}
