package minioadmin

import (
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/auditlog"
)

// Describe returns the audit record of a request for which Serves is true.
func Describe(ctx *fasthttp.RequestCtx) *auditlog.Record {
	name, _ := callOf(ctx)
	return &auditlog.Record{API: "minio", Operation: name, Administrative: !ctx.IsGet()}
}

// auditedQuery are the parameters that the audit log copies.
const auditedQuery = "bucket group isGroup name policy policyName status user userOrGroup users"

func (r *request) auditQuery() {
	for name := range strings.FieldsSeq(auditedQuery) {
		r.auditParameter(name, r.Form[name]...)
	}
	name := r.Form.Get("accessKey")
	_, isKey := r.view().Key(name)
	_, isUser := r.view().User(name)
	if isKey || isUser { // an unknown key may be a secret in the wrong field
		r.auditParameter("accessKey", name)
	}
}

func (r *request) auditParameter(name string, values ...string) {
	if r.audit != nil {
		r.audit.SetParam(name, []byte(strings.Join(values, ",")))
	}
}

// auditDocument is for a text without secrets.
func (r *request) auditDocument(document []byte) {
	if r.audit != nil {
		r.audit.Document = auditlog.Clip(document, auditlog.DetailBytesMax)
	}
}

// auditNewKey names the access key that the request has created.
func (r *request) auditNewKey(id string) {
	if r.audit != nil {
		r.audit.Reply = map[string]string{"access_key": id}
	}
}
