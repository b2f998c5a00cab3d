package remote

import (
	"bytes"
	"cmp"
	"context"
	"crypto/md5"
	"encoding/base64"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/auth"
	"github.com/ais/ais/internal/program/flow"
)

const (
	pauseMin    = 100 * time.Millisecond // before the second try; it doubles
	errorMax    = 64 << 10               // bytes of an error document
	documentMax = 32 << 20               // of any other
	movesMax    = 2                      // changes of the region in one call: to that of the endpoint, and to that of the bucket

	emptySHA256 = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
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
	needs  string // the permissions for a request about the bucket
}

// Content is the body of a request. It is read from its start for each try, and not after the call has returned. An error
// of Body ends the call, which returns it unchanged.
type Content struct {
	Body io.ReadSeeker // nil if there is none
	Size int64
	MD5  [md5.Size]byte // the remote refuses other bytes
}

// Stream returns a content that is read once. Its request has no Content-MD5, and is repeated only if nothing was read.
func Stream(body io.Reader, size int64) Content {
	return Content{Body: &stream{Reader: body}, Size: size}
}

type stream struct {
	io.Reader
	begun bool
}

func (s *stream) Read(p []byte) (int, error) {
	s.begun = true
	return s.Reader.Read(p)
}

// Seek is called only before the first Read.
func (s *stream) Seek(int64, int) (int64, error) { return 0, nil }

func (c Content) spent() bool {
	s, ok := c.Body.(*stream)
	return ok && s.begun
}

// document returns v as XML.
func document(v any) Content {
	text, err := xml.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("remote: encode %T: %v", v, err))
	}
	return Content{bytes.NewReader(text), int64(len(text)), md5.Sum(text)}
}

func (r *request) reads() bool { return r.Method == http.MethodGet || r.Method == http.MethodHead }

// acceptor takes a reply with a status of success, and closes its body now or later. An error makes the try a failure.
type acceptor func(*http.Response) error

// call repeats a request until it succeeds, or its failure has a verdict.
func (b Bucket) call(ctx context.Context, r request, accept acceptor) error {
	c := b.client
	r.bucket, r.agent = b.Name, b.agent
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
	out, err := c.build(ctx, r)
	if err != nil {
		return nil, err
	}
	content := &guard{body: r.Content.Body, left: r.Content.Size}
	if r.Content.Size > 0 {
		if _, err := r.Content.Body.Seek(0, io.SeekStart); err != nil {
			return nil, err
		}
		out.Body, out.ContentLength = io.NopCloser(content), r.Content.Size
	}
	f := c.exchange(r, out, accept)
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
	if strings.HasPrefix(reply.Header.Get("Server"), "MinIO") {
		c.minio.Store(true)
	}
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

// build returns the signed request, without its body.
func (c *Client) build(ctx context.Context, r *request) (*http.Request, error) {
	to := c.regions.endpointOf(r.bucket)
	address := to.address
	if address.Path = "/"; r.bucket != "" {
		address.Path += r.bucket + "/" + r.Key
	}
	address.RawPath = string(auth.AppendPath(nil, address.Path))
	address.RawQuery = strings.ReplaceAll(r.Query.Encode(), "+", "%20")
	header := http.Header{"User-Agent": {cmp.Or(r.agent, "ais")}}
	maps.Copy(header, r.Header)
	o := auth.Outgoing{Method: r.Method, RawPath: address.RawPath, RawQuery: address.RawQuery, Host: address.Host, Payload: emptySHA256, Now: time.Now()}
	if r.Content.Body != nil {
		o.Payload = auth.UnsignedPayload // the signed Content-MD5 covers it
		if _, streamed := r.Content.Body.(*stream); !streamed {
			header.Set("Content-Md5", base64.StdEncoding.EncodeToString(r.Content.MD5[:]))
		}
	}
	for name, values := range header {
		if slices.ContainsFunc(values, hasControl) {
			return nil, ais.NounErrorf(ais.Invalid, NounRefused, "HTTP cannot carry its header %s, which has a control character", name)
		}
		// Stores disagree on the signed form of tabs, Unicode spaces and runs of spaces, so a header with them is signed only if S3 requires it.
		if strings.HasPrefix(name, "X-Amz-") || name != "User-Agent" && !slices.ContainsFunc(values, signedVariously) {
			for _, value := range values {
				o.Headers = append(o.Headers, ais.Pair{Name: name, Value: value})
			}
		}
	}
	signed, err := to.signer.Sign(&o)
	if err != nil {
		return nil, err
	}
	header.Set("Authorization", signed.Authorization)
	header.Set("X-Amz-Date", signed.Date)
	header.Set("X-Amz-Content-Sha256", signed.Payload)
	return (&http.Request{Method: r.Method, URL: &address, Host: address.Host, Header: header}).WithContext(ctx), nil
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
			if err != nil || found && !strings.Contains(root.Name.Local, word) {
				return errNotS3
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

// guard reads the content for one try. net/http may still read after the try has ended, hence the lock.
type guard struct {
	mu    sync.Mutex
	body  io.Reader
	left  int64
	err   error
	ended bool
}

func (g *guard) Read(p []byte) (int, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case g.ended, g.err != nil:
		return 0, io.ErrClosedPipe
	case g.left == 0:
		return 0, io.EOF
	}
	n, err := g.body.Read(p[:min(int64(len(p)), g.left)])
	if g.left -= int64(n); errors.Is(err, io.EOF) && g.left > 0 {
		g.err = fmt.Errorf("the content lacks %d bytes: %w", g.left, io.ErrUnexpectedEOF)
	} else if !errors.Is(err, io.EOF) {
		g.err = err
	}
	return n, g.err
}

// end stops all further reads, and returns the error of the content.
func (g *guard) end() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.ended = true
	return g.err
}
