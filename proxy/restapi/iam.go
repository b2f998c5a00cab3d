package restapi

import (
	"context"
	"net/http"

	"github.com/valyala/fasthttp"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/iam"
)

// IAM returns a service that makes the changes of AWS's IAM API by this handler's rules.
func (h *Handler) IAM() *iam.Service {
	return iam.New(h.config.State.View, func(c iam.Call) iam.Backend { return newIAMBackend(h, c) }, h.config.Log)
}

// iamBackend implements iam.Backend. Where a route does just what IAM asks for, it calls that route. Otherwise it calls
// the functions by which the routes check such a record.
type iamBackend struct {
	h     *Handler
	r     *http.Request // has only its context
	reply *fasthttp.RequestCtx
}

func newIAMBackend(h *Handler, c iam.Call) *iamBackend {
	who := controlAsked{identity: c.Identity, requestID: string(httpserver.RequestID(c.HTTP)), at: httpserver.Began(c.HTTP), caller: c.Caller,
		facts: &asked{identity: c.Identity, ctx: c.HTTP, caller: c.Caller}}
	ctx := context.WithValue(httpserver.Context(c.HTTP), askedKey{}, who)
	return &iamBackend{h: h, r: new(http.Request).WithContext(ctx), reply: c.HTTP}
}

func (b *iamBackend) CreateUser(name string, labels *control.Labels) error {
	u, err := b.h.newUser(b.r, api.UserCreate{Name: name, Policies: new([]string)})
	if err != nil {
		return err
	}
	u.Labels = labels
	return b.h.propose(b.r, control.UserPut{User: u})
}

func (b *iamBackend) PutUser(u control.User) error {
	c, err := b.h.userCommand(b.r, u, api.UserChange{})
	if err != nil {
		return err
	}
	return b.h.propose(b.r, c)
}

func (b *iamBackend) PutGroup(g control.Group) error {
	if err := b.h.checkNames(nil, g.Policies); err != nil {
		return err
	}
	return b.h.propose(b.r, control.GroupPut{Group: g})
}

func (b *iamBackend) PutPolicy(p control.PolicyDocument) error {
	return b.h.propose(b.r, control.PolicyPut{Policy: p})
}

func (b *iamBackend) CheckDocument(document string) error {
	w := &buffered{header: http.Header{}}
	err := b.h.checkDocument(w, []byte(document))
	b.warn(w.header.Values(api.HeaderWarning))
	return err
}

func (b *iamBackend) DeleteUser(name string) error {
	return b.serve(routeCall{route: route{http.MethodDelete, "/v1/users/{user}", (*Handler).deleteUser}, variable: name}, nil)
}

func (b *iamBackend) DeleteGroup(name string) error {
	return b.serve(routeCall{route: route{http.MethodDelete, "/v1/groups/{group}", (*Handler).deleteGroup}, variable: name}, nil)
}

func (b *iamBackend) DeletePolicy(name string) error {
	return b.serve(routeCall{route: route{http.MethodDelete, "/v1/policies/{policy}", (*Handler).deletePolicy}, variable: name}, nil)
}

// ListKeys also serves the actions that change a key, so it is not subject to a Deny of iam:ListAccessKeys.
func (b *iamBackend) ListKeys(user string) (keys []iam.Key, err error) {
	all, err := b.h.visibleKeys(&buffered{header: http.Header{}}, b.r, user, false)
	for _, k := range all {
		keys = append(keys, iamKey(k))
	}
	return keys, err
}

func (b *iamBackend) CreateKey(user string) (iam.Key, error) {
	var k api.AccessKey
	err := b.serve(routeCall{route: route{http.MethodPost, "/v1/keys", (*Handler).createKey}, body: api.AccessKeyCreate{User: user}}, &k)
	return iamKey(k), err
}

func (b *iamBackend) DisableKey(id string, disabled bool) error {
	return b.serve(routeCall{route: route{http.MethodPatch, "/v1/keys/{key}", (*Handler).changeKey}, variable: id, body: api.AccessKeyChange{Disabled: disabled}}, nil)
}

func (b *iamBackend) DeleteKey(id string) error {
	return b.serve(routeCall{route: route{http.MethodDelete, "/v1/keys/{key}", (*Handler).deleteKey}, variable: id}, nil)
}

func iamKey(k api.AccessKey) iam.Key {
	return iam.Key{ID: k.AccessKey, Secret: k.SecretKey, User: k.User, Inactive: k.Disabled || k.Suspended || k.Expired, Created: k.Created}
}

func (b *iamBackend) serve(call routeCall, out any) error {
	call.warn = b.warn
	return call.serve(b.r.Context(), b.h, out)
}

func (b *iamBackend) warn(warnings []string) { gate.Warn(b.reply, warnings) }
