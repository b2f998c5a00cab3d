package restapi

import (
	"io"
	"net/http"

	"github.com/go-chi/chi/v5"
	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/xact/replicate/sitelink"
)

const replicasPrefix = "/v1/replicas/"

// servePairing reads the state of a bucket for another site, or pairs the bucket with that site's.
func (h *Handler) servePairing(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	b, err := h.gate.Bucket(chi.URLParam(r, "bucket"))
	askedOf(r).facts.listing = &ais.ListRequest{Bucket: b, Limit: 1}
	var p sitelink.Pairing
	switch who := (gate.Arrivals{Caller: askedOf(r).caller}); {
	case err != nil:
	case r.Method == http.MethodGet:
		p, err = h.config.Arrivals.Status(r.Context(), who, b)
	default:
		if err = readBody(r, &p); err == nil {
			p, err = h.config.Arrivals.Pair(r.Context(), who, b, p)
		}
	}
	if err != nil {
		return err
	}
	return answer(w, http.StatusOK, p)
}

// serveInquiry tells another site what a bucket holds of its changes, and renews its receipt.
func (h *Handler) serveInquiry(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	b, err := h.gate.Bucket(chi.URLParam(r, "bucket"))
	if err != nil {
		return err
	}
	var q sitelink.Inquiry
	if err := readBody(r, &q); err != nil {
		return err
	}
	askedOf(r).facts.listing = &ais.ListRequest{Bucket: b, Limit: 1}
	a, err := h.config.Arrivals.Answer(r.Context(), gate.Arrivals{Caller: askedOf(r).caller}, b, q)
	if err != nil {
		return err
	}
	return answer(w, http.StatusOK, a)
}

// serveReplica answers a request under /v1/replicas/. rest is the path after that, as sent.
func (h *Handler) serveReplica(ctx *fasthttp.RequestCtx, who *asked, rest, query []byte) error {
	if !ctx.IsPut() {
		return wrongMethod(string(ctx.Method()))
	}
	httpserver.SetOperation(ctx, "PUT /v1/replicas")
	r := &objectRequest{ctx: ctx, who: who}
	if err := h.locate(r, replicasPrefix, rest); err != nil {
		return err
	}
	args, err := parseQuery(string(query), "redirect", "digest")
	if err != nil {
		return err
	}
	body := httpserver.RequestBody(ctx)
	reply, err := h.config.Arrivals.Receive(httpserver.Context(ctx), gate.Arrivals{Caller: who.caller}, r.bucket, r.name, args.Get("digest"), body)
	if err != nil {
		return err
	}
	_, _ = io.CopyN(io.Discard, body, 2*ais.InlineMax) // an unread body would cost the connection
	ctx.Response.Header.SetContentType(contentJSON)
	ctx.Response.SetBodyRaw(mustJSON(reply))
	return nil
}
