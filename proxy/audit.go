package proxy

import (
	"bytes"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/auditlog"
)

// The gateway logs a request, but the home authorizes it, and so reports its decisions in the reply.
const (
	// auditSuffix follows the id in headerRequest.
	auditSuffix = " audit"
	headerAudit = "Ais-Audit"
	// auditBytesMax leaves room for an object's own headers in the 32 KiB that a gateway reads.
	auditBytesMax = 8 << 10
)

// askForAudit asks the home for its report if this node logs the request.
func askForAudit(ctx *fasthttp.RequestCtx, to *fasthttp.RequestHeader) {
	if auditlog.From(ctx) != nil {
		to.Set(headerRequest, string(to.Peek(headerRequest))+auditSuffix)
	}
}

// beginAudit gives a forwarded request a record if its gateway has asked for one. Otherwise it returns nil.
func beginAudit(ctx *fasthttp.RequestCtx) *auditlog.Record {
	if !bytes.HasSuffix(ctx.Request.Header.Peek(headerRequest), []byte(auditSuffix)) {
		return nil
	}
	record := &auditlog.Record{}
	ctx.SetUserValue(auditlog.ContextKey{}, record)
	return record
}

// reportAudit puts the record into the reply.
func reportAudit(ctx *fasthttp.RequestCtx, record *auditlog.Record) {
	ctx.RemoveUserValue(auditlog.ContextKey{})
	ctx.Response.Header.SetBytesV(headerAudit, record.Report(auditBytesMax))
}

// takeAudit moves the home's report from its reply into the request's record.
func takeAudit(ctx *fasthttp.RequestCtx, reply *fasthttp.ResponseHeader) {
	if record := auditlog.From(ctx); record != nil {
		record.Merge(reply.Peek(headerAudit))
		reply.Del(headerAudit)
	}
}
