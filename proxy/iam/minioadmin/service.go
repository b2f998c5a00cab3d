package minioadmin

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"regexp"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/minioenvelope"
	"github.com/ais/ais/proxy/accounts"
	"github.com/ais/ais/proxy/clusterstatus"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/iam"
)

// Call is a request whose SigV4 header has been verified. Its Form is the query.
type Call struct {
	iam.Call
	Body []byte
}

// Config is what a Service is made of.
type Config struct {
	View     func() *control.View
	Accounts *accounts.Service
	Cluster  *clusterstatus.Service
	// Secret is auth.Verifier.Secret.
	Secret func(accessKey string, token []byte, now time.Time) (string, error)
	Log    *slog.Logger
}

// Service answers calls of MinIO's admin API. It is safe for concurrent use.
type Service struct {
	config Config
	// Users who may only manage their own keys cannot hold up an administrator.
	ofAdministrators, ofOthers queue
}

// New returns a service.
func New(c Config) *Service {
	d := newDeriver()
	return &Service{config: c, ofAdministrators: newQueue(d), ofOthers: newQueue(d)}
}

// request is a Call while it is served.
type request struct {
	Call
	ctx      context.Context
	service  *Service
	accounts *accounts.Service
	call     *accounts.Call
	audit    *auditlog.Record
	admin    bool                    // the caller has gate.Administer; only calls that change something ask
	envelope *minioenvelope.Envelope // of the request, if that was encrypted
}

// Serve answers a request for which Serves is true.
func (s *Service) Serve(c Call) {
	r := &request{Call: c, ctx: httpserver.Context(c.HTTP), service: s, accounts: s.config.Accounts, call: c.ForAccounts(), audit: auditlog.From(c.HTTP)}
	name, _ := callOf(c.HTTP)
	err := r.run(routes[name])
	gate.Warn(c.HTTP, r.call.Warnings)
	if err != nil {
		r.sendError(err)
	}
}

// run derives no key for a caller whom the route refuses.
func (r *request) run(rt route) (err error) {
	r.auditQuery()
	if err := rt.allow(r); err != nil {
		return err
	}
	if rt.encrypted&inRequest != 0 {
		if err := r.decrypt(); err != nil {
			return err
		}
	}
	if rt.change != nil {
		r.HTTP.SetStatusCode(rt.status())
		return rt.change(r)
	}
	reply, err := rt.answer(r)
	if err != nil {
		return err
	}
	body, err := json.Marshal(reply)
	if err != nil {
		return err
	}
	r.HTTP.SetContentType("application/json")
	if rt.encrypted&inReply != 0 {
		r.HTTP.SetContentType("application/octet-stream")
		body, err = r.encrypt(body)
	}
	r.HTTP.SetStatusCode(http.StatusOK)
	r.HTTP.Response.SetBodyRaw(body)
	return err
}

func (r *request) decrypt() error {
	salt, a, err := minioenvelope.ReadHeader(r.Body)
	if err != nil {
		return err
	}
	if r.envelope, err = r.derive(salt, a); err != nil {
		return err
	}
	r.Body, err = r.envelope.Open(r.Body)
	return err
}

// knowsPBKDF2 matches the clients that can read the cheap algorithm. It is no weaker in effect: whoever sees a reply also
// sees a signature, against which guesses of the secret are cheaper still.
var knowsPBKDF2 = regexp.MustCompile(`madmin-go/[2-9]`)

// encrypt reuses the key of the request, so it cannot fail after a change.
func (r *request) encrypt(body []byte) (_ []byte, err error) {
	if r.envelope == nil {
		a := minioenvelope.Argon2AES
		if knowsPBKDF2.Match(r.HTTP.UserAgent()) {
			a = minioenvelope.PBKDF2AES
		}
		if r.envelope, err = r.derive(minioenvelope.RandomBytes(minioenvelope.SaltBytes), a); err != nil {
			return nil, err
		}
	}
	return r.envelope.Seal(body), nil
}

func (r *request) derive(salt []byte, a minioenvelope.Algorithm) (*minioenvelope.Envelope, error) {
	var token []byte
	if r.Identity.Session != nil {
		token = bytes.TrimSpace(r.HTTP.Request.Header.Peek("X-Amz-Security-Token"))
	}
	secret, err := r.service.config.Secret(r.Identity.AccessKey, token, r.now())
	if err != nil {
		return nil, err
	}
	if r.admin || r.Identity.Root {
		return r.service.ofAdministrators.derive(r.ctx, secret, salt, a)
	}
	return r.service.ofOthers.derive(r.ctx, secret, salt, a)
}

// read decodes the body. The error quotes none of it, because it may have a secret.
func (r *request) read(into any) error {
	if json.Unmarshal(r.Body, into) != nil {
		return ais.Errorf(ais.Invalid, "the request body is not the JSON document that this call takes")
	}
	return nil
}

// parameter returns a required parameter of the query.
func (r *request) parameter(name string) (string, error) {
	if len(r.Form[name]) != 1 || r.Form.Get(name) == "" {
		return "", ais.Errorf(ais.Invalid, "the parameter %s is required, once", name)
	}
	return r.Form.Get(name), nil
}

func (r *request) view() *control.View { return r.service.config.View() }
func (r *request) now() time.Time      { return httpserver.Began(r.HTTP) }

func administers(r *request) error {
	err := r.Caller.Admin()
	r.admin = err == nil
	return err
}

// managesKeys leaves it to package accounts which keys the caller may change.
func managesKeys(r *request) error {
	if administers(r) == nil {
		return nil
	}
	return r.Caller.AllowOwnKeys()
}

func viewsUsers(r *request) error   { return r.Caller.May(gate.ViewUsers) }
func viewsCluster(r *request) error { return r.Caller.May(gate.ViewCluster) }

// byOperation is for the calls whose permission depends on what they name.
func byOperation(*request) error { return nil }

// editTries bounds how often an edit is overtaken. Each time, another one has succeeded.
const editTries = 100

// edit repeats an attempt to read and replace a record, for as long as concurrent changes overtake it.
func (r *request) edit(attempt func(*control.View) error) (err error) {
	for range editTries {
		v := r.view()
		err = attempt(v)
		overtaken := ais.IsKind(err, ais.Precondition) || ais.IsKind(err, ais.Exists)
		if !overtaken || r.view().Index() == v.Index() {
			break
		}
	}
	return err
}
