package remote

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// Read says what to read of a key. The zero value reads all of the current object.
type Read struct {
	Version        string
	ETag           string // an object with another one fails with NounChanged
	Part           int    // from 1
	Offset, Length int64  // within the object; a Length of 0 reads to the end
	Checksum       bool   // ask for the object's additional checksum
}

// Object is the reply to a read.
type Object struct {
	Size     int64 // of what was read; -1 if the remote does not say
	ETag     string
	Modified time.Time   // to the second
	Header   http.Header // with user metadata decoded
	// Body is set by Get, whose caller closes it. It continues after a broken connection, with the same object or not at all.
	Body io.ReadCloser
}

func (r Read) ranged() bool { return r.Offset > 0 || r.Length > 0 }

func (r Read) request(method, key string) request {
	out := request{Method: method, Key: key, Query: ofVersion(r.Version), Header: http.Header{}, object: true}
	if r.Part > 0 {
		out.Query.Set("partNumber", strconv.Itoa(r.Part))
	}
	if r.ETag != "" && r.Version == "" { // SeaweedFS would compare it with the current version; check covers both cases
		out.Header.Set("If-Match", `"`+r.ETag+`"`)
	}
	if r.Length > 0 {
		out.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", r.Offset, r.Offset+r.Length-1))
	} else if r.Offset > 0 {
		out.Header.Set("Range", fmt.Sprintf("bytes=%d-", r.Offset))
	}
	if r.Checksum {
		out.Header.Set("X-Amz-Checksum-Mode", "ENABLED")
	}
	return out
}

// ofVersion returns a query for a version, or for the current object if id is empty.
func ofVersion(id string, flags ...string) url.Values {
	query := url.Values{}
	if id != "" {
		query.Set("versionId", id)
	}
	for _, name := range flags {
		query.Set(name, "")
	}
	return query
}

// check returns the object of a reply, and the offset at which its body begins.
func (r Read) check(reply *http.Response) (o *Object, offset int64, err error) {
	h := reply.Header
	o = &Object{Size: reply.ContentLength, ETag: unquote(h.Get("ETag")), Header: h}
	o.Modified, err = http.ParseTime(h.Get("Last-Modified"))
	last := o.Size - 1
	_, _ = fmt.Sscanf(h.Get("Content-Range"), "bytes %d-%d", &offset, &last) // without a range both stay
	switch {
	case err != nil:
		return nil, 0, errNotS3
	case o.Size == 0 && (h.Get("ETag") == `""` || strings.HasSuffix(o.ETag, "-0")): // SeaweedFS answers so for a directory
		return nil, 0, &failure{status: http.StatusNotFound, Code: "NoSuchKey", Message: "The key is a directory."}
	case r.ETag != "" && o.ETag != "" && r.ETag != o.ETag:
		return nil, 0, &failure{status: http.StatusPreconditionFailed}
	case r.ranged() && offset != r.Offset:
		return nil, 0, fmt.Errorf("it begins at byte %d instead of %d", offset, r.Offset)
	case r.Length > 0 && last != r.Offset+r.Length-1:
		return nil, 0, fmt.Errorf("it is not the range of %d bytes that was asked for", r.Length)
	}
	decodeUserMetadata(h)
	return o, offset, nil
}

// Stat reads the headers of an object.
func (b Bucket) Stat(ctx context.Context, key string, r Read) (o *Object, err error) {
	err = b.call(ctx, r.request(http.MethodHead, key), func(reply *http.Response) (err error) {
		if o, _, err = r.check(reply); err != nil {
			return err
		}
		return reply.Body.Close()
	})
	return o, err
}

// Get reads an object. ctx also governs its Body.
func (b Bucket) Get(ctx context.Context, key string, r Read) (o *Object, err error) {
	err = b.call(ctx, r.request(http.MethodGet, key), func(reply *http.Response) (err error) {
		var offset int64
		if o, offset, err = r.check(reply); err == nil {
			o.Body = &download{ctx: ctx, bucket: b, key: key, rest: Read{Version: r.Version, ETag: o.ETag, Offset: offset, Length: max(o.Size, 0)},
				reader: reply.Body, body: reply.Body}
		}
		return err
	})
	return o, err
}

// download is the body of an object.
type download struct {
	ctx    context.Context
	bucket Bucket
	key    string
	rest   Read
	reader io.Reader // of body; nil after it broke
	body   io.Closer
	err    error // ends all reads
}

func (d *download) Read(p []byte) (int, error) {
	for d.err == nil {
		if d.reader == nil {
			d.err = d.resume()
			continue
		}
		sized := d.rest.Length > 0
		if sized {
			p = p[:min(int64(len(p)), d.rest.Length)]
		}
		n, err := d.reader.Read(p)
		if d.rest.Offset += int64(n); sized {
			d.rest.Length -= int64(n)
		}
		switch {
		case sized && d.rest.Length == 0, !sized && errors.Is(err, io.EOF):
			d.err = io.EOF
		case err != nil:
			_ = d.body.Close() // it is broken
			d.reader = nil
		}
		if n > 0 || err == nil {
			return n, nil
		}
	}
	return 0, d.err
}

// resume asks for the rest. A reply counts only with its first byte, so a download that cannot advance gets a verdict.
func (d *download) resume() error {
	return d.bucket.call(d.ctx, d.rest.request(http.MethodGet, d.key), func(reply *http.Response) error {
		if _, _, err := d.rest.check(reply); err != nil {
			return err
		}
		reader := bufio.NewReader(reply.Body)
		if _, err := reader.Peek(1); err != nil {
			return fmt.Errorf("the download breaks off at byte %d: %w", d.rest.Offset, err)
		}
		d.reader, d.body = reader, reply.Body
		return nil
	})
}

func (d *download) Close() error {
	d.err = io.ErrClosedPipe
	return d.body.Close()
}
