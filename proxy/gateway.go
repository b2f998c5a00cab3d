package proxy

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/postform"
)

// Verifier finds out who asks. *auth.Verifier is one.
type Verifier interface {
	Authenticate(*auth.Request) (auth.Identity, auth.Payload, error)
}

// Do passes an HTTP request on to a node: its Receive must serve it there. resp.StreamBody is set; the
// body of resp must be closed (resp.CloseBodyStream), and ctx counts until then. It reads the body of req
// only once it is connected, and not after it has returned. Errors: Unavailable if the node cannot be
// reached or went away (with a *net.OpError of a dial in the chain if nothing was sent), another kind
// if the node refused before its handler was asked. transport's Network.Do is one.
type Do func(ctx context.Context, to Home, req *fasthttp.Request, resp *fasthttp.Response) error

// Config is what a Gateway is made of. All functions are called on requests, by many goroutines.
type Config struct {
	Self   ais.NodeID
	Places Places
	Do     Do
	// DoShort, if set, replaces Do for requests whose body is in memory and whose reply is probably short. transport's
	// Endpoint.DoShort is one.
	DoShort Do
	// OpenLocated, if set, opens the bytes that a httpserver.Locator on another node has described, and returns their number.
	OpenLocated func(located []byte) (io.ReadCloser, int64, error)

	// Ready is nil if this node would serve a request for a name just now: as its home, or a read as one
	// of its copies. Without a name: if it would serve any of those it is the home of. What it would do has
	// changed when Places.Changed says so, or soon.
	Ready func(bucket, name string, write bool) error
	// Slow, if set, reports whether this node would read a key from a slow disk, so that another replica should.
	Slow func(bucket, name string) bool
	// Receives, if set, reports whether a node can take a body of that size in place of the home, and send it to
	// the replicas or shards itself.
	Receives func(node ais.NodeID, bucket, name string, size int64) bool
	// LocalSize returns the size of an object that this node has, or 0. If it is nil, every copy is made by its home.
	LocalSize func(ctx context.Context, bucket, name string) int64
	// Deletes, if set, reports whether this node's S3 handler serves DeleteObject for any key of a bucket, unless
	// the request has a version id or If-Match.
	Deletes func(bucket string) bool
	// StoredKey, if set, returns the key that an S3 request means by one that begins with a slash.
	StoredKey func(bucket, key string) string
	// Deputy, if set, returns a node that serves listings and other reads without a key, while this node cannot.
	Deputy func() (Home, bool)

	// Doors are this node's own. They see requests about objects that this node answers, and all others.
	Doors httpserver.Handlers
	// Domains are the names under which buckets have host names of their own.
	Domains func() []string
	// Sites are the names under which buckets are read as web sites, by whatever node is asked. Nil: none.
	Sites func() []string
	// Form is shown the fields of a browser upload that may be forwarded. Nil: none is.
	Form func(*fasthttp.RequestCtx, *postform.Form)
	// Verifier and TicketKey are those of the doors. A TicketKey of no bytes: no client is redirected.
	Verifier  func() Verifier
	TicketKey func() []byte
	// SDKAddress returns this node's public address if all nodes take redirected reads of AIStore's SDK, and otherwise "".
	// It may be nil.
	SDKAddress func() string

	Limits Limits
	Log    *slog.Logger
}

// Limits bound what waits.
type Limits struct {
	Hold time.Duration // how long a request waits for its home; longer: 503
	Held int           // requests of known clients that wait; one more: 503
	// Strangers is how many others wait, so that they never take the place of a client: what everybody may read, and
	// forms, which have their signature in the body.
	Strangers int
	Retry     time.Duration // the first pause between two attempts; it doubles up to Longer
	Longer    time.Duration
	Answer    time.Duration // without a byte of the body or a reply of the home; longer: 503
	// AskBytes is the length of body above which the home is asked before the body is sent. A shorter body is kept
	// whole if there is room, so that it can be sent again.
	AskBytes int64
	// Patience is how long a home may be silent before a copy is asked too, and a copy before the next one.
	Patience time.Duration
	// Doubt is how long a silent home is asked last, but for one request that finds out.
	Doubt time.Duration
	// KeepBytes is how much of a body is kept to be sent again, and Kept of how many requests at once; of
	// one more nothing is kept. A longer body that is kept whole counts as several requests.
	KeepBytes, Kept int
}

// DefaultLimits are what a node runs with.
func DefaultLimits() Limits {
	return Limits{Hold: 10 * time.Second, Held: 1024, Strangers: 64, Retry: 2 * time.Millisecond, Longer: 200 * time.Millisecond,
		Answer: 2 * time.Minute, AskBytes: 1 << 20, Patience: 250 * time.Millisecond, Doubt: time.Second,
		KeepBytes: 128 << 10, Kept: 256}
}

// Gateway stands before the doors of a node. It is safe for any number of goroutines.
type Gateway struct {
	config  Config
	metrics *metrics
	slots   chan struct{} // one per request of a known client that waits
	others  chan struct{} // the same for all who are not known

	keep     keepBudget
	doubts   doubts
	silences silences
	reach    reach

	longReplies longReplies
}

// New makes a gateway. It starts nothing.
func New(c Config) (*Gateway, error) {
	if c.Self == 0 || c.Places == nil || c.Do == nil || c.Ready == nil || c.Doors.S3 == nil ||
		c.Doors.API == nil || c.Domains == nil || c.Verifier == nil || c.TicketKey == nil || c.Log == nil {
		return nil, ais.Errorf(ais.Invalid, "proxy: the configuration is incomplete")
	}
	l := c.Limits
	if l.Hold < 0 || l.Held < 1 || l.Strangers < 0 || l.Retry <= 0 || l.Longer < l.Retry || l.Answer <= 0 || l.AskBytes < 0 ||
		l.Patience <= 0 || l.Doubt <= 0 || l.KeepBytes < 0 || l.Kept < 0 {
		return nil, ais.Errorf(ais.Invalid, "proxy: invalid limits %+v", l)
	}
	g := &Gateway{config: c, metrics: newMetrics(), slots: make(chan struct{}, l.Held),
		others: make(chan struct{}, l.Strangers)}
	g.reach.clients = map[netip.Addr]*clientReach{}
	return g, nil
}

// Metrics is what the gateway counts.
func (g *Gateway) Metrics() prometheus.Collector { return g.metrics }

// S3 and API are the doors of the public port.
func (g *Gateway) S3(ctx *fasthttp.RequestCtx) { g.serve(ctx, doorS3) }
func (g *Gateway) API(ctx *fasthttp.RequestCtx) {
	if !g.continueTrial(ctx) {
		g.serve(ctx, doorAPI)
	}
}

func (g *Gateway) serve(ctx *fasthttp.RequestCtx, d door) {
	if home, ok := g.config.Places.Sole(); ok && home.Node == g.config.Self && g.config.Ready("", "", true) == nil {
		g.local(ctx, d)
		if !unserved(ctx) || !httpserver.RequestBody(ctx).Rewind() {
			return
		}
		httpserver.Again(ctx) // it was ready for what there was before
	}
	subject := g.subjectOf(ctx, d)
	if !subject.named() && d == doorS3 && ctx.IsPost() {
		subject = g.formSubject(ctx)
	}
	if !subject.named() || d == doorAPI && uploadsWithoutLength(ctx) {
		g.local(ctx, d)
		g.askDeputy(ctx, d)
		return
	}
	p := passage{g: g, ctx: ctx, door: d, subject: subject, client: clientBody{body: httpserver.RequestBody(ctx)}}
	p.run()
}

// askDeputy forwards a read that this node has refused for want of a lease.
func (g *Gateway) askDeputy(ctx *fasthttp.RequestCtx, d door) {
	if g.config.Deputy == nil || !unserved(ctx) {
		return
	}
	p := passage{g: g, ctx: ctx, door: d, client: clientBody{body: httpserver.RequestBody(ctx)}}
	deputy, ok := g.config.Deputy()
	if !ok || !p.safe() || p.client.body.Size() != 0 {
		return
	}
	httpserver.Again(ctx)
	if !p.passOn(deputy) {
		g.refuse(ctx, d, fasthttp.StatusServiceUnavailable, messageNobody)
	}
}

// uploadsWithoutLength reports a REST upload that any node refuses. Other
// PUTs, such as the archive steps, need no body and belong to the home.
func uploadsWithoutLength(ctx *fasthttp.RequestCtx) bool {
	if !ctx.IsPut() || httpserver.RequestBody(ctx).Declared() {
		return false
	}
	path, _ := httpserver.Target(ctx)
	return bytes.HasPrefix(path, []byte(objectsPrefix))
}

// local has the request served by this node.
func (g *Gateway) local(ctx *fasthttp.RequestCtx, d door) {
	serve, _ := g.handlers(d)
	serve(ctx)
}

func (g *Gateway) handlers(d door) (fasthttp.RequestHandler, httpserver.ErrorBody) {
	if d == doorAPI {
		return g.config.Doors.API, g.config.Doors.APIError
	}
	return g.config.Doors.S3, g.config.Doors.S3Error
}

func (g *Gateway) subjectOf(ctx *fasthttp.RequestCtx, d door) subject {
	header := &ctx.Request.Header
	h := head{method: header.Method(), host: header.Host(), copySource: header.Peek("X-Amz-Copy-Source")}
	h.path, h.query = httpserver.Target(ctx)
	if d == doorAPI {
		return apiSubject(&h)
	}
	if g.config.Sites != nil && bucketOfHost(h.host, g.config.Sites()) != "" {
		return subject{}
	}
	s := s3Subject(&h, g.config.Domains())
	if s.bucket == "minio" && bytes.HasPrefix(h.path, []byte("/minio/admin/v")) && bytes.Contains(header.UserAgent(), []byte("madmin-go")) {
		return subject{} // a call of mc admin, which any node answers
	}
	s.name = g.storedKey(s.bucket, s.name)
	s.copies = s.copies || ctx.IsPut() && len(header.Peek(headerUnpack)) > 0 // the home is silent for as long
	return s
}

// refuse answers with an error in the words of the door.
func (g *Gateway) refuse(ctx *fasthttp.RequestCtx, d door, status int, message string) {
	_, word := g.handlers(d)
	ctx.Response.Header.SetBytesV("X-Amz-Request-Id", httpserver.RequestID(ctx))
	ctx.Response.SetStatusCode(status)
	if status == fasthttp.StatusServiceUnavailable {
		ctx.Response.Header.Set("Retry-After", "1")
		g.metrics.failed.Inc()
	}
	if word == nil {
		ctx.Response.Header.SetContentType("text/plain")
		ctx.Response.SetBodyString(message + "\n")
		return
	}
	contentType, body := word(status, message, string(httpserver.RequestID(ctx)))
	ctx.Response.Header.SetContentType(contentType)
	ctx.Response.SetBodyRaw(body)
}
