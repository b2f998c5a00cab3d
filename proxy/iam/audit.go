package iam

import (
	"net/url"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/httpserver"
)

// Announce names the action of a request for the metrics and the audit log. It precedes the check of the signature.
func Announce(ctx *fasthttp.RequestCtx, form url.Values) {
	name := form.Get("Action")
	a, known := actions[name]
	if !known {
		name = auditlog.OperationUnknown
	}
	httpserver.SetOperation(ctx, name)
	if record := auditlog.From(ctx); record != nil {
		record.API = "iam"
		record.Operation = name
		record.Administrative = a.read == nil
	}
}

// auditParameters copies the parameters that an action knows.
func (r *request) auditParameters(a action) {
	if r.audit == nil {
		return
	}
	for name, values := range r.Form {
		switch {
		case !a.has(name):
		case name == "PolicyDocument":
			r.audit.Document = auditlog.Clip(values[0], auditlog.DetailBytesMax)
		case name == "AccessKeyId":
			if _, known := r.service.view().Key(values[0]); known { // an unknown key may be a secret in the wrong field
				r.audit.SetParam(name, []byte(values[0]))
			}
		default:
			r.audit.SetParam(name, []byte(values[0]))
		}
	}
}
