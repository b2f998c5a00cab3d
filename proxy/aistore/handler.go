package aistore

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/url"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/batch"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/member"
	"github.com/ais/ais/xact/cutoff"
)

// Cluster is what the REST API does beyond the gate. Its methods apply the permissions of the matching REST routes.
type Cluster interface {
	View() *control.View
	Primary(ctx context.Context) (ais.NodeID, error)
	// RemoveBucket deletes a bucket with its contents.
	RemoveBucket(ctx context.Context, c *gate.Caller, b *ais.Bucket) error
	RenameBucket(ctx context.Context, c *gate.Caller, b *ais.Bucket, name string) error
	// Capacity returns the bytes of all disks.
	Capacity(ctx context.Context, c *gate.Caller) int64
	// Usage reads the counters of a bucket.
	Usage(ctx context.Context, c *gate.Caller, b *ais.Bucket) (ais.BucketUsage, error)
}

// Config is what a Handler needs. All of it is required.
type Config struct {
	Gate         *gate.Gate
	Cluster      Cluster
	Nodes        Nodes
	Jobs         Jobs
	Cutoffs      *cutoff.Taker
	Envelopes    gate.Envelopes
	Scratch      *Scratch
	Authenticate func(*auth.Request) (auth.Identity, auth.Payload, error)
	Batches      *batch.Reader
	Log          *slog.Logger
	Members      member.Reader
	// Explain returns the status of an error and the message that a client may see.
	Explain func(ctx *fasthttp.RequestCtx, err error) (status int, message string)
}

// Handler answers the requests that Claims accepts. It is safe for concurrent use.
type Handler struct{ config Config }

// New returns a handler.
func New(c Config) *Handler { return &Handler{c} }

// Serve answers one request.
func (h *Handler) Serve(ctx *fasthttp.RequestCtx) {
	r := &request{Config: &h.config, ctx: ctx}
	r.name("other")
	if err := r.serve(); err != nil {
		r.fail(err)
	}
}

func (r *request) serve() (err error) {
	path, query := httpserver.Target(r.ctx)
	if r.query, err = url.ParseQuery(string(query)); err != nil {
		return ais.Errorf(ais.Invalid, "malformed query: %w", err)
	}
	if err := r.authenticate(); err != nil {
		return err
	}
	resource, rest := splitPath(path)
	switch get := r.ctx.IsGet(); {
	case string(resource) == "objects" && r.ctx.IsPost() && !strings.Contains(string(rest), "/"):
		return r.serveBlobDownload(string(rest))
	case string(resource) == "objects":
		return r.serveObject(string(rest))
	case string(resource) == "buckets" && r.ctx.IsHead() && r.query.Has(parameterSummary):
		return r.serveInfo(string(rest))
	case string(resource) == "buckets" && !strings.Contains(string(rest), "/"):
		return r.serveBucket(string(rest))
	case get && strings.HasPrefix(string(path)+"/", "/v1/ml/moss/"):
		_, bucket, _ := strings.Cut(string(rest), "/")
		return r.serveBatch(bucket)
	case get && string(path) == "/v1/health":
		r.name("health")
		return nil // the node has its lease, or the request would not have come here
	case get && string(path) == "/v1/daemon" && r.query.Get("what") == "smap":
		return r.sendMap()
	case get && string(path) == "/v1/cluster" && r.query.Has("what"):
		return r.serveClusterQuery()
	case r.ctx.IsPut() && string(path) == "/v1/cluster":
		return r.serveClusterAction()
	case get && string(path) == "/v1/reverse/daemon":
		return r.serveNodeQuery()
	}
	return unsupported("the request %s %.100s", r.ctx.Method(), path)
}

// Nouns of the errors that have a status of their own here.
const (
	nounUnsupported ais.Noun = "unsupported"
	nounRange       ais.Noun = "range"
)

func unsupported(format string, args ...any) error {
	return ais.NounErrorf(ais.Invalid, nounUnsupported, "ais does not support "+format+" of the AIStore API", args...)
}

// fail sends an error. The Python SDK chooses its exception by the status and by the first URL in the message.
func (r *request) fail(err error) {
	httpserver.Again(r.ctx)
	httpserver.SetFailure(r.ctx, err)
	status, message := r.Explain(r.ctx, err)
	header := &r.ctx.Response.Header
	switch noun := ais.NounOf(err); {
	case noun == nounUnsupported:
		status = http.StatusNotImplemented
	case noun == nounRange:
		status = http.StatusRequestedRangeNotSatisfiable
	case status == http.StatusForbidden && r.identity.Kind == auth.Anonymous:
		status, message = http.StatusUnauthorized, message+"; set AIS_AUTHN_TOKEN to a token from 'ais key token'"
		header.Set("Www-Authenticate", "Bearer")
	case status == http.StatusServiceUnavailable:
		header.Set("Retry-After", "1")
	}
	if r.subject != "" {
		message = r.subject + ": " + message
	}
	r.ctx.SetStatusCode(status)
	r.sendJSON(map[string]any{"status": status, "message": message, "kind": ais.KindOf(err).String(), "request_id": string(httpserver.RequestID(r.ctx))})
}

func (r *request) sendJSON(v any) {
	r.ctx.SetContentType("application/json")
	r.ctx.Response.SetBodyRaw(mustJSON(v))
}

// mustJSON encodes a value of this package, which cannot fail.
func mustJSON(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return b
}
