package remote

import (
	"bytes"
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/flow"
)

const (
	pauseMin    = 100 * time.Millisecond // before the second try; it doubles
	errorMax    = 64 << 10               // bytes of an error document
	documentMax = 32 << 20               // of any other
	movesMax    = 2                      // changes of the region in one call: to that of the endpoint, and to that of the bucket
)

// request is a request about a bucket, or about one of its keys.
type request struct {
	Method  string
	Key     string
	Query   url.Values
	Header  http.Header // sent as it is
	Content Content

	object bool // it reads the content of an object, or its headers
	bucket string
	agent  string
	note   ais.Pair
	needs  string // the permissions for a request about the bucket
}

func (r *request) reads() bool { return r.Method == http.MethodGet || r.Method == http.MethodHead }

// acceptor takes a reply with a status of success, and closes its body now or later. An error makes the try a failure.
type acceptor func(*http.Response) error

// call repeats a request until it succeeds, or its failure has a verdict.
func (b Bucket) call(ctx context.Context, r request, accept acceptor) error {
	c := b.client
	r.bucket, r.agent = b.Name, b.agent
	r.note = b.note
	answered := false // the bucket has answered since the last try
	moves := 0
	for try := 1; ; try++ {
		f, err := c.send(ctx, &r, accept)
		switch {
		case f == nil:
			return err
		case ctx.Err() != nil && !errors.Is(ctx.Err(), context.DeadlineExceeded):
			return c.canceled(ctx)
		case r.Content.spent():
			c.regions.follow(b.Name, f) // for the client's next try
			return c.errorOf(judge(&r, f).finding, f)
		case r.Method == http.MethodHead && f.Code == "" && f.status >= http.StatusBadRequest: // only the reply to a GET has an error document
			r.Method = http.MethodGet
			continue
		case f.wrongSignature() && encodeSpaces(&r.Header):
			continue
		case moves < movesMax && c.regions.follow(b.Name, f):
			moves++
			continue
		}
		j := judge(&r, f)
		if j.kind != ais.Unavailable && r.Query.Has(detailsParameter) {
			r.Query.Del(detailsParameter) // also for the further pages
			continue
		}
		if j.kind == ais.Unavailable && try < c.tries && !answered && !f.timedOut() {
			pause := pauseMin << (try - 1)
			if flow.Sleep(ctx, pause/2+rand.N(pause/2)) == nil || errors.Is(ctx.Err(), context.Canceled) {
				continue
			}
		}
		if j.alone == (finding{}) || r.Key == "" || ctx.Err() != nil {
			return c.errorOf(j.finding, f)
		}
		if err := b.answers(ctx); err != nil {
			return err
		}
		if answered {
			return c.errorOf(j.alone, f)
		}
		answered = true
	}
}

// answers returns nil if an S3 service answers for the bucket now, if only to refuse a listing.
func (b Bucket) answers(ctx context.Context) error {
	limited, cancel := context.WithTimeout(ctx, checkMax)
	defer cancel()
	r := request{Method: http.MethodGet, Query: url.Values{"list-type": {"2"}, "max-keys": {"1"}, "encoding-type": {"url"}}, bucket: b.Name}
	f, err := b.client.send(limited, &r, decode(rootObjects, new(struct{})))
	if f == nil {
		return err
	}
	if ctx.Err() != nil {
		return b.client.canceled(ctx)
	}
	if j := judge(&r, f); j.finding != denial(&r) {
		return b.client.errorOf(j.finding, f)
	}
	return nil
}

// send makes one try. An error means that the cause is on this side.
func (c *Client) send(ctx context.Context, r *request, accept acceptor) (*failure, error) {
	if err := c.checkWritable(r.Method); err != nil {
		return nil, err
	}
	s, err := c.sessions.current(ctx)
	if err != nil {
		return nil, err
	}
	out, err := c.build(ctx, r, s)
	if err != nil {
		return nil, err
	}
	if r.reads() { // for a caching proxy; unsigned, because proxies rewrite it
		out.Header.Set("Cache-Control", "no-cache")
	}
	content := &guard{body: r.Content.Body, left: r.Content.Size}
	if r.Content.Size > 0 {
		if _, err := r.Content.Body.Seek(0, io.SeekStart); err != nil {
			return nil, err
		}
		out.Body, out.ContentLength = r.Content.frame(content)
	}
	f := c.exchange(r, out, accept)
	if f != nil && (f.expired() || f.revoked() && c.sessions.settled(s)) {
		f.renewable = c.sessions.discard(s)
	}
	if f != nil && f.wantsChecksum() {
		c.dialect.trailers.Store(true)
	}
	if err := content.end(); err != nil {
		return nil, err
	}
	return f, nil
}

func (c *Client) exchange(r *request, out *http.Request, accept acceptor) *failure {
	roundTrip := c.transport.RoundTrip // unlike http.Client it follows no redirect
	if r.object {
		roundTrip = c.fetchStored
	}
	reply, err := roundTrip(out)
	if err != nil {
		return &failure{cause: err}
	}
	c.dialect.learn(reply.Header)
	if reply.StatusCode/100 != 2 {
		return failureOf(reply)
	}
	if err := accept(reply); err != nil {
		_ = reply.Body.Close() // it was only read
		if f, ok := errors.AsType[*failure](err); ok {
			return f
		}
		return &failure{status: reply.StatusCode, cause: err}
	}
	return nil
}

// build returns the request without its body. It is signed unless s is nil.
func (c *Client) build(ctx context.Context, r *request, s *session) (*http.Request, error) {
	to := c.regions.endpointOf(r.bucket)
	address := to.address
	address.Path += r.Key
	address.RawPath = string(auth.AppendPath(nil, address.Path))
	query := url.Values{}
	maps.Copy(query, r.Query)
	if r.note.Value != "" {
		query.Set(r.note.Name, r.note.Value)
	}
	address.RawQuery = strings.ReplaceAll(query.Encode(), "+", "%20")
	header := http.Header{"User-Agent": {cmp.Or(r.agent, "ais")}}
	maps.Copy(header, r.Header)
	header.Del(headerUnpack)
	payload := r.Content.describe(header)
	for name, values := range header {
		if slices.ContainsFunc(values, hasControl) {
			return nil, ais.NounErrorf(ais.Invalid, NounRefused, "HTTP cannot carry its header %s, which has a control character", name)
		}
	}
	out := (&http.Request{Method: r.Method, URL: &address, Host: address.Host, Header: header}).WithContext(ctx)
	if s == nil {
		return out, nil
	}
	s.addToken(header)
	return out, sign(out, s.signer(to.region), payload)
}

func sign(out *http.Request, signer *auth.Signer, payload string) error {
	o := auth.Outgoing{Method: out.Method, RawPath: out.URL.RawPath, RawQuery: out.URL.RawQuery, Host: out.Host, Payload: payload, Now: time.Now()}
	for name, values := range out.Header {
		// Stores disagree on the signed form of tabs, Unicode spaces and runs of spaces, so a header with them is signed only if S3 requires it.
		if strings.HasPrefix(name, "X-Amz-") || name != "User-Agent" && !slices.ContainsFunc(values, signedVariously) {
			for _, value := range values {
				o.Headers = append(o.Headers, ais.Pair{Name: name, Value: value})
			}
		}
	}
	signed, err := signer.Sign(&o)
	if err != nil {
		return err
	}
	out.Header.Set("Authorization", signed.Authorization)
	out.Header.Set("X-Amz-Date", signed.Date)
	out.Header.Set("X-Amz-Content-Sha256", signed.Payload)
	return nil
}

// failureOf reads an error reply. MinIO states the code of a failed HEAD in a header.
func failureOf(reply *http.Response) *failure {
	defer func() { _ = reply.Body.Close() }()                   // it was only read
	text, _ := io.ReadAll(io.LimitReader(reply.Body, errorMax)) // a part of a document is none
	f := errorDocument(text)
	if f == nil {
		f = &failure{Code: reply.Header.Get("X-Minio-Error-Code"), Message: strings.Trim(reply.Header.Get("X-Minio-Error-Desc"), `"`)}
	}
	f.status, f.Region = reply.StatusCode, cmp.Or(f.Region, reply.Header.Get("X-Amz-Bucket-Region"))
	return f
}

// errorDocument returns nil for any other text. It ignores what follows the message, where stores quote keys that XML cannot hold.
func errorDocument(text []byte) *failure {
	var doc struct {
		XMLName               xml.Name `xml:"Error"`
		Code, Message, Region string
	}
	if err := xml.Unmarshal(text, &doc); doc.Code == "" || err != nil && doc.Message == "" {
		return nil
	}
	return &failure{Code: doc.Code, Message: doc.Message, Region: doc.Region}
}

var errNotS3 = errors.New("the reply is not from an S3 service")

// otherDocument is the root element of a reply that should have another.
type otherDocument string

func (otherDocument) Error() string { return errNotS3.Error() }

// decode accepts an XML document whose root element has a word in its name. A page of a web server is none.
func decode[T any](word string, into *T) acceptor {
	return func(reply *http.Response) error {
		text, err := io.ReadAll(io.LimitReader(reply.Body, documentMax))
		if err != nil {
			return err
		}
		if f := errorDocument(text); f != nil { // a completion can fail after its status was sent
			f.status = reply.StatusCode
			return f
		}
		for d := xml.NewDecoder(bytes.NewReader(text)); ; {
			token, err := d.Token()
			root, found := token.(xml.StartElement)
			if err != nil {
				return errNotS3
			}
			if found && !strings.Contains(root.Name.Local, word) {
				return otherDocument(root.Name.Local)
			}
			if found {
				*into = *new(T) // an earlier try may have filled a part
				return cmp.Or(d.DecodeElement(into, &root), reply.Body.Close())
			}
		}
	}
}

// acknowledged accepts a reply without a body, and stores its ETag.
func acknowledged(etag *string) acceptor {
	return func(reply *http.Response) error {
		text, err := io.ReadAll(io.LimitReader(reply.Body, errorMax))
		if err == nil && len(bytes.TrimSpace(text)) > 0 {
			err = errNotS3
		}
		*etag = unquote(reply.Header.Get("ETag"))
		return cmp.Or(err, reply.Body.Close())
	}
}

func unquote(etag string) string { return strings.Trim(strings.TrimPrefix(etag, "W/"), `"`) }
