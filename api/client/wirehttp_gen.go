// Code generated from proxy/restapi/wirehttp.go by "go generate ./proxy/restapi"; DO NOT EDIT.

package client

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/ais/ais"
)

const xactionsPrefix = "/v1/xactions/"

func bucketPath(bucket string) string { return "/v1/buckets/" + url.PathEscape(bucket) }

// HeaderWarning is the response header in which an operation that lowers failure tolerance states the cost, and in
// which a new policy's unknown names are listed. It may occur several times.
const HeaderWarning = "Ais-Warning"

const (
	// metadataPrefix is that of headers that carry user metadata.
	metadataPrefix = "X-Ais-Meta-"
	// versionHeader names the version that a reply is about.
	versionHeader = "X-Ais-Version"
)

// keptHeaders are the standard headers that are kept with an object and given back.
var keptHeaders = [...]struct {
	name string
	of   func(*ais.Attributes) *string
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
	eventProgress = "progress" // the job has moved on; the data is an Xaction
	eventEnd      = "end"      // it has ended; no event follows
	eventError    = "error"    // it cannot be told any more; the data is an ErrorReply
)

// Both the body of a control request and that of its reply are held in memory whole, so both are
// bounded, in bytes. The largest replies are the map of a large cluster and its exported state.
const (
	controlMax = 1 << 20
	replyMax   = 256 << 20
)

// kindOfStatus is what a client makes of a reply that does not say its kind.
func kindOfStatus(status int) ais.Kind {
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

// RebalanceVersion reads the map version in the id of a rebalance.
func RebalanceVersion(id string) (ais.MapVersion, bool) {
	digits, ok := strings.CutPrefix(id, "g")
	n, err := strconv.ParseUint(digits, 10, 64)
	return ais.MapVersion(n), ok && err == nil
}

func decodeStrict(b []byte, v any, knownOnly bool) error {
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
