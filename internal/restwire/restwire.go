package restwire

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"

	"github.com/ais/ais"
)

// XactionsPrefix begins the path of a job.
const XactionsPrefix = "/v1/xactions/"

// NounRoute marks the error for a route that the node does not have.
const NounRoute ais.Noun = "route"

// BucketPath returns the path of a bucket.
func BucketPath(bucket string) string { return "/v1/buckets/" + url.PathEscape(bucket) }

const (
	// MetadataPrefix is that of headers that carry user metadata.
	MetadataPrefix = "X-Ais-Meta-"
	// VersionHeader names the version that a reply is about.
	VersionHeader = "X-Ais-Version"
)

// KeptHeaders are the standard headers that are kept with an object and given back.
var KeptHeaders = [...]struct {
	Name string
	Of   func(*ais.Attributes) *string
}{
	{"Content-Type", func(a *ais.Attributes) *string { return &a.ContentType }},
	{"Cache-Control", func(a *ais.Attributes) *string { return &a.CacheControl }},
	{"Content-Disposition", func(a *ais.Attributes) *string { return &a.ContentDisposition }},
	{"Content-Encoding", func(a *ais.Attributes) *string { return &a.ContentEncoding }},
	{"Content-Language", func(a *ais.Attributes) *string { return &a.ContentLanguage }},
	{"Expires", func(a *ais.Attributes) *string { return &a.Expires }},
}

// Names of the events of a job.
const (
	EventProgress = "progress" // the job has moved on; the data is an Xaction
	EventEnd      = "end"      // it has ended; no event follows
	EventError    = "error"    // it cannot be told any more; the data is an ErrorReply
)

// Both the body of a control request and that of its reply are held in memory whole, so both are
// bounded, in bytes. The largest replies are the map of a large cluster and its exported state.
const (
	ControlMax = 1 << 20
	ReplyMax   = 256 << 20
)

// KindOfStatus is what a client makes of a reply that does not say its kind.
func KindOfStatus(status int) ais.Kind {
	switch status {
	case http.StatusNotFound:
		return ais.NotFound
	case http.StatusConflict:
		return ais.Exists
	case http.StatusUnauthorized, http.StatusForbidden:
		return ais.Denied
	case http.StatusPreconditionFailed, http.StatusNotModified, http.StatusGone:
		return ais.Precondition
	case http.StatusServiceUnavailable, http.StatusBadGateway, http.StatusGatewayTimeout, http.StatusTooManyRequests:
		return ais.Unavailable
	case http.StatusInsufficientStorage:
		return ais.Exhausted
	case http.StatusRequestTimeout:
		return ais.Canceled
	}
	if status < 500 {
		return ais.Invalid
	}
	return ais.Internal
}

// DecodeStrict decodes exactly one JSON value. With knownOnly, a field that v lacks is an error.
func DecodeStrict(b []byte, v any, knownOnly bool) error {
	d := json.NewDecoder(bytes.NewReader(b))
	if knownOnly {
		d.DisallowUnknownFields()
	}
	if err := d.Decode(v); err != nil {
		return err
	}
	if _, err := d.Token(); err != io.EOF {
		return errors.New("unexpected data after the JSON value")
	}
	return nil
}
