package control

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
)

// The commands about the users of identity providers.
const (
	KindSignOnSwitch Kind = "signon.switch"
	KindSignOnDelete Kind = "signon.delete"
)

// signOnUsersMax is how many enabled users of one provider are remembered; part of apply. The longest absent is dropped,
// and keeps its rights.
const signOnUsersMax = loginsMax

// SignOnUser is what the cluster remembers of a provider's user between sign-ins.
type SignOnUser struct {
	Key         string `json:"key"`  // Name, in lower case after the colon for LDAP
	Name        string `json:"name"` // PROVIDER:NAME, as the provider spells it
	DisplayName string `json:"display_name,omitempty"`
	Claims      Claims `json:"claims,omitempty"`
	SeenUnix    int64  `json:"seen,omitempty"` // milliseconds; the last sign-in that was written
	Disabled    bool   `json:"disabled,omitempty"`
}

// generation counts the earlier holders of the name of a provider, or of one of its users. The count is part of
// canonical ids, so a later holder owns nothing of an earlier one.
type generation struct {
	Name   string `json:"name"` // of a provider, or a SignOnUser.Key
	Count  int    `json:"count,omitempty"`
	Source string `json:"source,omitempty"` // the Provider.Source of a provider while it is removed
}

// SignOnSwitch disables or enables a provider's user. Another site may send it before the provider is defined here.
type SignOnSwitch struct {
	Name     string `json:"name"`
	Disabled bool   `json:"disabled,omitempty"`
}

// SignOnDelete removes a provider's user with its logins. Whoever signs in under the name later is a new user.
type SignOnDelete struct {
	Name string `json:"name"`
}

// Kind implements Command.
func (SignOnSwitch) Kind() Kind { return KindSignOnSwitch }

// Kind implements Command.
func (SignOnDelete) Kind() Kind { return KindSignOnDelete }

// SignOnUsers returns the remembered users of all providers, by key.
func SignOnUsers(v *View) []*SignOnUser { return v.signOns }

// FindSignOnUser finds a remembered user by a name of the form PROVIDER:NAME.
func FindSignOnUser(v *View, name string) (*SignOnUser, bool) {
	return find(v.signOns, foldName(v, name), signOnKey)
}

// ProviderOf finds the provider of a name or canonical id.
func ProviderOf(v *View, user string) (*Provider, bool) {
	prefix, own, _ := strings.Cut(user, ":")
	if own == "" {
		return nil, false
	}
	name, _, _ := strings.Cut(prefix, "~")
	return find(v.providers, name, providerName)
}

// ExternalUser returns a record for a name of the form PROVIDER:NAME, or for its current canonical id, whether or not
// that user has ever signed in. It has no groups or policies. Names that people type go to FindUser or FindGrantee.
func ExternalUser(v *View, name string) (*User, bool) {
	p, ok := ProviderOf(v, name)
	if !ok {
		return nil, false
	}
	_, own, _ := strings.Cut(name, ":")
	u := &User{Name: access.ExternalName(p.Name, own), DisplayName: own, QuotaBytes: p.QuotaBytes, QuotaObjects: p.QuotaObjects}
	u.ID = u.Name
	providers := generationOf(v, p.Name).Count
	users := generationOf(v, foldName(v, u.Name)).Count
	if providers+users > 0 {
		u.ID = fmt.Sprintf("%s~%d.%d:%s", p.Name, providers, users, own)
	}
	if name != u.Name && name != u.ID {
		return nil, false
	}
	if s, ok := FindSignOnUser(v, u.Name); ok {
		u.DisplayName = cmp.Or(s.DisplayName, own)
		u.Disabled = s.Disabled
	}
	return u, true
}

// foldName returns one spelling for all that mean the same user.
func foldName(v *View, name string) string {
	p, ok := ProviderOf(v, name)
	if !ok || p.Kind != ProviderLDAP {
		return name
	}
	prefix, own, _ := strings.Cut(name, ":")
	return access.ExternalName(prefix, strings.ToLower(own))
}

func signOnKey(s *SignOnUser) string      { return s.Key }
func generationName(g *generation) string { return g.Name }

func generationOf(v *View, name string) generation {
	if g, ok := find(v.generations, name, generationName); ok {
		return *g
	}
	return generation{Name: name}
}

// changeSignOnUser changes the record of a user, which it creates if necessary.
func changeSignOnUser(next *View, name string, change func(*SignOnUser)) {
	if next.level < levelUserLifecycle {
		return
	}
	s := SignOnUser{Key: foldName(next, name), Name: name}
	if old, ok := FindSignOnUser(next, name); ok {
		s = *old
	}
	change(&s)
	next.signOns = placed(next.signOns, &s, signOnKey)
}

func rememberSignIn(next *View, l *Login, nowUnix int64) {
	changeSignOnUser(next, l.User(), func(s *SignOnUser) {
		s.Name = l.User()
		s.DisplayName = l.DisplayName
		s.Claims = l.Claims
		s.SeenUnix = nowUnix
	})
	prefix := access.ExternalName(l.Provider, "")
	enabled := without(next.signOns, func(s *SignOnUser) bool { return s.Disabled || !strings.HasPrefix(s.Key, prefix) })
	if len(enabled) > signOnUsersMax {
		oldest := slices.MinFunc(enabled, func(a, b *SignOnUser) int { return cmp.Compare(a.SeenUnix, b.SeenUnix) })
		next.signOns = without(next.signOns, func(s *SignOnUser) bool { return s == oldest })
	}
}

// retireProvider notes whose names a removed provider had. Its disabled users stay so, in case it returns.
func retireProvider(next *View, p *Provider) {
	if next.level < levelUserLifecycle {
		return
	}
	g := generationOf(next, p.Name)
	g.Source = p.Source()
	next.generations = placed(next.generations, &g, generationName)
	prefix := access.ExternalName(p.Name, "")
	next.signOns = without(next.signOns, func(s *SignOnUser) bool { return !s.Disabled && strings.HasPrefix(s.Key, prefix) })
}

// succeedProvider gives the users of a new provider new canonical ids, if a removed one had its name and other people.
func succeedProvider(next *View, p *Provider) {
	g := generationOf(next, p.Name)
	if g.Source == "" {
		return
	}
	if g.Source != p.Source() {
		g.Count++
	}
	g.Source = ""
	next.generations = placed(next.generations, &g, generationName)
}

func checkSignOnName(name string) error {
	provider, own, _ := strings.Cut(name, ":")
	if CheckRemoteName(provider) != nil || own == "" || len(own) > userTextMax {
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "user %.300q: want PROVIDER:NAME", name)
	}
	return nil
}

func (c SignOnSwitch) check() error { return checkSignOnName(c.Name) }

func (c SignOnSwitch) apply(next *View, _ ais.ControlIndex) (Result, error) {
	changeSignOnUser(next, c.Name, func(s *SignOnUser) { s.Disabled = c.Disabled })
	next.signOns = without(next.signOns, func(s *SignOnUser) bool { return !s.Disabled && len(s.Claims) == 0 })
	return Result{}, nil
}

func (c SignOnDelete) check() error { return checkSignOnName(c.Name) }

func (c SignOnDelete) apply(next *View, _ ais.ControlIndex) (Result, error) {
	key := foldName(next, c.Name)
	g := generationOf(next, key)
	g.Count++
	next.generations = placed(next.generations, &g, generationName)
	next.signOns = without(next.signOns, func(s *SignOnUser) bool { return s.Key == key })
	next.logins = without(next.logins, func(l *Login) bool { return foldName(next, l.User()) == key })
	return Result{}, nil
}

func (s *snapshot) signOnUsers(v *View) error {
	v.signOns = s.SignOns
	v.generations = s.Generations
	if !ordered(v.signOns, signOnKey) || !ordered(v.generations, generationName) {
		return s.corrupt("holds a user of an identity provider twice or out of order")
	}
	return nil
}
