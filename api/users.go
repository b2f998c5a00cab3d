package api

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais"
	"github.com/ais/ais/access"
	"github.com/ais/ais/control"
)

// Secrets seals the secrets of access keys for the control state.
type Secrets interface {
	SealSecret(ctx context.Context, accessKey, secret string) ([]byte, error)
}

// showUser gives the wire form of a user.
func (h *Handler) showUser(u *control.User) User {
	out := User{Name: u.Name, ID: u.ID, DisplayName: u.DisplayName, Email: u.Email, ARN: (&access.User{Name: u.Name, Root: u.Name == access.RootName}).ARN(),
		Groups: append([]string{}, u.Groups...), Policies: append([]string{}, u.Policies...), Keys: []string{}, QuotaBytes: u.QuotaBytes, QuotaObjects: u.QuotaObjects}
	for name, document := range u.Inline {
		if out.Inline == nil {
			out.Inline = map[string]json.RawMessage{}
		}
		out.Inline[name] = json.RawMessage(document)
	}
	if u.CreatedUnix != 0 {
		created := time.UnixMilli(u.CreatedUnix).UTC()
		out.Created = &created
	}
	for _, k := range h.config.State.View().Keys() {
		if k.User == u.Name || k.Root && u.Name == access.RootName {
			out.Keys = append(out.Keys, k.AccessKey)
		}
	}
	return out
}

// rootRecord is the user that root keys belong to, as the state has it or would have it.
func rootRecord(v *control.View) *control.User {
	if u, ok := v.User(access.RootName); ok {
		return u
	}
	return &control.User{Name: access.RootName, ID: access.RootID, DisplayName: access.RootName}
}

func (h *Handler) userNamed(name string) (*control.User, error) {
	v := h.config.State.View()
	if name == access.RootName {
		return rootRecord(v), nil
	}
	u, ok := v.User(name)
	if !ok {
		return nil, ais.NounErrorf(ais.NotFound, ais.NounUser, "user %q does not exist", name)
	}
	return u, nil
}

func (h *Handler) listUsers(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	v, out := h.config.State.View(), UserList{Users: []User{}}
	users := v.Users()
	if _, ok := v.User(access.RootName); !ok {
		users = append([]*control.User{rootRecord(v)}, users...)
	}
	for _, u := range users {
		out.Users = append(out.Users, h.showUser(u))
	}
	return answer(w, http.StatusOK, out)
}

func (h *Handler) getUser(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	name, _ := url.PathUnescape(chi.URLParam(r, "user")) // the path has been parsed
	u, err := h.userNamed(chi.URLParam(r, "user"))
	if external, ok := control.ExternalUser(h.config.State.View(), name); ok {
		u = external
	} else if err != nil {
		return err
	}
	out := h.showUser(u)
	out.Usage = h.userUsage(r.Context(), u)
	return answer(w, http.StatusOK, out)
}

// checkNames holds groups and policies of a user to those that there are.
func (h *Handler) checkNames(groups, policies []string) error {
	v := h.config.State.View()
	for _, name := range groups {
		if _, ok := v.Group(name); !ok {
			return ais.NounErrorf(ais.Invalid, ais.NounUser, "group %q does not exist", name)
		}
	}
	for _, name := range policies {
		if v.IsRole(name) {
			if err := control.RequireRoles(v, "the policy "+name); err != nil {
				return err
			}
		}
		if v.NamedPolicy(name) == "" {
			return ais.NounErrorf(ais.Invalid, ais.NounUser, "policy %q does not exist", name)
		}
	}
	return nil
}

func (h *Handler) createUser(w http.ResponseWriter, r *http.Request) error {
	var in UserCreate
	if err := readInto(r, &in); err != nil {
		return err
	}
	u := control.User{Name: in.Name, ID: in.ID, DisplayName: in.DisplayName, Email: in.Email, Groups: in.Groups,
		Policies: []string{access.OwnBuckets}, CreatedUnix: askedOf(r).at.UnixMilli(), QuotaBytes: in.QuotaBytes, QuotaObjects: in.QuotaObjects}
	if in.Name == access.RootName {
		return ais.NounErrorf(ais.Exists, ais.NounUser, "user %q exists", in.Name)
	}
	if in.Policies != nil {
		u.Policies = *in.Policies
	}
	if u.DisplayName == "" {
		u.DisplayName = u.Name
	}
	if u.ID == "" {
		var id [32]byte
		if _, err := rand.Read(id[:]); err != nil {
			return ais.Errorf(ais.Internal, "generate a canonical id: %w", err)
		}
		u.ID = hex.EncodeToString(id[:])
	}
	if u.ID == rootRecord(h.config.State.View()).ID {
		return ais.NounErrorf(ais.Exists, ais.NounUser, "this is the canonical id of root")
	}
	if err := h.checkNames(u.Groups, u.Policies); err != nil {
		return err
	}
	if err := allowNames(askedOf(r).caller, h.config.Users, u.Name, u.ID, u.Email); err != nil {
		return err
	}
	key, err := h.newKey(r, u.Name, in.AccessKey, in.SecretKey)
	if err != nil {
		return err
	}
	if _, _, err := h.config.State.Propose(r.Context(), control.UserPut{User: u}); err != nil {
		return err
	}
	if _, _, err := h.config.State.Propose(r.Context(), control.KeyPut{Key: key.sealed}); err != nil {
		return err
	}
	w.Header().Set("Location", "/v1/users/"+u.Name)
	made, err := h.userNamed(u.Name)
	if err != nil {
		return err
	}
	return answer(w, http.StatusCreated, UserCreated{User: h.showUser(made), AccessKey: key.sealed.AccessKey, SecretKey: key.secret})
}

// madeKey is a new access key: as the state keeps it, and its secret.
type madeKey struct {
	sealed control.Key
	secret string
}

// newKey makes an access key of a user, drawn if none is given.
func (h *Handler) newKey(r *http.Request, user, accessKey, secret string) (madeKey, error) {
	if (accessKey == "") != (secret == "") {
		return madeKey{}, ais.NounErrorf(ais.Invalid, ais.NounKey, "give both access_key and secret_key, or neither")
	}
	key, err := control.NewKey(rand.Reader, askedOf(r).at.UnixMilli())
	if err != nil {
		return madeKey{}, err
	}
	if accessKey != "" {
		key.AccessKey, key.Secret = accessKey, secret
	}
	if err := control.Check(control.KeyPut{Key: *key}); err != nil {
		return madeKey{}, err
	}
	if err := control.CheckLevel(h.config.State.View(), control.KeyPut{Key: *key}); err != nil { // before its user is created
		return madeKey{}, err
	}
	if _, ok := h.config.State.View().Key(key.AccessKey); ok {
		return madeKey{}, ais.NounErrorf(ais.Exists, ais.NounKey, "access key %q exists", key.AccessKey)
	}
	if err := allowNames(askedOf(r).caller, h.config.Users, key.AccessKey); err != nil {
		return madeKey{}, err
	}
	made := madeKey{sealed: *key, secret: key.Secret}
	made.sealed.User, made.sealed.Secret = user, ""
	made.sealed.Sealed, err = h.config.Secrets.SealSecret(r.Context(), key.AccessKey, key.Secret)
	return made, err
}

func (h *Handler) changeUser(w http.ResponseWriter, r *http.Request) error {
	var in UserChange
	if err := readInto(r, &in); err != nil {
		return err
	}
	if reflect.ValueOf(in).IsZero() {
		return h.getUser(w, r)
	}
	for name, document := range in.Inline {
		if string(document) == "null" {
			continue
		}
		if err := h.checkDocument(w, document); err != nil {
			return ais.NounErrorf(ais.Invalid, ais.NounPolicy, "policy %q: %w", name, err)
		}
	}
	for try := 1; ; try++ {
		old, err := h.userNamed(chi.URLParam(r, "user"))
		if err != nil {
			return err
		}
		u := *old
		if err := in.apply(&u); err != nil {
			return err
		}
		if err := h.checkNames(u.Groups, u.Policies); err != nil {
			return err
		}
		if err := allowNames(askedOf(r).caller, h.config.Users, u.Name, u.Email); err != nil {
			return err
		}
		_, _, err = h.config.State.Propose(r.Context(), control.UserPut{User: u})
		if err == nil {
			break
		}
		if !ais.IsKind(err, ais.Precondition) || try == changeTries {
			return err
		}
	}
	return h.getUser(w, r)
}

func (c *UserChange) apply(u *control.User) error {
	root := u.Name == access.RootName
	if !root && c.ID != nil && *c.ID != u.ID {
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "user %q: the canonical ID cannot be changed, because it identifies the owner of buckets and objects", u.Name)
	}
	if root && (c.Groups != nil || c.Policies != nil || c.Inline != nil) {
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "root has full access and takes no policies or groups")
	}
	for _, f := range []struct {
		to   *string
		from *string
	}{{&u.ID, c.ID}, {&u.DisplayName, c.DisplayName}, {&u.Email, c.Email}} {
		if f.from != nil {
			*f.to = *f.from
		}
	}
	if c.QuotaBytes != nil {
		u.QuotaBytes = *c.QuotaBytes
	}
	if c.QuotaObjects != nil {
		u.QuotaObjects = *c.QuotaObjects
	}
	if c.Groups != nil {
		u.Groups = *c.Groups
	}
	if c.Policies != nil {
		u.Policies = *c.Policies
	}
	if c.Inline != nil {
		u.Inline = maps.Clone(u.Inline)
		if u.Inline == nil {
			u.Inline = map[string]string{}
		}
		for name, document := range c.Inline {
			if string(document) == "null" {
				delete(u.Inline, name)
			} else {
				u.Inline[name] = string(document)
			}
		}
	}
	return nil
}

func (h *Handler) deleteUser(w http.ResponseWriter, r *http.Request) error {
	if err := allowNames(askedOf(r).caller, h.config.Users, chi.URLParam(r, "user")); err != nil {
		return err
	}
	return h.drop(w, r, control.UserDelete{Name: chi.URLParam(r, "user")})
}

// drop answers a request that removes something by one command.
func (h *Handler) drop(w http.ResponseWriter, r *http.Request, c control.Command) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	if _, _, err := h.config.State.Propose(r.Context(), c); err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

func (h *Handler) listGroups(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	v, out := h.config.State.View(), GroupList{Groups: []Group{}}
	for _, g := range v.Groups() {
		out.Groups = append(out.Groups, showGroup(v, g))
	}
	return answer(w, http.StatusOK, out)
}

func showGroup(v *control.View, g *control.Group) Group {
	out := Group{Name: g.Name, Policies: append([]string{}, g.Policies...), Members: []string{}}
	for _, u := range v.Users() {
		if slices.Contains(u.Groups, g.Name) {
			out.Members = append(out.Members, u.Name)
		}
	}
	return out
}

func (h *Handler) putGroup(w http.ResponseWriter, r *http.Request) error {
	var in GroupChange
	if err := readInto(r, &in); err != nil {
		return err
	}
	if err := h.checkNames(nil, in.Policies); err != nil {
		return err
	}
	name := chi.URLParam(r, "group")
	g := control.Group{Name: name, Policies: in.Policies}
	if old, ok := h.config.State.View().Group(name); ok {
		g.Revision, g.Inline = old.Revision, old.Inline
	}
	if _, _, err := h.config.State.Propose(r.Context(), control.GroupPut{Group: g}); err != nil {
		return err
	}
	return answer(w, http.StatusOK, showGroup(h.config.State.View(), &g))
}

func (h *Handler) deleteGroup(w http.ResponseWriter, r *http.Request) error {
	return h.drop(w, r, control.GroupDelete{Name: chi.URLParam(r, "group")})
}
