package users

import (
	"sync"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
)

// signedIn resolves the users of providers in one state, each when it is first used. It is apart from the roster, so
// that a sign-in does not make a node unseal all access keys again.
type signedIn struct {
	view  *control.View
	users sync.Map // *access.User by the key of a login, or by the name of a remembered user

	mu       sync.Mutex // guards resolver
	resolver *control.Resolver
}

func (d *Directory) signedIn() *signedIn {
	v := d.state.View()
	s := d.logins.Load()
	if s == nil || s.view.GrantIndex() != v.GrantIndex() || s.view.Level() != v.Level() {
		s = &signedIn{view: v, resolver: control.NewResolver(v)}
		d.logins.Store(s)
	}
	return s
}

// Login implements auth.Logins. The user has what the provider's rules give its claims now.
func (d *Directory) Login(key string) (*access.User, bool) {
	s := d.signedIn()
	if u, ok := s.users.Load(key); ok {
		return u.(*access.User), true
	}
	l, ok := control.FindLogin(s.view, key)
	if !ok {
		return nil, false
	}
	record, ok := control.UserWithClaims(s.view, l.User(), l.Claims)
	if !ok || record.Disabled || len(record.Groups)+len(record.Policies) == 0 {
		return nil, false
	}
	u := s.resolve(record, l.Claims)
	u.DisplayName = l.DisplayName
	u.AccessKeys = []string{key}
	s.users.Store(key, u)
	return u, true
}

// withLogin completes the user of an access key that belongs to a login. The roster knows only the key.
func (d *Directory) withLogin(login string, ofKey *access.User) (*access.User, bool) {
	shared, ok := d.Login(login)
	if !ok {
		return nil, false
	}
	u := *shared
	u.AccessKeys = ofKey.AccessKeys
	u.KeyLimits = ofKey.KeyLimits
	u.KeyFingerprints = ofKey.KeyFingerprints
	u.Limit = ofKey.Limit
	return &u, true
}

// external finds a provider's user by name or canonical id, with the policies of its latest claims. Any name counts,
// because objects keep their owners after the cluster has forgotten them.
func (d *Directory) external(name string) (*access.User, bool) {
	s := d.signedIn()
	record, ok := control.ExternalUser(s.view, name)
	if !ok {
		return nil, false
	}
	known, ok := control.FindSignOnUser(s.view, record.Name)
	if !ok {
		return s.resolve(record, nil), true
	}
	if u, ok := s.users.Load(known.Name); ok {
		return u.(*access.User), true
	}
	record, _ = control.UserWithClaims(s.view, known.Name, known.Claims) // of the same provider
	u := s.resolve(record, known.Claims)
	s.users.Store(known.Name, u)
	return u, true
}

func (s *signedIn) resolve(record *control.User, claims control.Claims) *access.User {
	u := attach(s.view, record, parsePolicy)
	p, _ := control.ProviderOf(s.view, record.Name) // the record is made from it
	u.IgnoresCase = p.Kind == control.ProviderLDAP
	u.Tags = map[string][]string{}
	for variable, claim := range p.Variables {
		u.Tags[variable] = claims[claim]
	}
	return u
}

// Grantable implements access.Grantees.
func (d *Directory) Grantable(name string) bool {
	if _, ok := d.roster().byName[name]; ok {
		return true
	}
	s := d.signedIn()
	s.mu.Lock()
	defer s.mu.Unlock()
	_, _, err := s.resolver.Grantee(name)
	return err == nil
}
