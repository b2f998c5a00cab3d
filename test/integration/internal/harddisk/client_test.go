package harddisk

import (
	"encoding/xml"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/auth"
)

// objects is a numbered series of objects of one size.
type objects struct {
	bucket, prefix string
	count          int
	size           int64
}

func (o objects) path(i int) string { return fmt.Sprintf("/%s/%s-%06d", o.bucket, o.prefix, i) }

// request sends the request with a number.
type request func(i int) error

// client speaks S3 to some hosts in turn. It verifies every object that it reads.
type client struct {
	http    *http.Client
	signer  *auth.Signer
	hosts   []string
	turn    atomic.Int64
	refused atomic.Int64 // replies with status 503, after which it tried again
}

func newClient(key auth.Credential) *client {
	transport := &http.Transport{MaxIdleConnsPerHost: 64, DisableCompression: true}
	return &client{http: &http.Client{Timeout: patience, Transport: transport}, signer: auth.NewSigner(key, "us-east-1")}
}

func (c *client) put(o objects) request {
	return func(i int) error { return c.do(call{method: "PUT", path: o.path(i), bodyBytes: o.size}) }
}

func (c *client) delete(o objects) request {
	return func(i int) error { return c.do(call{method: "DELETE", path: o.path(i)}) }
}

func (c *client) get(o objects) request {
	return func(i int) error {
		verify := func(body io.Reader) error { return content(o.path(i)).verify(body, 0, o.size) }
		return c.do(call{method: "GET", path: o.path(i), read: verify})
	}
}

func (c *client) getRange(path string, off, size int64) error {
	verify := func(body io.Reader) error { return content(path).verify(body, off, size) }
	return c.do(call{method: "GET", path: path, byteRange: fmt.Sprintf("bytes=%d-%d", off, off+size-1), read: verify})
}

// list lists a series of at most 1,000 objects.
func (c *client) list(o objects) request {
	return func(int) error {
		var page struct{ KeyCount int }
		err := c.do(call{method: "GET", path: "/" + o.bucket + "?list-type=2&prefix=" + o.prefix + "-", read: decode(&page)})
		if err == nil && page.KeyCount != o.count {
			return fmt.Errorf("listed %d keys, want %d", page.KeyCount, o.count)
		}
		return err
	}
}

// beginUpload starts a multipart upload, and returns the request that sends a part of 8 MiB.
func (c *client) beginUpload(bucket string) (request, error) {
	var upload struct {
		ID string `xml:"UploadId"`
	}
	err := c.do(call{method: "POST", path: "/" + bucket + "/upload?uploads=", read: decode(&upload)})
	return func(i int) error {
		path := fmt.Sprintf("/%s/upload?partNumber=%d&uploadId=%s", bucket, i+1, url.QueryEscape(upload.ID))
		return c.do(call{method: "PUT", path: path, bodyBytes: 8 * mib})
	}, err
}

func decode(into any) func(io.Reader) error {
	return func(body io.Reader) error { return xml.NewDecoder(body).Decode(into) }
}

type call struct {
	method, path string
	byteRange    string
	bodyBytes    int64
	read         func(reply io.Reader) error
}

// do makes a call. Like any S3 client, it tries again after a 503.
func (c *client) do(call call) error {
	deadline := time.Now().Add(patience)
	for {
		status, err := c.try(call)
		if err == nil {
			return nil
		}
		if status != http.StatusServiceUnavailable || time.Now().After(deadline) {
			return fmt.Errorf("%s %s: %w", call.method, call.path, err)
		}
		c.refused.Add(1)
		<-time.After(pollInterval)
	}
}

func (c *client) try(call call) (status int, err error) {
	host := c.hosts[int(c.turn.Add(1))%len(c.hosts)]
	r, err := http.NewRequest(call.method, "http://"+host+call.path, nil)
	if err != nil {
		return 0, err
	}
	if call.bodyBytes > 0 {
		r.ContentLength = call.bodyBytes
		r.Body = io.NopCloser(io.NewSectionReader(content(call.path), 0, call.bodyBytes))
	}
	if call.byteRange != "" {
		r.Header.Set("Range", call.byteRange)
	}
	if err := c.signer.SignHTTP(r, auth.UnsignedPayload, time.Now()); err != nil {
		return 0, err
	}
	reply, err := c.http.Do(r)
	if err != nil {
		return 0, err
	}
	defer func() { _ = reply.Body.Close() }()
	if reply.StatusCode >= http.StatusMultipleChoices {
		text, _ := io.ReadAll(reply.Body) // the status is the error
		return reply.StatusCode, fmt.Errorf("%s: %s", reply.Status, text)
	}
	if call.read != nil {
		err = call.read(reply.Body)
	}
	return reply.StatusCode, err
}

// fetch gets a page that needs no signature.
func (c *client) fetch(url string) (string, error) {
	reply, err := c.http.Get(url)
	if err != nil {
		return "", err
	}
	defer func() { _ = reply.Body.Close() }()
	if reply.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %s", url, reply.Status)
	}
	text, err := io.ReadAll(reply.Body)
	return string(text), err
}
