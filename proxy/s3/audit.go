package s3

import (
	"bytes"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/iam/minioadmin"
	"github.com/ais/ais/proxy/postform"
)

// auditedQuery and auditedHeaders are all that the audit log copies from a request's query and header.
var (
	auditedQuery   = [...]string{"versionId", "uploadId", "partNumber", "prefix"}
	auditedHeaders = [...]string{"Range", headerCopySource, "X-Amz-Acl", "X-Amz-Grant-Read", "X-Amz-Grant-Write", "X-Amz-Grant-Read-Acp",
		"X-Amz-Grant-Write-Acp", "X-Amz-Grant-Full-Control", "X-Amz-Object-Ownership", "X-Amz-Bucket-Object-Lock-Enabled",
		"X-Amz-Bypass-Governance-Retention"}
)

// Audit describes what a request asks for, without serving it. Unless all is set, it returns nil for a request that is
// not administrative. Administrative is every write to a bucket or the service that does not store or delete objects.
func (h *Handler) Audit(ctx *fasthttp.RequestCtx, all bool) *auditlog.Record {
	if h.servesMinIOAdmin(ctx) && (all || !ctx.IsGet()) {
		return minioadmin.Describe(ctx)
	}
	administrative := !ctx.IsGet() && !ctx.IsHead() && !ctx.IsOptions() && !h.namesObject(ctx)
	if !administrative && !all {
		return nil
	}
	r := h.requests.Get().(*request)
	r.ctx, r.fields = ctx, &ctx.Request.Header
	defer h.requests.Put(r)
	defer r.release()
	name := r.auditOperation()
	administrative = administrative && name != "DeleteObjects" && name != "PostObject"
	if !administrative && !all {
		return nil
	}
	record := &auditlog.Record{Administrative: administrative, API: "s3", Operation: name,
		Bucket: auditlog.Clip(r.address.bucket, ais.BucketMax), Key: auditlog.Clip(r.address.key, ais.NameMax)}
	for _, name := range auditedQuery {
		record.SetParam(name, r.args.Peek(name))
	}
	for _, name := range auditedHeaders {
		record.SetParam(strings.ToLower(name), r.peek(name))
	}
	return record
}

// namesObject reports whether a request has a key. It runs for every write, and allocates nothing.
func (h *Handler) namesObject(ctx *fasthttp.RequestCtx) bool {
	path, _ := httpserver.Target(ctx)
	path = bytes.TrimPrefix(path, []byte("/"))
	if hostBucket(ctx.Request.Header.Host(), h.config.Domains) == nil {
		_, path, _ = bytes.Cut(path, []byte("/"))
	}
	return len(path) > 0
}

// auditOperation parses a request as run does, as far as possible, and returns the name of its operation.
func (r *request) auditOperation() string {
	header := &r.ctx.Request.Header
	r.path, r.query = httpserver.Target(r.ctx)
	if bucket := bucketOfHost(header.Host(), r.h.config.SiteDomains); bucket != "" {
		r.address.bucket = bucket
		r.address.key, _ = unescape(strings.TrimPrefix(string(r.path), "/"))
		return "ReadSite"
	}
	if (string(r.path) == "/_healthz" || string(r.path) == "/_readyz") && r.h.readsNoBucketHost(r.ctx) {
		return "Health"
	}
	var err error
	if r.address, err = parseAddress(header.Host(), r.path, r.h.config.Domains); err != nil {
		return auditlog.OperationUnknown
	}
	if r.ctx.IsOptions() {
		return "Preflight"
	}
	r.args.ParseBytes(r.query)
	_ = r.readFields() // the request is refused for this, but still has an operation
	op, err := r.h.router.find(header.Method(), r.address.resource(), &r.args, r.header(headerCopySource))
	if err != nil {
		return auditlog.OperationUnknown
	}
	return string(op.name)
}

// AuditForm adds the signer and the key of a browser upload to its audit record, if it has one. They are in the body.
func (h *Handler) AuditForm(ctx *fasthttp.RequestCtx, f *postform.Form) {
	if record := auditlog.From(ctx); record != nil {
		id, err := (&request{h: h, ctx: ctx}).formIdentity(f)
		gate.Identify(record, id, err)
		record.Key = auditlog.Clip(f.Key(), ais.NameMax)
	}
}

// auditDocument adds the body of a bucket change to its audit record. No bucket configuration holds credentials.
func (r *request) auditDocument(document []byte) {
	if record := auditlog.From(r.ctx); record != nil && record.Administrative {
		record.Document = auditlog.Clip(document, auditlog.DetailBytesMax)
	}
}

// auditAction names the STS action in the audit record of a POST /, if it has one.
func (r *request) auditAction(action string) {
	if record := auditlog.From(r.ctx); record != nil && (action == "GetSessionToken" || action == "GetCallerIdentity" || action == assumeWithToken || action == assumeWithPassword) {
		record.Operation, record.Administrative = action, action != "GetCallerIdentity"
	}
}
