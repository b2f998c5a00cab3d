package client

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/restwire"
	"github.com/ais/ais/internal/validator"
)

// Client speaks to the REST API. It is safe for any number of goroutines. Errors are *ais.Error, of
// the kind that the server said; a server that cannot be reached is kind Unavailable.
type Client struct {
	endpoint *url.URL
	http     *http.Client
	signer   *auth.Signer
	now      func() time.Time
	warnings io.Writer
	onRoom   RoomWatcher
	s3       s3Signing
	token    string // of temporary credentials
	bearer   string // replaces the signer

	administers bool   // see Administering
	ifMatch     string // see IfMatch
}

// Options is what a Client needs.
type Options struct {
	Endpoint  string // "http://127.0.0.1:8080"
	AccessKey string
	Secret    string
	Region    string            // "us-east-1" if empty
	Trust     *x509.CertPool    // by whose certificates an https endpoint is believed; nil: the system's
	Transport http.RoundTripper // nil: one of its own, without compression and without a proxy
	Warnings  io.Writer         // gets a line for each HeaderWarning of a response; nil discards them
	OnRoom    RoomWatcher       // gets each HeaderRoom of a response; may be nil
	// DialTimeout limits each attempt to connect; 0 leaves that to the system. It does not apply to a custom Transport.
	DialTimeout time.Duration
	// SessionToken accompanies the access key and secret of temporary credentials.
	SessionToken string
	// BearerToken replaces the keys. The calls that use the S3 API (Copy, DeleteAll, Describe and Presign) refuse it.
	BearerToken string
}

// New makes a client; it connects to nothing yet.
func New(o Options) (*Client, error) {
	u, err := url.Parse(o.Endpoint)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" || u.Path != "" && u.Path != "/" || u.RawQuery != "" {
		return nil, ais.Errorf(ais.Invalid, "endpoint %q: want http://host:port", o.Endpoint)
	}
	if o.BearerToken != "" && o.AccessKey+o.Secret+o.SessionToken != "" {
		return nil, ais.NounErrorf(ais.Invalid, ais.NounKey, "give a bearer token or an access key, not both")
	}
	if o.BearerToken == "" && (o.AccessKey == "" || o.Secret == "") {
		return nil, ais.NounErrorf(ais.Invalid, ais.NounKey, "an access key and its secret are needed")
	}
	u.Path = ""
	if o.Transport == nil {
		o.Transport = &http.Transport{
			DialContext:           (&net.Dialer{Timeout: o.DialTimeout}).DialContext,
			MaxIdleConnsPerHost:   64,
			IdleConnTimeout:       time.Minute,
			ExpectContinueTimeout: 2 * time.Second,
			DisableCompression:    true,
			WriteBufferSize:       64 << 10,
			ReadBufferSize:        64 << 10,
			TLSClientConfig:       &tls.Config{RootCAs: o.Trust},
		}
	}
	if o.Region == "" {
		o.Region = "us-east-1"
	}
	return &Client{warnings: o.Warnings, onRoom: o.OnRoom, token: o.SessionToken, bearer: o.BearerToken,
		endpoint: u,
		http: &http.Client{Transport: o.Transport,
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}, // see follow
		signer: auth.NewSigner(auth.Credential{AccessKey: o.AccessKey, Secret: o.Secret}, o.Region),
		now:    time.Now,
		s3:     s3Signing{credential: auth.Credential{AccessKey: o.AccessKey, Secret: o.Secret}},
	}, nil
}

// Close closes the connections that are idle.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// call is one request.
type call struct {
	method string
	path   string // encoded
	query  url.Values
	header http.Header
	body   io.Reader // closed by nobody
	size   int64     // of body; -1 unknown
	read   bool      // the caller reads the reply's body and closes it

	control bool // about the cluster: its errors name what they are about

	s3 *auth.Signer // set for a request to the S3 API

	etag string // of the last reply, also of an error
}

// securityToken is the header or query parameter that carries a session token.
const securityToken = "X-Amz-Security-Token"

// triesMax is how often a request that the server put off is sent.
const triesMax = 4

// triesWithin is the time after which it is not sent again: the server has waited long enough itself.
const triesWithin = 5 * time.Second

// do sends a call and turns an error reply into an error. A reply of 503 is waited out and tried again
// as long as the body can be sent again.
func (c *Client) do(ctx context.Context, k *call) (*http.Response, error) {
	began := time.Now()
	for try := 1; ; try++ {
		resp, sent, err := c.send(ctx, k)
		if err == nil && resp.StatusCode == http.StatusTemporaryRedirect {
			resp, sent, err = c.follow(ctx, k, resp, sent)
		}
		if err == nil && resp.StatusCode < 300 {
			if !k.read {
				defer closeBody(resp)
			}
			return resp, nil
		}
		if err == nil {
			err = replyError(resp, k)
		}
		if !ais.IsKind(err, ais.Unavailable) || try == triesMax || time.Since(began) >= triesWithin || ctx.Err() != nil || !rewind(ctx, k.body, sent) {
			return nil, err
		}
		if sleep(ctx, retryAfter(resp)) != nil {
			return nil, err
		}
	}
}

// follow goes where a node sends the client for an object: to the node that has it, with a ticket in
// place of a signature. A node that cannot be reached from here is reached through the one that was
// asked.
func (c *Client) follow(ctx context.Context, k *call, resp *http.Response, sent *sentBody) (*http.Response, *sentBody, error) {
	closeBody(resp)
	again := ais.Errorf(ais.Unavailable, "%s: redirected to another node, but the body cannot be sent again", k.method)
	to, err := resp.Location()
	if err != nil {
		return nil, sent, ais.Errorf(ais.Unavailable, "%s: invalid redirect: %w", k.method, err)
	}
	if !rewind(ctx, k.body, sent) {
		return nil, sent, again
	}
	r, sent, err := c.request(ctx, k)
	if err != nil {
		return nil, nil, err
	}
	r.URL, r.Host = to, ""
	resp, err = c.exchange(r, k, sent)
	if err == nil && resp.StatusCode != http.StatusTemporaryRedirect && !refusesScheme(resp) || ctx.Err() != nil {
		return resp, sent, err
	}
	if err == nil {
		closeBody(resp) // the map is changing, or only some nodes have HTTPS
	}
	if !rewind(ctx, k.body, sent) {
		return nil, sent, again
	}
	direct := *k
	direct.query = maps.Clone(k.query)
	if direct.query == nil {
		direct.query = url.Values{}
	}
	direct.query.Set("redirect", "false")
	return c.send(ctx, &direct)
}

// refusesScheme reports whether a reply is that of an HTTPS port to plain HTTP. Every other reply of a node has a request id.
func refusesScheme(resp *http.Response) bool {
	return resp.StatusCode == http.StatusBadRequest && resp.Header.Get("X-Amz-Request-Id") == ""
}

// send signs a call and sends it to the endpoint. The body that it was sent with is nil where the call
// has none.
func (c *Client) send(ctx context.Context, k *call) (*http.Response, *sentBody, error) {
	r, sent, err := c.request(ctx, k)
	if err != nil {
		return nil, nil, err
	}
	if c.administers {
		r.Header.Set(administerHeader, "true")
	}
	if c.token != "" {
		r.Header.Set(securityToken, c.token)
	}
	if c.bearer != "" {
		r.Header.Set("Authorization", "Bearer "+c.bearer)
	} else if signer := cmp.Or(k.s3, c.signer); signer != nil { // a SignIn has none
		if err := signer.SignHTTP(r, auth.UnsignedPayload, c.now()); err != nil {
			return nil, nil, err
		}
	}
	resp, err := c.exchange(r, k, sent)
	return resp, sent, err
}

// request makes the request of a call to the endpoint, without a signature.
func (c *Client) request(ctx context.Context, k *call) (*http.Request, *sentBody, error) {
	r, err := http.NewRequestWithContext(ctx, k.method, c.endpoint.String(), nil)
	if err != nil {
		return nil, nil, ais.Errorf(ais.Invalid, "%s %s: %w", k.method, k.path, err)
	}
	r.URL.RawPath, r.URL.RawQuery = k.path, k.query.Encode() // sent as it is: names are not normalised
	if r.URL.Path, err = url.PathUnescape(k.path); err != nil {
		return nil, nil, ais.Errorf(ais.Invalid, "%s %s: %w", k.method, k.path, err)
	}
	for name, values := range k.header {
		r.Header[name] = values
	}
	if c.ifMatch != "" && k.method != http.MethodGet && k.method != http.MethodHead {
		r.Header.Set("If-Match", c.ifMatch)
	}
	if k.body == nil {
		return r, nil, nil
	}
	if r.ContentLength = k.size; k.size == 0 {
		r.Body = http.NoBody
		return r, nil, nil
	}
	sent := &sentBody{Reader: k.body, closed: make(chan struct{})}
	r.Body = sent
	if k.size > expectFrom || k.size < 0 {
		r.Header.Set("Expect", "100-continue")
	}
	return r, sent, nil
}

// exchange sends a request and words what may go wrong.
func (c *Client) exchange(r *http.Request, k *call, sent *sentBody) (*http.Response, error) {
	r.Header.Set("Keep-Alive", "interim") // asks for signs of life during a slow request; unsigned, because proxies drop it
	resp, err := c.http.Do(r)
	if err == nil {
		k.etag = resp.Header.Get("ETag")
		c.reportRoom(resp.Header)
		for _, text := range resp.Header.Values(HeaderWarning) {
			if c.warnings != nil {
				_, _ = fmt.Fprintln(c.warnings, "warning:", text) // the request has been carried out either way
			}
		}
		return resp, nil
	}
	if r.Context().Err() != nil {
		return nil, ais.Errorf(ais.Canceled, "%s: %w", k.method, err)
	}
	if berr := sent.failure(k.size); berr != nil {
		return nil, ais.NounErrorf(ais.Invalid, ais.NounBody, "%s: %w", k.method, berr)
	}
	return nil, ais.Errorf(ais.Unavailable, "%s: %w", r.URL.Host, err)
}

// sentBody is the body of a request. It remembers how reading it ended, to tell a body that failed from
// a server that did. The transport may still read it while the request has failed, or was answered,
// already: it is done with it when it closes it.
type sentBody struct {
	io.Reader
	once   sync.Once
	closed chan struct{} // by the transport

	mu  sync.Mutex
	n   int64
	err error
}

// Close tells that the transport is done. What is under it stays open: it is the caller's.
func (b *sentBody) Close() error {
	b.once.Do(func() { close(b.closed) })
	return nil
}

func (b *sentBody) Read(p []byte) (int, error) {
	n, err := b.Reader.Read(p)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.n += int64(n)
	if err != nil {
		b.err = err
	}
	return n, err
}

// failure says what was wrong with a body of size bytes (-1: any number); nil if nothing was.
func (b *sentBody) failure(size int64) error {
	if b == nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case b.err != nil && b.err != io.EOF:
		return b.err
	case b.err == io.EOF && b.n < size:
		return fmt.Errorf("the body ended after %d of %d bytes: %w", b.n, size, io.ErrUnexpectedEOF)
	}
	return nil
}

// expectFrom is the size of a body from which the server is asked first whether it wants it.
const expectFrom = 1 << 20

// rewind makes a body ready to be sent again, once the transport is done with it.
func rewind(ctx context.Context, body io.Reader, sent *sentBody) bool {
	if body == nil {
		return true
	}
	s, ok := body.(io.Seeker)
	if !ok {
		return false
	}
	if sent != nil {
		select {
		case <-sent.closed:
		case <-ctx.Done():
			return false
		}
	}
	_, err := s.Seek(0, io.SeekStart)
	return err == nil
}

func retryAfter(resp *http.Response) time.Duration {
	if resp != nil {
		if n, err := strconv.Atoi(resp.Header.Get("Retry-After")); err == nil && n >= 0 && n < 60 {
			return time.Duration(n) * time.Second
		}
	}
	return time.Second
}

// sleep stands in for flow.Sleep, whose package would bring another module.
func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// closeBody releases a response. Closing a body that is only read cannot lose data.
func closeBody(resp *http.Response) { _ = resp.Body.Close() }

// replyError reads an error reply and closes it.
func replyError(resp *http.Response, k *call) error {
	defer closeBody(resp)
	b, _ := io.ReadAll(io.LimitReader(resp.Body, 64<<10))
	if k.s3 != nil {
		return s3Error(resp, b)
	}
	var reply ErrorReply
	kind, message := restwire.KindOfStatus(resp.StatusCode), ""
	if json.Unmarshal(b, &reply) == nil {
		message = reply.Error.Message
		if named, ok := kindNamed(reply.Error.Kind); ok {
			kind = named
		}
	}
	told := message != ""
	if !told {
		message = strings.ToLower(http.StatusText(resp.StatusCode))
	}
	if name, err := url.PathUnescape(k.path); err == nil && (!k.control || !told) && !strings.Contains(message, `"`) {
		message = fmt.Sprintf("%s %s: %s", k.method, strings.TrimPrefix(name, "/v1"), message)
	}
	err := &ais.Error{Kind: kind, Message: message}
	if told && resp.StatusCode == http.StatusGone {
		err.Noun = ais.NounCursor
	}
	if k.control && k.etag != "" && resp.StatusCode == http.StatusPreconditionFailed {
		err.Noun = validator.Noun
	}
	if kind == ais.Precondition && resp.StatusCode == http.StatusConflict {
		err.Noun = ais.NounArchived
	}
	if !told && resp.StatusCode >= http.StatusBadRequest && !strings.HasPrefix(resp.Header.Get("Content-Type"), "application/json") {
		err.Err = &ForeignResponseError{Status: resp.StatusCode}
	}
	return err
}

// ForeignResponseError is the cause of an error response that did not come from the REST API, but for example from a
// load balancer, from another port, or from a TLS port that was sent plain HTTP.
type ForeignResponseError struct{ Status int }

func (e *ForeignResponseError) Error() string {
	return fmt.Sprintf("the response %d %s is not from the ais API", e.Status, http.StatusText(e.Status))
}

// kindNamed finds a kind by its name.
func kindNamed(name string) (ais.Kind, bool) {
	for k := ais.Internal; k <= ais.Canceled; k++ {
		if k.String() == name {
			return k, true
		}
	}
	return ais.Internal, false
}

// json sends in (nil: nothing) as JSON and reads the reply into out (nil: whatever it is).
func (c *Client) json(ctx context.Context, method, path string, query url.Values, in, out any) error {
	k := &call{method: method, path: path, query: query, read: true, control: true}
	if in != nil {
		b, err := json.Marshal(in)
		if err != nil {
			return ais.Errorf(ais.Invalid, "%s %s: %w", method, path, err)
		}
		k.body, k.size = bytes.NewReader(b), int64(len(b))
		k.header = http.Header{"Content-Type": {"application/json"}}
	}
	resp, err := c.do(ctx, k)
	if err != nil {
		return err
	}
	defer closeBody(resp)
	if out == nil {
		_, err = io.Copy(io.Discard, resp.Body)
	} else {
		err = json.NewDecoder(resp.Body).Decode(out)
	}
	if err != nil {
		return ais.Errorf(ais.Unavailable, "%s %s: read the reply: %w", method, path, err)
	}
	return nil
}
