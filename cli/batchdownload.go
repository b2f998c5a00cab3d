package cli

import (
	"archive/tar"
	"bufio"
	"context"
	"errors"
	"io"
	"iter"
	"os"
	"strings"
	"time"

	"github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/plural"
)

// batchDownload reads any number of entries, in as many batches as that takes.
type batchDownload struct {
	*copier
	from         location
	entries      iter.Seq[client.BatchEntry]
	allowMissing bool

	files int
	moved countingWriter
}

// storeFile takes one file of a batch.
type storeFile func(e *client.BatchEntry, f *client.BatchFile, content io.Reader) error

func (d *batchDownload) run(ctx context.Context, to place) (err error) {
	began, toStdout := time.Now(), to.path == standardStream || isSameFile(to.path, d.s.Stdout)
	d.moved.bar = newProgress(d.s.Stderr, d.g, d.verb)
	switch {
	case toStdout:
		err = d.writeTar(ctx, d.s.Stdout)
	case strings.HasSuffix(to.path, ".tar") && !to.isDirectory():
		err = createFile(to.path, func(w io.Writer) error { return d.writeTar(ctx, w) })
	default:
		err = d.writeFiles(ctx, to.path)
	}
	d.moved.bar.stop()
	switch {
	case err != nil || toStdout:
		return oneLine(err)
	case d.g.json:
		return printJSON(d.s.Stdout, summary{Objects: d.files, Bytes: d.moved.n, Seconds: time.Since(began).Seconds()})
	}
	notice(d.s.Stdout, "%s, %s %s to %s", plural.Of(int64(d.files), "file"), d.g.units.size(d.moved.n), d.verbPast, printable(to.path))
	return nil
}

// writeTar joins the batches into one archive. After a failure that ends inside a file, so that no tar reader accepts it.
func (d *batchDownload) writeTar(ctx context.Context, w io.Writer) error {
	buffered := bufio.NewWriterSize(w, 256<<10)
	archive := tar.NewWriter(buffered)
	err := d.each(ctx, func(_ *client.BatchEntry, f *client.BatchFile, content io.Reader) error {
		if err := archive.WriteHeader(&tar.Header{Name: f.Name, Size: f.Size, Mode: 0o644, ModTime: f.Modified}); err != nil {
			return err
		}
		_, err := io.Copy(archive, content)
		return err
	})
	if err == nil {
		err = archive.Close()
	} else {
		_ = archive.WriteHeader(&tar.Header{Name: "__error__", Size: 1, Mode: 0o644}) // refused if a file is still open
	}
	return errors.Join(err, buffered.Flush())
}

// writeFiles names each file by its key from the last slash of the source on, and by its member.
func (d *batchDownload) writeFiles(ctx context.Context, dir string) error {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }() // each file has been closed
	return d.each(ctx, func(e *client.BatchEntry, f *client.BatchFile, content io.Reader) error {
		if f.Missing {
			return nil
		}
		name := e.Key[strings.LastIndexByte(d.from.name, '/')+1:]
		if e.Member != "" {
			name += "/" + strings.TrimPrefix(e.Member, "./")
		}
		return createLocal(root, name, func(w io.Writer) error {
			_, err := io.Copy(w, content)
			return err
		})
	})
}

func (d *batchDownload) each(ctx context.Context, store storeFile) error {
	var entries []client.BatchEntry
	for e := range d.entries {
		if entries = append(entries, e); len(entries) == client.BatchEntriesMax {
			if err := d.read(ctx, entries, store); err != nil {
				return err
			}
			entries = entries[:0]
		}
	}
	if len(entries) == 0 {
		return nil
	}
	return d.read(ctx, entries, store)
}

func (d *batchDownload) read(ctx context.Context, entries []client.BatchEntry, store storeFile) error {
	r, err := client.Batch(ctx, d.remote.Client, client.BatchRequest{Entries: entries, AllowMissing: d.allowMissing})
	if err != nil {
		return err
	}
	defer func() { _ = r.Close() }() // it was only read
	for {
		f, err := r.Next()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		if f.Missing {
			notice(d.s.Stderr, "warning: %s does not exist", printable(strings.TrimPrefix(f.Name, "__404__/")))
		} else {
			d.files++
		}
		if err := store(&entries[f.Entry], f, io.TeeReader(r, &d.moved)); err != nil {
			return err
		}
	}
}
