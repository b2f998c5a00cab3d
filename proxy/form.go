package proxy

import (
	"bytes"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/postform"
)

// formSubject finds out about which name a form is that a browser posts to a bucket: that is a field of the form, so its
// fields are read here and can be read again. What is no form that can be stored is about no name.
func (g *Gateway) formSubject(ctx *fasthttp.RequestCtx) subject {
	kind := ctx.Request.Header.ContentType()
	bucket := g.bucketAlone(ctx)
	if bucket == "" || !bytes.HasPrefix(bytes.ToLower(kind), []byte("multipart/form-data")) {
		return subject{}
	}
	body := httpserver.RequestBody(ctx)
	body.Keep(nil, postform.ReadMax)
	f, err := postform.Read(string(kind), body)
	if !body.Rewind() || err != nil || ais.CheckName(f.Key()) != nil {
		return subject{}
	}
	if g.config.Form != nil {
		g.config.Form(ctx, f)
	}
	return subject{bucket: bucket, name: g.storedKey(bucket, f.Key()), form: true}
}

// bucketAlone is the bucket of a request that names no object; "" if it does, or names none.
func (g *Gateway) bucketAlone(ctx *fasthttp.RequestCtx) string {
	h := head{host: ctx.Request.Header.Host()}
	h.path, _ = httpserver.Target(ctx)
	bucket, name, ok := h.split(g.config.Domains())
	if !ok || name != "" {
		return ""
	}
	return bucket
}
