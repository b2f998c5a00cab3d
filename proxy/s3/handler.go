package s3

import (
	"context"
	"encoding/base64"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/checksum/md5lanes"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/required"
	"github.com/ais/ais/proxy/encryption"
	"github.com/ais/ais/proxy/events/watch"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/iam"
	"github.com/ais/ais/proxy/iam/minioadmin"
	"github.com/ais/ais/proxy/identity"
	"github.com/ais/ais/proxy/member"
)

// Verifier finds out who asks, and how the body is covered by the signature. *auth.Verifier is one.
type Verifier interface {
	Authenticate(*auth.Request) (auth.Identity, auth.Payload, error)
	// AuthenticateForm is for forms that browsers post, which say in themselves who made them.
	AuthenticateForm(*auth.FormSignature) (auth.Identity, error)
}

// Judge decides who may do what. It is asked after the identity is verified and before
// anything is done, once per request, and once more for whatever an operation does beside its name: the source of
// a copy, each name of DeleteObjects. *access.Judge is one.
type Judge interface {
	Allow(*access.Request) error
	Rules(*ais.Bucket) (*access.Rules, error)
}

// Config is what a Handler is made of. Every function, interface and pointer is required, except Now.
type Config struct {
	// Gate is the only way to objects and buckets.
	Gate     *gate.Gate
	Verifier Verifier
	// Judge and Users are those of Gate.
	Judge Judge
	Users access.Users
	// Encryption has the keys of all objects but those whose keys come from customers.
	Encryption *encryption.Service
	// TemporaryFile holds a bulk upload until its members are stored.
	TemporaryFile func() (member.Spill, error)
	// Sessions makes temporary credentials.
	Sessions func(auth.SessionRequest) (auth.SessionCredential, error)
	// Identity signs in the users of identity providers.
	Identity *identity.Service
	// IAM answers a request to the IAM API.
	IAM func(iam.Call)
	// MinIOAdmin answers a call of MinIO's admin API.
	MinIOAdmin func(minioadmin.Call)
	// CustomerKeys is the least channel by which a key of a customer may come.
	CustomerKeys httpserver.Channel
	// Webhooks are those that buckets may have told of their events.
	Webhooks []notify.Webhook
	// Brokers are the other destinations of events.
	Brokers []notify.Broker
	// Replication returns the x-amz-replication-status of a version, or "".
	Replication func(*ais.Bucket, *ais.Object) string
	// Accessed records a read in a bucket whose notification rules ask for reads.
	Accessed func(context.Context, *ais.Bucket, notify.Event) error
	// Watch supplies live events.
	Watch watch.Cluster
	// Ready reports whether this node, or the whole cluster, serves requests.
	Ready func(ctx context.Context, cluster bool) bool
	// NodeReady decides /_readyz.
	NodeReady func() bool
	// Policy returns a named policy for PolicyArns, or "".
	Policy func(name string) string
	// IgnoreACLs drops the ACL and the object ownership of a CreateBucket request.
	IgnoreACLs bool
	// Origins are the origins whose pages may use a bucket that has no CORS rules. Each can have one wildcard.
	Origins []string
	// Metrics answers requests for MinIO's metrics paths.
	Metrics fasthttp.RequestHandler
	// PublicMetrics lets anyone read them. Otherwise that needs the bearer token of a key that may view the cluster.
	PublicMetrics bool
	// VerifyScrapeToken says whose token that is.
	VerifyScrapeToken func(token []byte, now time.Time) (auth.Identity, error)
	// Region is the region that buckets are in, "us-east-1" if empty.
	Region string
	// AnyRegion lets a new bucket name any region.
	AnyRegion bool
	// Domains are the names under which buckets have host names of their own ("s3.example.org" for
	// "bucket.s3.example.org"). Without any, only path style is spoken.
	Domains []string
	// SiteDomains are the names under which buckets are read as web sites ("s3-website.example.org").
	SiteDomains []string
	// Host names this node in replies (x-amz-id-2), so that a request can be found in a cluster's logs.
	Host string
	// Now is the clock of signatures. Nil: the time at which front took the request.
	Now func() time.Time
	Log *slog.Logger
}

// Handler answers S3 requests. It is safe for any number of goroutines.
type Handler struct {
	config    Config
	gate      *gate.Gate
	fields    map[string]field
	cors      *corsDocument // for what has no rules of its own; may be nil
	listeners atomic.Int64
	router    *router
	bulk      bulkAttempts
	id2       []byte
	requests  sync.Pool // *request
	pages     sync.Pool // *page
	// documents are the configurations of buckets that requests ask for while they are served.
	documents   parsedDocuments
	parsedBytes atomic.Int64
	// changes lets one change of a bucket at a time go to the control state, so that many at once do not overtake each
	// other for ever.
	changes chan struct{}
}

// DefaultRegion is the region of a handler that was given none. Clients that do not care sign for it.
const DefaultRegion = "us-east-1"

// New makes a handler.
func New(c Config) (*Handler, error) {
	if err := required.Check(c, "Now"); err != nil {
		return nil, err
	}
	if c.Region == "" {
		c.Region = DefaultRegion
	}
	for _, list := range []*[]string{&c.Domains, &c.SiteDomains} {
		domains := make([]string, len(*list))
		for i, d := range *list {
			domains[i] = strings.ToLower(strings.Trim(d, "."))
			if domains[i] == "" {
				return nil, ais.Errorf(ais.Invalid, "s3: domain %q is empty", d)
			}
		}
		*list = domains
	}
	h := &Handler{config: c, gate: c.Gate, router: newRouter(), changes: make(chan struct{}, 1)}
	h.fields = newFields()
	h.cors = corsForOrigins(c.Origins)
	h.id2 = []byte(base64.StdEncoding.EncodeToString([]byte(c.Host)))
	uploads := md5lanes.NewGroup()
	h.requests.New = func() any {
		return &request{h: h, caller: h.gate.NewCaller(), body: body{md5: uploads.New()}}
	}
	h.pages.New = func() any { return new(page) }
	return h, nil
}

// Serve answers one request.
func (h *Handler) Serve(ctx *fasthttp.RequestCtx) {
	r := h.requests.Get().(*request)
	r.ctx, r.fields = ctx, &ctx.Request.Header
	if err := r.run(); err != nil {
		httpserver.SetFailure(ctx, err)
		r.fail(failureOf(err))
	}
	if origin := r.peek(headerOrigin); len(origin) > 0 && !ctx.IsOptions() {
		r.tellOrigin(string(origin))
	}
	r.release()
	h.requests.Put(r)
}

// ErrorBody words an error that was found outside of this package, for httpserver.Handlers.
func (h *Handler) ErrorBody(status int, message, requestID string) (contentType string, body []byte) {
	c := codeInternalError
	switch {
	case status == fasthttp.StatusServiceUnavailable:
		c = codeSlowDown
	case status == fasthttp.StatusNotImplemented:
		c = codeNotImplemented
	case status == fasthttp.StatusRequestTimeout:
		c = codeRequestTimeout
	case status < 500:
		c = codeInvalidRequest
	}
	return contentTypeXML, h.appendError(nil, &failure{code: c, message: message}, "", requestID)
}

// request is one request on its way through the handler. It is pooled: nothing of it may be kept.
type request struct {
	h        *Handler
	ctx      *fasthttp.RequestCtx
	path     []byte        // as sent
	query    []byte        // as sent
	args     fasthttp.Args // query, decoded
	op       *operation
	address  address
	identity auth.Identity
	payload  auth.Payload
	bucket   *ais.Bucket // nil if op.lone
	body     body        // used by operations that store
	encrypts bool        // after readAttributes: the request says something of its object's encryption

	form       []byte                  // the body of a request to STS
	caller     *gate.Caller            // the only way to the store
	fields     *fasthttp.RequestHeader // see fields.go
	unknown    string                  // a header that a write must not ignore
	extensions []*extension            // those of MinIO that the headers ask for
	constraint string                  // the LocationConstraint of CreateBucket
	upload     formFile                // the file of a form
	details    listedDetails           // of a listing
	site       bool                    // it is for people: errors are pages
}

func (r *request) release() {
	r.wipeFields()
	r.ctx, r.path, r.query, r.op, r.bucket, r.form = nil, nil, nil, nil, nil, nil
	r.args.Reset()
	r.encrypts = false
	r.address, r.identity, r.payload = address{}, auth.Identity{}, auth.Payload{}
	r.caller.Release()
	r.unknown, r.constraint = "", ""
	r.upload, r.site = formFile{}, false
	r.extensions = nil
	r.details = listedDetails{}
	r.body.release()
}

// run takes a request through all its stations. The order is the security of the package: nothing
// that depends on stored data is said before the identity is known.
func (r *request) run() (err error) {
	header := &r.ctx.Request.Header
	r.ctx.Response.Header.SetServer(serverName)
	r.setBytes(headerRequestID, httpserver.RequestID(r.ctx))
	r.setBytes(headerID2, r.h.id2)
	r.path, r.query = httpserver.Target(r.ctx)
	if bucket := bucketOfHost(header.Host(), r.h.config.SiteDomains); bucket != "" {
		return r.serveSite(bucket)
	}
	if headersOver(header, headersMax) {
		return &failure{code: codeRequestHeadersTooLarge, detail: []ais.Pair{{Name: "MaxSizeAllowed", Value: itoa(headersMax)}}}
	}
	if r.h.servesMinIOAdmin(r.ctx) {
		r.serveMinIOAdmin()
		return nil
	}
	if r.address, err = parseAddress(header.Host(), r.path, r.h.config.Domains); err != nil {
		return err
	}
	r.address.key = r.h.storedKey(r.address)
	if len(r.query) > 0 {
		r.args.ParseBytes(r.query)
	}
	if err := r.readFields(); err != nil {
		return err
	}
	if r.ctx.IsOptions() {
		return r.preflight()
	}
	if len(r.peek(headerOrigin)) > 0 {
		if _, _, err := r.readQuestion("GET"); err != nil {
			return err
		}
	}
	if r.op, err = r.h.router.find(header.Method(), r.address.resource(), &r.args, r.header(headerCopySource)); err != nil {
		return err
	}
	httpserver.SetOperation(r.ctx, string(r.op.name))
	httpserver.RecordOf(r.ctx).SetBucket(r.address.bucket)
	if r.op.form {
		return r.op.serve(r)
	}
	if err := r.pass(); err != nil {
		return err
	}
	return r.op.serve(r)
}

// headersMax is how many bytes all headers of a request may have, as with AWS.
const headersMax = 8 << 10

// headersOver reports whether the headers have more than most bytes. They are added up only where it may be so: as they
// came, they have those, too, that a node adds when it passes a request on.
func headersOver(h *fasthttp.RequestHeader, most int) bool {
	if len(h.RawHeaders()) <= most {
		return false
	}
	size := 0
	for name, value := range h.All() {
		if string(name) != "Ais-Sent" { // front's copy of another line
			size += len(name) + len(": ") + len(value) + len("\r\n")
		}
	}
	return size > most
}

// serverName is what the Server header says.
const serverName = "ais"

// context is what the store is called with.
func (r *request) context() context.Context { return httpserver.Context(r.ctx) }

// arg gives a parameter of the query, decoded; "" where it is absent.
func (r *request) arg(name string) string { return string(r.args.Peek(name)) }

// now is the time at which the request came.
func (r *request) now() time.Time {
	if now := r.h.config.Now; now != nil {
		return now()
	}
	return httpserver.Began(r.ctx)
}
