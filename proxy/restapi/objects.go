package restapi

import (
	"bytes"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/restwire"
	"github.com/ais/ais/internal/syntax"
	"github.com/ais/ais/proxy/gate"
)

// objectRequest is a request about one object.
type objectRequest struct {
	ctx     *fasthttp.RequestCtx
	who     *asked
	bucket  *ais.Bucket
	name    string
	version *ais.VersionID // nil: the current one
	latest  bool
	erase   bool
}

// object answers a request under /v1/objects/; rest is the path behind that, as sent.
func (h *Handler) object(ctx *fasthttp.RequestCtx, who *asked, rest, query []byte) error {
	serve, operation := (*Handler).getObject, ""
	switch string(ctx.Method()) {
	case http.MethodGet:
		operation = "GET /v1/objects"
	case http.MethodHead:
		serve, operation = (*Handler).headObject, "HEAD /v1/objects"
	case http.MethodPut:
		serve, operation = (*Handler).putObject, "PUT /v1/objects"
	case http.MethodDelete:
		serve, operation = (*Handler).deleteObject, "DELETE /v1/objects"
	default:
		return wrongMethod(string(ctx.Method()))
	}
	httpserver.SetOperation(ctx, operation)
	r := objectRequest{ctx: ctx, who: who}
	if err := h.locate(&r, objectsPrefix, rest); err != nil {
		return err
	}
	var args url.Values
	if len(query) > 0 {
		// redirect is for clusters: a node that has the object answers itself, whatever it says.
		known := []string{"redirect", "version", "member", "members", "latest"}
		if ctx.IsPut() || ctx.IsDelete() {
			known = known[:2]
		}
		if ctx.IsDelete() {
			known = append(known, "erase")
		}
		var err error
		args, err = parseQuery(string(query), known...)
		if err != nil {
			return err
		}
		if r.latest, err = readBool(args, "latest"); err != nil {
			return err
		}
		if r.erase, err = readBool(args, "erase"); err != nil {
			return err
		}
		if v := args.Get("version"); v != "" || ctx.IsDelete() && args.Has("version") {
			if err := r.readVersion(v); err != nil {
				return err
			}
		}
	}
	if ctx.IsHead() {
		if err := r.who.caller.BeforeHead(gate.Resource{Bucket: r.bucket, Key: r.name, Latest: r.latest}); err != nil {
			return err
		}
	}
	if len(args) > 0 {
		if served, err := serveMembers(h.members, &r, args); served {
			return err
		}
	}
	if ctx.IsPut() || ctx.IsDelete() {
		if err := checkFields(&ctx.Request.Header, query); err != nil {
			return err
		}
	}
	return serve(h, &r)
}

// locate sets the bucket and the name of a request from the path behind a prefix.
func (h *Handler) locate(r *objectRequest, prefix string, rest []byte) (err error) {
	bucket, name, ok := bytes.Cut(rest, []byte{'/'})
	if !ok {
		return ais.NounErrorf(ais.Invalid, ais.NounName, "want %s{bucket}/{name}", prefix)
	}
	if r.name, err = url.PathUnescape(string(name)); err != nil {
		return ais.NounErrorf(ais.Invalid, ais.NounName, "malformed name: %w", err)
	}
	if err := ais.CheckName(r.name); err != nil {
		return err
	}
	r.bucket, err = h.gate.Readable(bucketOfSegment(string(bucket)))
	return err
}

func (h *Handler) getObject(r *objectRequest) error {
	reader, err := r.who.caller.Open(gate.GetObject, gate.Resource{Bucket: r.bucket, Key: r.name, Version: r.version, Latest: r.latest})
	if err != nil {
		return err
	}
	var piece syntax.Span
	if err = reader.Object().CheckContent(); err == nil && len(reader.Object().Attributes.Encryption) > 0 {
		var clear ais.ObjectReader
		if clear, err = h.config.Encryption.Decrypt(reader); err == nil {
			reader = clear
		}
	}
	if err == nil {
		piece, err = r.describe(reader.Object())
	}
	if err != nil {
		_ = reader.Close() // the error that counts is err
		return err
	}
	httpserver.SendObject(r.ctx, reader, piece.Offset, piece.Size)
	return nil
}

func (h *Handler) headObject(r *objectRequest) error {
	o, err := r.who.caller.Stat(gate.GetObject, gate.Resource{Bucket: r.bucket, Key: r.name, Version: r.version, Latest: r.latest})
	if err != nil {
		return err
	}
	piece, err := r.describe(o)
	if err != nil {
		return err
	}
	r.ctx.Response.Header.SetContentLength(int(piece.Size))
	return nil
}

// describe settles the reply to a read but for its bytes: conditions, range, status, headers.
func (r *objectRequest) describe(o *ais.Object) (syntax.Span, error) {
	reply := &r.ctx.Response.Header
	tag := make([]byte, 0, 48)
	tag = append(o.Attributes.ETag.AppendTo(append(tag, '"')), '"')
	reply.SetBytesV("Etag", tag)
	var date [len(http.TimeFormat)]byte
	reply.SetBytesV("Last-Modified", time.UnixMilli(o.ModifiedUnix).UTC().AppendFormat(date[:0], http.TimeFormat))
	if !o.Version.IsNull() {
		reply.Set(restwire.VersionHeader, o.Version.String())
	}
	condition := readCondition(&r.ctx.Request.Header)
	if err := condition.Check(o); err != nil {
		switch ais.NounOf(err) {
		case "If-None-Match", "If-Modified-Since":
			return syntax.Span{}, ais.NounErrorf(ais.Precondition, nounNotModified, "not modified")
		}
		return syntax.Span{}, err
	}
	piece := syntax.Span{Size: o.Size}
	if header := r.ctx.Request.Header.Peek("Range"); len(header) > 0 && rangeStillHolds(&r.ctx.Request.Header, o) {
		var kind syntax.RangeKind
		switch piece, kind = syntax.ParseRange(string(header), o.Size); kind {
		case syntax.RangeWhole:
			piece = syntax.Span{Size: o.Size}
		case syntax.RangePart:
			r.ctx.SetStatusCode(http.StatusPartialContent)
			reply.SetBytesV("Content-Range", piece.AppendContentRange(nil, o.Size))
		case syntax.RangeUnsatisfiable:
			reply.Set("Content-Range", "bytes */"+strconv.FormatInt(o.Size, 10))
			return syntax.Span{}, ais.NounErrorf(ais.Invalid, nounRange, "range %s: the object has %d bytes", header, o.Size)
		}
	}
	reply.Set("Accept-Ranges", "bytes")
	for _, h := range restwire.KeptHeaders {
		if v := *h.Of(&o.Attributes); v != "" {
			reply.Set(h.Name, v)
		}
	}
	for _, p := range o.Attributes.User {
		reply.Set(restwire.MetadataPrefix+p.Name, p.Value)
	}
	return piece, nil
}

func (h *Handler) putObject(r *objectRequest) error {
	if r.version != nil {
		return ais.Errorf(ais.Invalid, "PUT takes no version: the server assigns it")
	}
	raw := httpserver.RequestBody(r.ctx)
	if !raw.Declared() {
		return ais.NounErrorf(ais.Invalid, nounLength, "want Content-Length, or Transfer-Encoding: chunked")
	}
	size := r.who.payload.Size(raw.Size())
	if size > ais.ObjectMax {
		return ais.NounErrorf(ais.Invalid, ais.NounSize, "object of %d bytes: at most %d", size, int64(ais.ObjectMax))
	}
	attributes, err := r.readAttributes()
	if err != nil {
		return err
	}

	b := h.bodies.Get().(*body)
	defer h.bodies.Put(b)
	defer b.release()
	if err := b.begin(r, raw); err != nil {
		return err
	}

	put := &ais.PutRequest{
		Bucket:    r.bucket,
		Name:      r.name,
		Size:      size,
		Body:      b,
		Condition: readCondition(&r.ctx.Request.Header),
		Seal: func() (ais.Attributes, error) {
			var err error
			attributes.ETag, err = b.finish()
			return attributes, err
		},
		Unencrypted: true, // Put applies the bucket's default
	}
	if !r.who.payload.Chunked() {
		httpserver.InvitePlain(r.ctx, &put.Unencrypted)
	}
	o, err := r.who.caller.Put(put, &attributes)
	if err != nil {
		return err
	}
	r.ctx.Response.Header.SetContentType(contentJSON)
	r.ctx.Response.Header.Set("Etag", `"`+o.Attributes.ETag.String()+`"`)
	r.ctx.Response.SetBodyRaw(append(appendObject(nil, r.name, o.Size, o.Attributes.ETag, o.ModifiedUnix, o.Version), '\n'))
	return nil
}

func (h *Handler) deleteObject(r *objectRequest) error {
	if err := checkErase(r); err != nil {
		return err
	}
	_, err := r.who.caller.Delete(&ais.DeleteRequest{Bucket: r.bucket, Name: r.name, Bypass: r.erase && r.bucket.Undo() > 0,
		Version: r.version, Condition: readCondition(&r.ctx.Request.Header)})
	if err != nil {
		return err
	}
	r.ctx.SetStatusCode(http.StatusNoContent)
	return nil
}

// nounLength marks a PUT that does not say how long its body is: 411.
const nounLength ais.Noun = "length"

// nounNotModified marks the end of a read that asked for news only, where there is none: 304.
const nounNotModified ais.Noun = "not-modified"
