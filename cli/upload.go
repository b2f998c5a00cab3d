package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"os"
	"path"
	"path/filepath"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
)

// sniffSize is how many bytes http.DetectContentType looks at.
const sniffSize = 512

// upload stores a file or standard input.
func (c *copier) upload(ctx context.Context, name string, to location, moved *countingWriter) error {
	if name == standardStream {
		return c.uploadStream(ctx, c.s.Stdin, to, moved)
	}
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	switch {
	case err != nil:
	case info.Mode().IsRegular():
		err = c.uploadFile(ctx, file, info, to, moved)
	default: // a pipe or a device that the user named
		err = c.uploadStream(ctx, file, to, moved)
	}
	_ = file.Close() // it was only read
	if err != nil || !c.move {
		return err
	}
	if now, err := os.Stat(name); err == nil && (!os.SameFile(info, now) || now.Size() != info.Size() || !now.ModTime().Equal(info.ModTime())) {
		return ais.Errorf(ais.Precondition, "%s changed during the upload and was not removed; run the command again", name)
	}
	if err := os.Remove(name); err != nil {
		return fmt.Errorf("copied, but the source remains: %w", err)
	}
	return nil
}

func (c *copier) uploadFile(ctx context.Context, file *os.File, info os.FileInfo, to location, moved *countingWriter) error {
	body := &countedFile{file: file, size: info.Size(), moved: moved}
	if !endsAt(file, info.Size()) {
		if err := body.checkSize(); err != nil {
			return err
		}
		return c.uploadStream(ctx, file, to, moved)
	}
	head := make([]byte, sniffSize)
	n, err := file.ReadAt(head, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	options := c.putOptions(head[:n], path.Ext(to.name), filepath.Ext(file.Name()))
	if c.keepTimes {
		options.Metadata = map[string]string{timeMetadata: formatFileTime(info.ModTime())}
	}
	moved.setSize(info.Size())
	err = c.put(ctx, to, body, info.Size(), options)
	if errors.Is(err, errSizeChanged) {
		return body.sizeChanged() // without the client's wrapping
	}
	return err
}

// endsAt reports whether the content of a file has the given size. Files in /proc and /sys report a size that is not theirs.
func endsAt(file *os.File, size int64) bool {
	var last [2]byte
	n, err := file.ReadAt(last[:], max(size-1, 0))
	return errors.Is(err, io.EOF) && int64(n) == min(size, 1)
}

func (c *copier) uploadStream(ctx context.Context, stream io.Reader, to location, moved *countingWriter) error {
	buffered := bufio.NewReaderSize(io.TeeReader(stream, moved), sniffSize)
	peeked := make(chan error, 1)
	go func() { // the stream may stay silent, and Ctrl-C must still end the command
		_, err := buffered.Peek(sniffSize)
		peeked <- err
	}()
	var body io.Reader = buffered
	select {
	case <-ctx.Done():
		return ctx.Err()
	case err := <-peeked:
		if errors.Is(err, io.EOF) { // a terminal would wait for more input if it were read again
			body = io.LimitReader(buffered, int64(buffered.Buffered()))
		} else if err != nil {
			return err
		}
	}
	head, _ := buffered.Peek(buffered.Buffered())
	return c.put(ctx, to, body, -1, c.putOptions(head, path.Ext(to.name)))
}

func (c *copier) put(ctx context.Context, to location, body io.Reader, size int64, o *client.PutOptions) error {
	_, err := c.remote.Put(ctx, to.bucket, to.name, body, size, o)
	return c.remote.failed(ctx, objectAction{verb: "write", permissions: "s3:PutObject", at: to}, err)
}

func (c *copier) putOptions(head []byte, extensions ...string) *client.PutOptions {
	contentType := c.contentType
	if contentType == "" {
		contentType = detectContentType(head, extensions...)
	}
	return &client.PutOptions{Headers: map[string]string{"Content-Type": contentType}}
}

// detectContentType goes by the first known extension, and otherwise by the first bytes.
func detectContentType(head []byte, extensions ...string) string {
	for _, extension := range extensions {
		if t := mime.TypeByExtension(extension); t != "" {
			return t
		}
	}
	if len(head) == 0 {
		return "application/octet-stream"
	}
	return http.DetectContentType(head)
}

// checkContentType validates --content-type.
func checkContentType(value string) error {
	if t, _, err := mime.ParseMediaType(value); value != "" && (err != nil || path.Dir(t) == ".") {
		return usagef("--content-type %q is not a media type: write it like text/html or 'text/plain; charset=utf-8'", value)
	}
	return nil
}

// countedFile counts what is read of a file. It can be rewound, so that the client may send it again. If the size of the
// file changes, it withholds the last bytes, so that the server stores nothing.
type countedFile struct {
	file  *os.File
	size  int64
	moved *countingWriter
}

var errSizeChanged = errors.New("its size changed while it was read")

func (f *countedFile) Read(b []byte) (int, error) {
	left := f.size - f.moved.n
	if left == 0 {
		return 0, io.EOF
	}
	n, err := f.file.Read(b[:min(int64(len(b)), left)])
	if errors.Is(err, io.EOF) {
		return 0, f.sizeChanged()
	}
	if int64(n) == left {
		if err := f.checkSize(); err != nil {
			return 0, err
		}
	}
	f.moved.add(int64(n))
	return n, err
}

// Seek takes back what was counted: the client seeks to the start only.
func (f *countedFile) Seek(offset int64, whence int) (int64, error) {
	f.moved.add(-f.moved.n)
	return f.file.Seek(offset, whence)
}

func (f *countedFile) checkSize() error {
	now, err := f.file.Stat()
	if err == nil && now.Size() != f.size {
		return f.sizeChanged()
	}
	return err
}

func (f *countedFile) sizeChanged() error {
	return ais.NounErrorf(ais.Invalid, ais.NounBody, "%s was not stored: %w; run the command again, or upload a copy of the file",
		printable(f.file.Name()), errSizeChanged)
}
