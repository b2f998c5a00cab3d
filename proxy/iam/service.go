package iam

import (
	"context"
	"log/slog"
	"net/url"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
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

// Backend makes the changes of one Call by the rules of the REST API.
type Backend interface {
	Writer
	Remover
	Keys
}

// Writer stores records for an administrator. A record of revision 0 is new. An outdated revision fails with kind Precondition.
type Writer interface {
	CreateUser(name string, labels *control.Labels) error
	PutUser(control.User) error
	PutGroup(control.Group) error
	PutPolicy(control.PolicyDocument) error
	// CheckDocument must pass before a policy document is put into a record.
	CheckDocument(document string) error
}

// Remover deletes records. One that is in use fails with kind Precondition.
type Remover interface {
	DeleteUser(name string) error
	DeleteGroup(name string) error
	DeletePolicy(name string) error
}

// Keys manages access keys, and decides whose keys the caller may see and change.
type Keys interface {
	ListKeys(user string) ([]Key, error)
	CreateKey(user string) (Key, error)
	DisableKey(id string, disabled bool) error
	DeleteKey(id string) error
}

// Key is an access key. Only a new one has its Secret.
type Key struct {
	ID, Secret, User string
	Inactive         bool // it is disabled, suspended or expired
	Created          time.Time
}

// Service answers IAM requests. It is safe for concurrent use.
type Service struct {
	view    func() *control.View
	backend func(Call) Backend
	log     *slog.Logger
	// editing admits one edit at a time, so that only those of other nodes can overtake it.
	editing chan struct{}
}

// New returns a service that reads from view and writes through backend.
func New(view func() *control.View, backend func(Call) Backend, log *slog.Logger) *Service {
	return &Service{view: view, backend: backend, log: log, editing: make(chan struct{}, 1)}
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
	ctx     context.Context
	service *Service
	backend Backend
	kind    kind // of the record that the action is about
	audit   *auditlog.Record
}

// Serve answers one request.
func (s *Service) Serve(c Call) {
	r := &request{Call: c, ctx: httpserver.Context(c.HTTP), service: s, backend: s.backend(c), audit: auditlog.From(c.HTTP)}
	result, err := r.run()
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
