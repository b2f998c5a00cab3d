package client

import (
	"archive/tar"
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/ais/ais"
)

// The names of files in a batch that are not entries.
const (
	batchMissingPrefix = "__404__/"
	batchErrorName     = "__error__"
)

// BatchFile describes the result of one entry.
type BatchFile struct {
	Entry    int    // its index in the request
	Name     string // in the tar stream
	Size     int64
	Modified time.Time // of the object
	Missing  bool      // only with BatchRequest.AllowMissing
}

// BatchReader returns the files of a batch in order. It is for one goroutine.
type BatchReader struct {
	body          io.ReadCloser
	stream        *bufio.Reader
	files         *tar.Reader
	next, entries int
	err           error
}

// Batch reads up to BatchEntriesMax objects, members or ranges in one request. The caller closes the reader.
func Batch(ctx context.Context, c *Client, request BatchRequest) (*BatchReader, error) {
	for i, e := range request.Entries {
		if !utf8.ValidString(e.Key) || !utf8.ValidString(e.Member) {
			return nil, ais.NounErrorf(ais.Invalid, ais.NounName, "entry %d: the key or the member is not valid UTF-8", i)
		}
	}
	body, err := json.Marshal(request)
	if err != nil {
		return nil, ais.Errorf(ais.Invalid, "batch: %w", err)
	}
	resp, err := c.do(ctx, &call{method: http.MethodPost, path: "/v1/batch", body: bytes.NewReader(body), size: int64(len(body)),
		header: http.Header{"Content-Type": {"application/json"}}, read: true, control: true})
	if err != nil {
		return nil, err
	}
	stream := bufio.NewReaderSize(resp.Body, 64<<10)
	return &BatchReader{body: resp.Body, stream: stream, files: tar.NewReader(stream), entries: len(request.Entries)}, nil
}

// Next advances to the next file, whose content Read then returns. It returns io.EOF only after a complete stream with a
// file for each entry.
func (r *BatchReader) Next() (*BatchFile, error) {
	if r.err != nil {
		return nil, r.err
	}
	h, err := r.files.Next()
	switch {
	case err == io.EOF && r.next == r.entries:
		if _, err = io.Copy(io.Discard, r.stream); err != nil {
			return nil, r.broken(err)
		}
		r.err = io.EOF
	case err == io.EOF:
		return nil, r.broken(io.ErrUnexpectedEOF)
	case err != nil && !errors.Is(err, tar.ErrInsecurePath):
		return nil, r.broken(err)
	case h.Name == batchErrorName:
		text, _ := io.ReadAll(io.LimitReader(r.files, 64<<10)) // this file is always truncated
		name, message, _ := strings.Cut(strings.TrimSpace(string(text)), ": ")
		kind, _ := kindNamed(name)
		r.err = &ais.Error{Kind: kind, Message: "the batch failed: " + message}
	case r.next == r.entries:
		r.err = ais.Errorf(ais.Internal, "the batch has more files than its %d entries", r.entries)
	default:
		r.next++
		return &BatchFile{Entry: r.next - 1, Name: h.Name, Size: h.Size, Modified: h.ModTime, Missing: strings.HasPrefix(h.Name, batchMissingPrefix)}, nil
	}
	return nil, r.err
}

// Read returns the content of the current file.
func (r *BatchReader) Read(p []byte) (int, error) {
	if r.err != nil {
		return 0, r.err
	}
	n, err := r.files.Read(p)
	if err != nil && err != io.EOF {
		err = r.broken(err)
	}
	return n, err
}

func (r *BatchReader) broken(err error) error {
	kind := ais.Unavailable
	if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		kind = ais.Canceled
	}
	r.err = ais.Errorf(kind, "the batch broke off after %d of %d entries had begun: %w", r.next, r.entries, err)
	return r.err
}

// Close ends the request.
func (r *BatchReader) Close() error { return r.body.Close() }
