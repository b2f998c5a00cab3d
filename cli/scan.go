package cli

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/ais/ais/api/client"
)

type itemKind uint8

const (
	plainItem   itemKind = iota // a regular file or an object
	folderItem                  // a directory or a folder marker; its name is empty or ends in a slash
	specialItem                 // a link, device or socket
	hiddenItem                  // an empty object whose key is also a folder, on its way to a directory
)

// item is something found below a directory or under a prefix.
type item struct {
	name     string // relative, with slashes
	kind     itemKind
	size     int64
	modified time.Time
	etag     string // of an object
	refused  error  // why it cannot be stored at the destination
}

// scanDirectory visits everything below dir. It follows dir itself if that is a link, but no link below it.
func scanDirectory(ctx context.Context, dir string, visit func(item) error) error {
	top := dir + string(os.PathSeparator)
	return filepath.WalkDir(top, func(p string, e fs.DirEntry, err error) error {
		if err != nil || p == top {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		rel, err := filepath.Rel(dir, p)
		if err != nil {
			return err
		}
		name := filepath.ToSlash(rel)
		switch {
		case e.IsDir():
			return visit(item{name: name + "/", kind: folderItem})
		case !e.Type().IsRegular():
			return visit(item{name: name, kind: specialItem})
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		return visit(item{name: name, size: info.Size(), modified: info.ModTime()})
	})
}

// scanPrefix visits the objects under a prefix in key order.
func (r *remote) scanPrefix(ctx context.Context, at location, visit func(item) error) error {
	return r.list(ctx, listing{bucket: at.bucket, query: client.ListQuery{Prefix: at.name}}, func(e entry) error {
		it := item{name: strings.TrimPrefix(e.Name, at.name), size: e.Size, modified: *e.Modified, etag: e.ETag}
		if e.Size == 0 && strings.HasSuffix(e.Name, "/") {
			it.kind = folderItem
		}
		return visit(it)
	})
}

// scan visits the items of a directory or a prefix.
func (r *remote) scan(ctx context.Context, p place, visit func(item) error) error {
	if p.local() {
		return scanDirectory(ctx, p.path, visit)
	}
	return r.scanPrefix(ctx, p.location, visit)
}

// collect returns all items that scan visits, or none if it fails.
func collect(scan func(visit func(item) error) error) ([]item, error) {
	var items []item
	err := scan(func(it item) error {
		items = append(items, it)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return items, nil
}
