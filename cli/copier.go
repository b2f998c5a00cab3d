package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
)

// parallelDefault is how many objects are moved at once: enough to share the syncs of a disk, few
// enough for a laptop.
const parallelDefault = 32

// copier transfers files and objects for put, get, cp, mv and sync.
type copier struct {
	s      Surroundings
	g      *globals
	remote *remote

	verb, verbPast string // "store", "stored"
	parallel       int
	version        string // of a single source object; "" is the current one
	contentType    string // of uploads; "" detects it
	noTags         bool
	dryRun         bool
	move           bool // remove each source after its copy
	keepTimes      bool // record modification times, by which sync recognizes unchanged files
}

func (c *copier) connect() (err error) {
	c.remote, err = c.g.connect()
	return err
}

func (c *copier) parallelFlag(f *pflag.FlagSet) {
	f.IntVar(&c.parallel, "parallel", parallelDefault, "number of objects to transfer at once")
}

// copyFlags declares the flags that cp, mv and sync share.
func (c *copier) copyFlags(f *pflag.FlagSet) {
	c.parallelFlag(f)
	f.BoolVar(&c.dryRun, "dry-run", false, "print what would be done and change nothing")
	f.BoolVar(&c.noTags, "no-tags", false, "do not copy tags between buckets")
}

// one transfers a single file or object. A destination that is a directory or a folder gets the name of the source.
func (c *copier) one(ctx context.Context, from, to place) error {
	size, err := c.checkSource(from)
	if err != nil {
		return err
	}
	if to, err = nameDestination(from, to); err != nil {
		return err
	}
	toStdout := to.path == standardStream || to.local() && isSameFile(to.path, c.s.Stdout)
	switch {
	case c.move && from == to:
		return usagef("%s is both source and destination; nothing was moved", printable(from.String()))
	case c.move && (from.path == standardStream || toStdout):
		return usagef("mv cannot use standard input or output: use 'ais cp'")
	case c.dryRun:
		return c.planOne(ctx, from, to, size)
	case toStdout:
		return c.remote.stream(ctx, from.location, c.version, c.s.Stdout)
	}
	done := c.verbPast + " to " + cmp.Or(to.path, to.location.String())
	if c.verb == "store" {
		done = "stored as " + to.location.String()
	}
	return runSingle(ctx, c.s, c.g, c.verb, done, func(b *batch) transfer {
		return transfer{do: func(ctx context.Context, moved *countingWriter) error {
			moved.sized = b.bar.expect
			switch {
			case from.local():
				return c.upload(ctx, from.path, to.location, moved)
			case to.local():
				return c.downloadFile(ctx, from.location, to.path, moved)
			}
			return c.copyObject(ctx, from.location, to.location, moved)
		}}
	})
}

// isSameFile reports whether a path, such as /dev/stdout, names the file that w writes to.
func isSameFile(path string, w io.Writer) bool {
	file, ok := w.(*os.File)
	if !ok {
		return false
	}
	open, err := file.Stat()
	if err != nil {
		return false
	}
	named, err := os.Stat(path)
	return err == nil && os.SameFile(open, named)
}

// checkSource refuses a source that is not a single file or object. It returns the size of a file.
func (c *copier) checkSource(from place) (int64, error) {
	switch {
	case !from.local() && from.name == "":
		return 0, usagef("%q names a bucket: write BUCKET/KEY, or add -r for all its objects", from.bucket)
	case from.local() && c.version != "":
		return 0, usagef("--version needs a source in a bucket")
	case !from.local(), from.path == standardStream:
		return 0, nil
	}
	info, err := os.Stat(from.path)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return 0, oneLine(fmt.Errorf("%w; check the path, or copy from a bucket with 'ais cp s3://BUCKET/KEY ...'", err))
	case err != nil:
		return 0, oneLine(err)
	case info.IsDir():
		return 0, usagef("%s is a directory: add -r", printable(from.path))
	case c.move && !info.Mode().IsRegular():
		return 0, usagef("%s is not a regular file: use 'ais cp'", printable(from.path))
	}
	return info.Size(), nil
}

func nameDestination(from, to place) (place, error) {
	switch {
	case from.path == standardStream && (to.name == "" || strings.HasSuffix(to.name, "/")):
		return to, usagef("standard input has no name of its own: write BUCKET/KEY")
	case from.local():
		to.location = to.within(filepath.ToSlash(filepath.Clean(from.path)))
	case !to.local():
		to.location = to.within(from.name)
	case to.isDirectory() || os.IsPathSeparator(to.path[len(to.path)-1]):
		base := path.Base(from.name)
		return to.join(base), checkLocalName(base)
	}
	return to, nil
}

// planOne is the dry run of one.
func (c *copier) planOne(ctx context.Context, from, to place, size int64) error {
	if !from.local() {
		o, err := c.remote.Stat(ctx, from.bucket, from.name, c.version)
		if err != nil {
			return c.remote.failed(ctx, reading(from.location, c.version), err)
		}
		size = o.Size
	}
	return c.batch(ctx, func(_ context.Context, _ *batch, add func(transfer) error) error {
		return add(transfer{plan: c.action(from, to, size)})
	})
}

func (c *copier) batch(ctx context.Context, produce func(context.Context, *batch, func(transfer) error) error) error {
	return runBatch(ctx, c.s, c.g, c.parallel, c.verb, c.verbPast, func(ctx context.Context, b *batch, add func(transfer) error) error {
		b.dryRun = c.dryRun
		return produce(ctx, b, add)
	})
}

func (c *copier) action(from, to place, size int64) action {
	a := action{Action: "copy", Source: from.String(), Destination: to.String(), Size: size}
	switch {
	case c.move:
		a.Action = "move"
	case from.local():
		a.Action = "upload"
	case to.local():
		a.Action = "download"
	}
	return a
}

// copyObject copies on the server.
func (c *copier) copyObject(ctx context.Context, from, to location, moved *countingWriter) error {
	copied, err := c.remote.Copy(ctx, from.bucket, from.name, to.bucket, to.name, &client.CopyOptions{Version: c.version, NoTags: c.noTags,
		Progress: func(done, total int64) {
			moved.setSize(total)
			moved.add(done - moved.n)
		}})
	if err != nil {
		needs := forVersion("s3:GetObject", c.version) + " on the source and s3:PutObject on " + printable(to.String())
		if !c.noTags {
			needs += ", and for an object with tags s3:GetObjectTagging and s3:PutObjectTagging (or --no-tags)"
		}
		return c.remote.failed(ctx, objectAction{verb: "copy", permissions: needs, at: from, version: c.version, otherBucket: to.bucket}, err)
	}
	return c.removeSource(ctx, from, copied.SourceETag)
}

// removeSource completes the move of an object, unless the object was replaced after it was copied.
func (c *copier) removeSource(ctx context.Context, from location, etag string) error {
	if !c.move {
		return nil
	}
	err := c.remote.DeleteIfMatch(ctx, from.bucket, from.name, etag)
	if err == nil || ais.IsKind(err, ais.NotFound) {
		return nil
	}
	return fmt.Errorf("copied, but the source remains: %w", c.remote.failed(ctx, deleting(from, ""), err))
}
