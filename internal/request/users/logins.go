package users

import (
	"sync"

	"github.com/ais/ais/access"
	"github.com/ais/ais/control"
)

// signedIn resolves the logins of one state, each when it is first used. It is apart from the roster, so that a sign-in
// does not make a node unseal all access keys again.
type signedIn struct {
	view  *control.View
	users sync.Map // *access.User by the key of a login
}

// Login implements auth.Logins. The user has what the provider's rules give its claims now.
func (d *Directory) Login(key string) (*access.User, bool) {
	v, s := d.state.View(), d.logins.Load()
	if s == nil || !same(s.view.Logins(), v.Logins()) || !same(s.view.Providers(), v.Providers()) ||
		!same(s.view.Groups(), v.Groups()) || !same(s.view.PolicyDocuments(), v.PolicyDocuments()) {
		s = &signedIn{view: v}
		d.logins.Store(s)
	}
	if u, ok := s.users.Load(key); ok {
		return u.(*access.User), true
	}
	u := resolveLogin(s.view, key)
	if u != nil {
		s.users.Store(key, u)
	}
	return u, u != nil
}

// resolveLogin returns nil for a login that has ended, or that no rule matches any more.
func resolveLogin(v *control.View, key string) *access.User {
	l, ok := control.FindLogin(v, key)
	if !ok {
		return nil
	}
	p, err := v.Provider(l.Provider)
	if err != nil {
		return nil
	}
	groups, names := p.Grants(l.Claims)
	if len(groups)+len(names) == 0 {
		return nil
	}
	name := access.ExternalName(p.Name, l.Name)
	u := &access.User{ID: name, Name: name, DisplayName: l.DisplayName, AccessKeys: []string{key}, Tags: map[string][]string{}}
	u.Groups = groups
	u.Policies = policiesOf(v, &control.User{Groups: groups, Policies: names}, parsePolicy)
	for variable, claim := range p.Variables {
		u.Tags[variable] = l.Claims[claim]
	}
	return u
}

// external finds a provider's user by the key of a login, or by name. Any name counts as a user, without policies, so
// that people own buckets and can be named in bucket policies while they are signed out.
func (d *Directory) external(name string) (*access.User, bool) {
	if access.IsLogin(name) {
		return d.Login(name)
	}
	u, ok := control.ExternalUser(d.state.View(), name)
	if !ok {
		return nil, false
	}
	return &access.User{ID: u.ID, Name: u.Name, DisplayName: u.DisplayName}, true
}
