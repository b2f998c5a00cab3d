package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"mime"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"time"

	"github.com/ais/ais/api/client"
)

// read hands an object and its content to use.
func (r *remote) read(ctx context.Context, from location, version string, use func(*client.Object, io.Reader) error) error {
	o, body, err := r.Get(ctx, from.bucket, from.name, &client.GetOptions{Version: version, Latest: r.latest})
	if err != nil {
		return r.failed(ctx, reading(from, version), err)
	}
	defer func() { _ = body.Close() }() // it was only read
	err = use(o, body)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = fmt.Errorf("the download of %s ended early; try again, and see the node's log if it fails again: %w", from, err)
	}
	return oneLine(err)
}

// stream writes the content of an object to w.
func (r *remote) stream(ctx context.Context, from location, version string, w io.Writer) error {
	return r.read(ctx, from, version, func(o *client.Object, body io.Reader) error { return copyBody(w, body, o.Size) })
}

// copyBuffer is the most bytes of one read and one write. With the 32 KiB of io.Copy, a download needs
// many more system calls, and each byte is also copied through the connection's buffer.
const copyBuffer = 512 << 10

// copyBody is io.Copy for a body of so many bytes, or of -1 if that is unknown.
func copyBody(w io.Writer, body io.Reader, size int64) error {
	if size < 0 || size > copyBuffer {
		size = copyBuffer
	}
	_, err := io.CopyBuffer(struct{ io.Writer }{w}, body, make([]byte, max(size, 1))) // the ReadFrom of a file would ignore the buffer
	return err
}

// download writes an object to the file that create makes. For a move, the file is on disk before the object is deleted.
func (c *copier) download(ctx context.Context, from location, moved *countingWriter, create func(fill func(io.Writer) error) error) error {
	var etag string
	err := c.remote.read(ctx, from, c.version, func(o *client.Object, body io.Reader) error {
		etag = o.ETag
		moved.setSize(o.Size)
		return create(func(w io.Writer) error {
			err := copyBody(w, io.TeeReader(body, moved), o.Size)
			if file, ok := w.(*os.File); ok && c.move && err == nil {
				err = file.Sync()
			}
			return err
		})
	})
	if err != nil {
		return err
	}
	return c.removeSource(ctx, from, etag)
}

// downloadFile writes an object to a path that the user named.
func (c *copier) downloadFile(ctx context.Context, from location, file string, moved *countingWriter) error {
	if c.move { // a HEAD makes a cached bucket drop an outdated copy
		if _, err := c.remote.Stat(ctx, from.bucket, from.name, c.version); err != nil {
			return c.remote.failed(ctx, reading(from, c.version), err)
		}
	}
	return c.download(ctx, from, moved, func(fill func(io.Writer) error) error {
		dir := filepath.Dir(file)
		switch {
		case existsLocally(dir):
		case c.verb == "fetch": // the destination of get is always local
			return fmt.Errorf("the directory %s does not exist: create it first", dir)
		default:
			return fmt.Errorf("the directory %s does not exist: create it, or write s3:// in front of a bucket", dir)
		}
		if err := createFile(file, fill); err != nil || !c.move {
			return err
		}
		return syncDirectory(os.Open(dir))
	})
}

// downloadItem creates the file or directory of an object below the route's destination.
func (r *route) downloadItem(ctx context.Context, it item, moved *countingWriter) error {
	from, name := r.from.join(it.name).location, it.localName()
	if it.kind == plainItem {
		return r.download(ctx, from, moved, func(fill func(io.Writer) error) error {
			err := createLocal(r.root, name, fill)
			if err == nil && r.keepTimes {
				err = r.root.Chtimes(name, time.Time{}, it.modified)
			}
			for dir := name; err == nil && r.move && dir != "."; {
				dir = path.Dir(dir)
				err = syncDirectory(r.root.Open(dir))
			}
			return err
		})
	}
	if it.kind == hiddenItem {
		if err := r.checkMarker(ctx, it); err != nil {
			return err
		}
	}
	if err := r.root.MkdirAll(path.Clean(name), 0o777); err != nil {
		return explainBlocked(name, err)
	}
	return r.removeSource(ctx, from, it.etag)
}

// checkMarker accepts a hidden item if it is a folder marker of the kind that has no trailing slash but a content type.
func (r *route) checkMarker(ctx context.Context, it item) error {
	from := r.from.join(it.name).location
	o, err := r.remote.Stat(ctx, from.bucket, from.name, "")
	if err != nil {
		return r.remote.failed(ctx, reading(from, ""), err)
	}
	switch t, _, _ := mime.ParseMediaType(o.Headers["Content-Type"]); t {
	case "application/x-directory", "application/directory", "httpd/unix-directory":
		return nil
	}
	return inTheWay(it.name)
}

// syncDirectory makes the entries of a just opened directory durable, and closes it. Windows has no such call.
func syncDirectory(dir *os.File, err error) error {
	if err != nil {
		return err
	}
	if runtime.GOOS != "windows" {
		err = dir.Sync()
	}
	return errors.Join(err, dir.Close())
}
