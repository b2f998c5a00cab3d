package restapi

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/restwire"
	"github.com/ais/ais/internal/textfile"
	"github.com/ais/ais/proxy/gate"
)

// controlAsked is what a control route knows of its request beside the request.
type controlAsked struct {
	identity  auth.Identity
	requestID string
	at        time.Time // when the request came
	caller    *gate.Caller
	facts     *asked // what policies see of the request
}

type askedKey struct{}

func askedOf(r *http.Request) controlAsked {
	a, _ := r.Context().Value(askedKey{}).(controlAsked)
	return a
}

// adapt answers a control request through chi.
func (h *Handler) adapt(ctx *fasthttp.RequestCtx, who *asked, path, query []byte) error {
	if err := checkControlFields(&ctx.Request.Header, query); err != nil {
		return err
	}
	content, err := readControl(ctx, who)
	if err != nil {
		return err
	}
	// chi does not decode the names in a path, and browsers escape the @ of BUCKET@SNAPSHOT.
	u, err := url.ParseRequestURI(strings.ReplaceAll(string(path), "%40", "@"))
	if err != nil {
		return ais.Errorf(ais.Invalid, "malformed path: %w", err)
	}
	u.RawQuery = string(query)
	routing := chi.NewRouteContext()
	c := context.WithValue(httpserver.Context(ctx), askedKey{},
		controlAsked{identity: who.identity, requestID: string(httpserver.RequestID(ctx)), at: httpserver.Began(ctx), caller: who.caller, facts: who})
	c = context.WithValue(c, chi.RouteCtxKey, routing)
	r := (&http.Request{Method: string(ctx.Method()), URL: u, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: http.Header{}, Body: io.NopCloser(bytes.NewReader(content)), ContentLength: int64(len(content)),
		Host: string(ctx.Host())}).WithContext(c)
	if tags := joined(&ctx.Request.Header, "If-Match"); len(tags) > 0 && !ctx.IsGet() {
		r.Header.Set("If-Match", string(tags))
	}
	w := &buffered{header: http.Header{}, status: http.StatusOK}
	h.control.ServeHTTP(w, r)
	httpserver.SetOperation(ctx, operationOf(r.Method, routing.RoutePattern()))
	auditExchange(ctx, content, w)
	if w.overflow {
		return ais.Errorf(ais.Internal, "the reply to %s %s has more than %d bytes", r.Method, path, restwire.ReplyMax)
	}
	ctx.SetStatusCode(w.status)
	for name, values := range w.header {
		for _, v := range values {
			ctx.Response.Header.Add(name, v)
		}
	}
	ctx.Response.SetBodyRaw(w.body.Bytes())
	return nil
}

// operationOf is the name under which a request is counted: a row of routes, or "other", so that the
// number of names stays bounded whatever methods and paths are sent.
func operationOf(method, pattern string) string {
	for _, r := range routes {
		if r.method == method && r.pattern == pattern {
			return r.method + " " + r.pattern
		}
	}
	return "other"
}

// readControl reads the body of a control request and checks it against the signature.
func readControl(ctx *fasthttp.RequestCtx, who *asked) ([]byte, error) {
	return readLimited(ctx, who, restwire.ControlMax)
}

func readLimited(ctx *fasthttp.RequestCtx, who *asked, limit int64) ([]byte, error) {
	raw := httpserver.RequestBody(ctx)
	tooLarge := ais.NounErrorf(ais.Invalid, ais.NounSize, "the request body exceeds the limit of %d bytes", limit)
	if raw.Size() > limit {
		return nil, tooLarge
	}
	var b auth.Body
	b.Reset(raw, raw.Size(), &who.payload)
	content, err := io.ReadAll(io.LimitReader(&b, limit+1))
	if err != nil {
		return nil, err
	}
	if int64(len(content)) > limit {
		return nil, tooLarge
	}
	return content, b.Finish()
}

// buffered is an http.ResponseWriter that keeps a small reply.
type buffered struct {
	header   http.Header
	status   int
	wrote    bool
	body     bytes.Buffer
	overflow bool
}

func (w *buffered) Header() http.Header { return w.header }

func (w *buffered) WriteHeader(status int) {
	if !w.wrote {
		w.status, w.wrote = status, true
	}
}

func (w *buffered) Write(p []byte) (int, error) {
	w.wrote = true
	if w.overflow = w.overflow || w.body.Len()+len(p) > restwire.ReplyMax; w.overflow {
		return 0, errors.New("the reply is too large")
	}
	return w.body.Write(p)
}

// answer sends v as JSON.
func answer(w http.ResponseWriter, status int, v any) error {
	w.Header().Set("Content-Type", contentJSON)
	w.WriteHeader(status)
	_, err := w.Write(mustJSON(v))
	return err
}

// readInto reads a request that has all its arguments in its JSON body, and refuses query parameters.
func readInto(r *http.Request, v any) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	return readBody(r, v)
}

// readBody reads a request's JSON. Fields that are unknown or repeated, and anything behind the value, are
// errors: a misspelt wish must not be overlooked.
func readBody(r *http.Request, v any) error {
	b, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	b = textfile.Decode(b)
	if err = restwire.DecodeStrict(b, v, true); err != nil {
		err = explainJSON(b, v, err)
	} else {
		err = checkRepeated(b)
	}
	if err != nil {
		return ais.Errorf(ais.Invalid, "request body: %w", err)
	}
	return nil
}
