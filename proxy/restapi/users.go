package restapi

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

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
)

// Secrets seals the secrets of access keys for the control state.
type Secrets interface {
	SealSecret(ctx context.Context, accessKey, secret string) ([]byte, error)
}

// userInPath returns the name that a route has.
func userInPath(r *http.Request) string {
	name := chi.URLParam(r, "user")
	if r.URL.RawPath != "" { // only then has the router matched the escaped path
		name, _ = url.PathUnescape(name) // the path has been parsed
	}
	return name
}

// findUser resolves a name. With literal, that of a provider's user always means itself.
func findUser(v *control.View, name string, literal bool) (*control.User, error) {
	found, err := control.FindUser(v, name)
	if u, ok := control.ExternalUser(v, name); ok && literal && (err != nil || found.Name != u.Name) {
		return u, nil
	}
	return found, err
}

// listUsers adds the users of providers only on request, because released programs export and prune what it lists.
func (h *Handler) listUsers(w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "all")
	if err != nil {
		return err
	}
	all, err := readBool(query, "all")
	if err != nil {
		return err
	}
	v, out := h.config.State.View(), api.UserList{Users: []api.User{}}
	users := v.Users()
	if _, ok := v.User(access.RootName); !ok {
		users = append([]*control.User{control.RootUser(v)}, users...)
	}
	if all {
		users = slices.Concat(users, control.NewResolver(v).ExternalUsers())
	}
	if err := allowListing(h, r, "iam:ListUsers", "user", users, func(u *control.User) string { return u.Name }); err != nil {
		return err
	}
	shown := newUserView(v, askedOf(r).at)
	for _, u := range users {
		out.Users = append(out.Users, shown.summary(u))
	}
	return answer(w, http.StatusOK, out)
}

func (h *Handler) getUser(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	u, err := control.FindUser(h.config.State.View(), userInPath(r))
	if unseen, ok := control.ExternalUser(h.config.State.View(), userInPath(r)); ok && err != nil {
		warn(w, err.Error()) // released programs read a user's quota before its first sign-in
		u = unseen
	} else if err != nil {
		return err
	}
	if err := h.allowUserDetails(r, u); err != nil {
		return err
	}
	out := newUserView(h.config.State.View(), askedOf(r).at).details(u)
	w.Header().Set("ETag", out.ETag)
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
		if v.NamedPolicy(name) == "" {
			return ais.NounErrorf(ais.Invalid, ais.NounUser, "policy %q does not exist", name)
		}
	}
	return nil
}

func (h *Handler) createUser(w http.ResponseWriter, r *http.Request) error {
	var in api.UserCreate
	if err := readInto(r, &in); err != nil {
		return err
	}
	u, err := h.newUser(r, in)
	if err != nil {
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
	made := newUserView(h.config.State.View(), askedOf(r).at).summary(&u)
	return answer(w, http.StatusCreated, api.UserCreated{User: made, AccessKey: key.sealed.AccessKey, SecretKey: key.secret})
}

// newUser returns the record of a user that the caller may create.
func (h *Handler) newUser(r *http.Request, in api.UserCreate) (control.User, error) {
	u := control.User{Name: in.Name, ID: in.ID, DisplayName: in.DisplayName, Email: in.Email, Groups: in.Groups, Disabled: in.Disabled,
		Policies: []string{access.OwnBuckets}, CreatedUnix: askedOf(r).at.UnixMilli(), QuotaBytes: in.QuotaBytes, QuotaObjects: in.QuotaObjects}
	if in.Name == access.RootName {
		return u, ais.NounErrorf(ais.Exists, ais.NounUser, "user %q exists", in.Name)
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
			return u, ais.Errorf(ais.Internal, "generate a canonical id: %w", err)
		}
		u.ID = hex.EncodeToString(id[:])
	}
	if u.ID == control.RootUser(h.config.State.View()).ID {
		return u, ais.NounErrorf(ais.Exists, ais.NounUser, "this is the canonical id of root")
	}
	if err := h.checkNames(u.Groups, u.Policies); err != nil {
		return u, err
	}
	return u, allowNames(askedOf(r).caller, h.config.Users, u.Name, u.ID, u.Email)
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
	if err := control.CheckNewKey(key.AccessKey, key.Secret); err != nil {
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
	var in api.UserChange
	if err := readInto(r, &in); err != nil {
		return err
	}
	if reflect.ValueOf(in).IsZero() && r.Header.Get("If-Match") == "" {
		return h.getUser(w, r)
	}
	if err := h.checkInlineChange(w, in.Inline); err != nil {
		return err
	}
	var name string
	err := h.edit(r, func(v *control.View) (control.Command, error) {
		old, err := findUser(v, userInPath(r), in.Force)
		if err != nil {
			return nil, err
		}
		name = old.Name
		if err := checkUnchanged(w, r, userValidator(old), "user", name); err != nil {
			return nil, err
		}
		return h.userCommand(r, *old, in)
	})
	if err != nil {
		return err
	}
	return h.answerChangedUser(w, r, name)
}

// answerChangedUser leaves out the details, which take a pass over all bucket policies.
func (h *Handler) answerChangedUser(w http.ResponseWriter, r *http.Request, name string) error {
	view := h.config.State.View()
	u, err := findUser(view, name, true)
	if err != nil {
		return err
	}
	out := newUserView(view, askedOf(r).at).summary(u)
	out.Usage = h.userUsage(r.Context(), u)
	return answer(w, http.StatusOK, out)
}

// userCommand returns the command for a change.
func (h *Handler) userCommand(r *http.Request, u control.User, in api.UserChange) (control.Command, error) {
	if access.IsExternal(u.Name) {
		if in.Disabled == nil || !reflect.DeepEqual(in, api.UserChange{Disabled: in.Disabled, Force: in.Force}) {
			return nil, ais.NounErrorf(ais.Invalid, ais.NounUser, "user %q can only be disabled or enabled: the rest comes from its identity provider", u.Name)
		}
		return control.SignOnSwitch{Name: u.Name, Disabled: *in.Disabled}, nil
	}
	if err := applyUserChange(&in, &u); err != nil {
		return nil, err
	}
	if err := h.checkNames(u.Groups, u.Policies); err != nil {
		return nil, err
	}
	return control.UserPut{User: u}, allowNames(askedOf(r).caller, h.config.Users, u.Name, u.Email)
}

func (h *Handler) checkInlineChange(w http.ResponseWriter, change map[string]json.RawMessage) error {
	for name, document := range change {
		if string(document) == "null" {
			continue
		}
		if err := h.checkDocument(w, document); err != nil {
			return ais.NounErrorf(ais.Invalid, ais.NounPolicy, "policy %q: %w", name, err)
		}
	}
	return nil
}

func applyUserChange(c *api.UserChange, u *control.User) error {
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
	if c.Disabled != nil {
		u.Disabled = *c.Disabled
	}
	u.Inline = changedInline(u.Inline, c.Inline)
	return nil
}

func changedInline(old map[string]string, change map[string]json.RawMessage) map[string]string {
	documents := map[string]string{}
	maps.Copy(documents, old)
	for name, document := range change {
		if string(document) == "null" {
			delete(documents, name)
		} else {
			documents[name] = string(document)
		}
	}
	return documents
}

func (h *Handler) deleteUser(w http.ResponseWriter, r *http.Request) error {
	return h.dropCurrent(w, r, func(v *control.View) (control.Command, error) {
		u, err := control.FindUser(v, userInPath(r))
		if err != nil {
			return nil, err
		}
		if err := checkUnchanged(w, r, userValidator(u), "user", u.Name); err != nil {
			return nil, err
		}
		if access.IsExternal(u.Name) {
			warn(w, "whoever the provider still accepts can sign in again, as a new user: to keep somebody out, use 'ais user disable'")
			return control.SignOnDelete{Name: u.Name}, nil
		}
		return control.UserDelete{Name: u.Name, Removal: removalOf(r, v, u.Revision)}, allowNames(askedOf(r).caller, h.config.Users, u.Name)
	})
}

// drop answers a request that removes something by one command.
func (h *Handler) drop(w http.ResponseWriter, r *http.Request, c control.Command) error {
	return h.dropCurrent(w, r, func(*control.View) (control.Command, error) { return c, nil })
}

// dropCurrent is drop for a command that depends on the state.
func (h *Handler) dropCurrent(w http.ResponseWriter, r *http.Request, build func(*control.View) (control.Command, error)) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	if err := h.edit(r, build); err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

func (h *Handler) listGroups(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	v, out := h.config.State.View(), api.GroupList{Groups: []api.Group{}}
	if err := allowListing(h, r, "iam:ListGroups", "group", v.Groups(), func(g *control.Group) string { return g.Name }); err != nil {
		return err
	}
	for _, g := range v.Groups() {
		out.Groups = append(out.Groups, showGroup(v, g))
	}
	return answer(w, http.StatusOK, out)
}

func showGroup(v *control.View, g *control.Group) api.Group {
	out := api.Group{Name: g.Name, Policies: append([]string{}, g.Policies...), Members: []string{}, Inline: showInline(g.Inline), Disabled: g.Disabled,
		ETag: groupValidator(g)}
	for _, u := range v.Users() {
		if slices.Contains(u.Groups, g.Name) {
			out.Members = append(out.Members, u.Name)
		}
	}
	return out
}

func (h *Handler) putGroup(w http.ResponseWriter, r *http.Request) error {
	var in api.GroupChange
	if err := readInto(r, &in); err != nil {
		return err
	}
	if err := h.checkNames(nil, in.Policies); err != nil {
		return err
	}
	if err := h.checkInlineChange(w, in.Inline); err != nil {
		return err
	}
	name := chi.URLParam(r, "group")
	var g control.Group
	err := h.edit(r, func(v *control.View) (control.Command, error) {
		g = control.Group{Name: name, Policies: in.Policies}
		old, ok := v.Group(name)
		if ok {
			g.Revision, g.Inline = old.Revision, old.Inline
			g.Disabled = old.Disabled
		}
		if in.Disabled != nil {
			g.Disabled = *in.Disabled
		}
		g.Inline = changedInline(g.Inline, in.Inline)
		return control.GroupPut{Group: g}, checkUnchanged(w, r, groupValidator(old), "group", name)
	})
	if err != nil {
		return err
	}
	return answer(w, http.StatusOK, showGroup(h.config.State.View(), &g))
}

func (h *Handler) deleteGroup(w http.ResponseWriter, r *http.Request) error {
	return h.dropCurrent(w, r, func(v *control.View) (control.Command, error) {
		c := control.GroupDelete{Name: chi.URLParam(r, "group")}
		old, ok := v.Group(c.Name)
		if ok {
			c.Removal = removalOf(r, v, old.Revision)
		}
		return c, checkUnchanged(w, r, groupValidator(old), "group", c.Name)
	})
}
