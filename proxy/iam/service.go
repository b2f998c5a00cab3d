package iam

import (
	"context"
	"log/slog"
	"net/url"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/accounts"
	"github.com/ais/ais/proxy/gate"
)

// version tells requests to IAM from those to STS, which arrive at the same URL.
const version = "2010-05-08"

// Call is a request whose signature has been verified.
type Call struct {
	HTTP     *fasthttp.RequestCtx
	Form     url.Values
	Identity auth.Identity
	Caller   *gate.Caller
}

// ForAccounts returns the request as the operations of package accounts take it.
func (c Call) ForAccounts() *accounts.Call {
	return &accounts.Call{Context: httpserver.Context(c.HTTP), Caller: c.Caller, Identity: c.Identity, At: httpserver.Began(c.HTTP)}
}

// Service answers IAM requests. It is safe for concurrent use.
type Service struct {
	view     func() *control.View
	accounts *accounts.Service
	log      *slog.Logger
	// editing admits one edit at a time, so that only those of other nodes can overtake it.
	editing chan struct{}
}

// New returns a service that reads from view and writes through a.
func New(view func() *control.View, a *accounts.Service, log *slog.Logger) *Service {
	return &Service{view: view, accounts: a, log: log, editing: make(chan struct{}, 1)}
}

// Claims reports whether a form is a request to IAM. The actions of STS work with any Version.
func Claims(form url.Values) bool {
	name := form.Get("Action")
	ofSTS := strings.HasPrefix(name, "AssumeRole") || name == "GetSessionToken" || name == "GetCallerIdentity"
	return form.Get("Version") == version && !ofSTS
}

// request is a Call while it is served.
type request struct {
	Call
	ctx      context.Context
	service  *Service
	accounts *accounts.Service
	call     *accounts.Call
	kind     kind // of the record that the action is about
	audit    *auditlog.Record
}

// Serve answers one request.
func (s *Service) Serve(c Call) {
	r := &request{Call: c, ctx: httpserver.Context(c.HTTP), service: s, accounts: s.accounts, call: c.ForAccounts(), audit: auditlog.From(c.HTTP)}
	result, err := r.run()
	gate.Warn(c.HTTP, r.call.Warnings)
	if err != nil {
		r.sendError(err)
		return
	}
	r.sendResult(result)
}

func (r *request) run() ([]element, error) {
	name := r.Form.Get("Action")
	a, ok := actions[name]
	if !ok {
		return nil, invalidAction.errorf("the IAM action %.64q is not supported: ais has users, access keys, groups, and managed and inline policies", name)
	}
	r.auditParameters(a)
	if r.Identity.Kind != auth.Header { // the signature of a link does not cover the body
		return nil, accessDenied.errorf("sign IAM requests with SigV4 in the Authorization header")
	}
	if err := a.allow(r.Caller); err != nil {
		return nil, err
	}
	if err := a.checkForm(r.Form); err != nil {
		return nil, err
	}
	r.kind = a.on
	if err := r.Caller.NotDeniedIAM(r.entity(a), "iam:"+name); err != nil {
		return nil, err
	}
	switch {
	case a.read != nil:
		return a.read(r)
	case a.create != nil:
		return a.create(r)
	case a.edit != nil:
		return nil, r.edit(a.edit)
	}
	return nil, a.change(r)
}
