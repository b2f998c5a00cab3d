package aistore

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/userinput"
	"github.com/ais/ais/proxy/gate"
)

// The limits of a JSON body.
const (
	messageBytesMax = 2 << 20  // also that of an anonymous batch
	batchBytesMax   = 16 << 20 // room for 10,000 long keys
)

const (
	globalNamespace = "@#"
	trialParameter  = "x-ais-trial" // of the gateway
)

// request is one request of an AIStore client.
type request struct {
	*Config
	ctx      *fasthttp.RequestCtx
	query    url.Values
	identity auth.Identity // anonymous also if the credentials are wrong
	payload  auth.Payload
	caller   *gate.Caller

	subject string           // ais://BUCKET or ais://BUCKET/KEY, for errors
	listing *ais.ListRequest // for policies
}

func (r *request) context() context.Context { return httpserver.Context(r.ctx) }

// name sets the operation for the metrics and the audit log. It must be one of a fixed set.
func (r *request) name(operation string) {
	operation = "AIStore " + operation
	httpserver.SetOperation(r.ctx, operation)
	if record := auditlog.From(r.ctx); record != nil && record.Key == "" { // requests for objects are logged as REST's, on any node
		record.Operation = operation
	}
}

func (r *request) authenticate() error {
	path, query := httpserver.Target(r.ctx)
	id, payload, err := r.Authenticate(&auth.Request{Method: r.ctx.Method(), RawPath: path, RawQuery: query, Host: r.ctx.Request.Header.Host(),
		ContentLength: httpserver.RequestBody(r.ctx).Size(), Headers: &r.ctx.Request.Header, Now: httpserver.Began(r.ctx)})
	if err != nil {
		return err
	}
	if id.Version2 {
		return ais.Errorf(ais.Denied, "only the S3 API accepts Signature Version 2")
	}
	r.identity, r.payload, r.caller = id, payload, r.Gate.NewCaller()
	r.caller.Begin(r.ctx, id, r, httpserver.Began(r.ctx))
	return nil
}

// needUser refuses anonymous requests for what no bucket policy covers.
func (r *request) needUser() error {
	if r.identity.Kind == auth.Anonymous {
		return ais.Errorf(ais.Denied, "this request needs credentials")
	}
	return nil
}

// list shows policies the listing's prefix during that decision only. It must not allow the reads or deletes that follow.
func (r *request) list(q *ais.ListRequest) (*ais.ListPage, error) {
	r.listing = q
	defer func() { r.listing = nil }()
	return r.caller.List(q)
}

func (r *request) allowList(q *ais.ListRequest) error {
	r.listing = q
	defer func() { r.listing = nil }()
	return r.caller.Allow(gate.ListBucket, gate.Resource{Bucket: q.Bucket})
}

// Fact implements gate.Facts.
func (r *request) Fact(key string) []string {
	switch {
	case r.listing == nil:
	case key == "s3:prefix":
		return []string{r.listing.Prefix}
	case key == "s3:delimiter":
		return gate.One(r.listing.Delimiter)
	case key == "s3:max-keys":
		return gate.One(strconv.Itoa(r.listing.Limit))
	}
	return gate.HTTPFact(r.ctx, &r.identity, httpserver.Began(r.ctx), key)
}

// acceptParameters refuses any query parameter that has a value, and is neither listed nor common to all requests.
func (r *request) acceptParameters(names ...string) error {
	for _, name := range slices.Sorted(maps.Keys(r.query)) {
		switch value := r.query.Get(name); {
		case slices.ContainsFunc(r.query[name], func(other string) bool { return other != value }): // after a redirect, the Python SDK adds its parameters again
			return ais.Errorf(ais.Invalid, "query parameter %.64q: more than one value", name)
		case value == "", name == "provider", name == redirectedParameter, slices.Contains(names, name):
		case r.identity.Kind == auth.Ticket && (name == auth.TicketParameter || name == trialParameter):
		case name == "namespace" && value == globalNamespace:
		case r.identity.Kind == auth.Presigned && strings.HasPrefix(name, "X-Amz-"):
		default:
			return unsupported("the query parameter %.64q", name)
		}
	}
	return nil
}

// The providers in replies: that of an ordinary bucket, and that of a cached one.
const (
	providerOwn    = "ais"
	providerCached = "aws"
)

// isRemote reports whether a provider is a cloud, for which only a cached bucket can stand.
func isRemote(provider string) (bool, error) {
	switch provider {
	case "", providerOwn:
		return false, nil
	case providerCached, "s3", "gcp", "gs", "azure", "az", "oci":
		return true, nil
	}
	return false, ais.Errorf(ais.Invalid, "unknown provider %.32q: want ais or aws", provider)
}

func providerOf(b *ais.Bucket) string {
	if b.Cached() {
		return providerCached
	}
	return providerOwn
}

func bucketURL(provider, bucket string) string { return cmp.Or(provider, providerOwn) + "://" + bucket }

// bucket finds a bucket, and makes it the subject of errors.
func (r *request) bucket(provider, name string) (*ais.Bucket, error) {
	return r.find(provider, name, r.Gate.Bucket)
}

// readable is bucket that also finds a snapshot. See gate.Gate.Readable.
func (r *request) readable(provider, name string) (*ais.Bucket, error) {
	return r.find(provider, name, r.Gate.Readable)
}

func (r *request) find(provider, name string, lookup func(string) (*ais.Bucket, error)) (*ais.Bucket, error) {
	name = strings.Replace(name, "%40", "@", 1) // in a path
	remote, err := isRemote(provider)
	if err != nil {
		return nil, err
	}
	r.subject = bucketURL(provider, auditlog.Clip(name, ais.BucketMax))
	b, err := lookup(name)
	if err == nil && remote && !b.Cached() {
		return nil, ais.NounErrorf(ais.NotFound, ais.NounBucket, "the bucket has no backend, so its provider is ais")
	}
	return b, err
}

// splitPlace splits PROVIDER/NAMESPACE/BUCKET/KEY, the form in which a parameter names a bucket or an object.
func splitPlace(text string) (provider, bucket, key string, err error) {
	fields := strings.SplitN(text, "/", 4)
	if len(fields) < 4 {
		return "", "", "", ais.Errorf(ais.Invalid, "destination %.100q: want PROVIDER/@#/BUCKET/KEY", text)
	}
	if fields[1] != globalNamespace {
		return "", "", "", unsupported("the namespace %.64q", fields[1])
	}
	return fields[0], fields[2], fields[3], nil
}

// flag reads a Boolean query parameter.
func (r *request) flag(name string) (bool, error) {
	value, err := userinput.Bool(cmp.Or(r.query.Get(name), "false"))
	if err != nil {
		return false, ais.Errorf(ais.Invalid, "%s: %w", name, err)
	}
	return value, nil
}

// readMessage decodes the JSON body. It ignores unknown fields, of which AIStore's messages have many for tuning.
func (r *request) readMessage(v any, limit int64) error {
	if r.identity.Kind == auth.Anonymous {
		limit = min(limit, messageBytesMax)
	}
	raw := httpserver.RequestBody(r.ctx)
	tooLarge := ais.NounErrorf(ais.Invalid, ais.NounSize, "the request body exceeds the limit of %d bytes", limit)
	if raw.Size() > limit {
		return tooLarge
	}
	var body auth.Body
	body.Reset(raw, raw.Size(), &r.payload)
	text, err := io.ReadAll(io.LimitReader(&body, limit+1))
	if err != nil {
		return err
	}
	if len(text) > int(limit) {
		return tooLarge
	}
	if err := body.Finish(); err != nil {
		return err
	}
	return decode(text, v)
}

// decode leaves v unchanged if text is empty.
func decode(text []byte, v any) error {
	if len(text) == 0 {
		return nil
	}
	if err := json.Unmarshal(text, v); err != nil {
		return ais.Errorf(ais.Invalid, "request body: %w", err)
	}
	return nil
}
