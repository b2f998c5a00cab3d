package control

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
)

// namesakesShown is how many users an error about an ambiguous name lists.
const namesakesShown = 5

// RootUser returns the user that root keys belong to, as the state has it or would have it.
func RootUser(v *View) *User {
	if u, ok := v.User(access.RootName); ok {
		return u
	}
	return &User{Name: access.RootName, ID: access.RootID, DisplayName: access.RootName}
}

// FindUser resolves a name, a canonical id, an ARN, or PROVIDER:DISPLAY-NAME, in this order. The error is of kind
// NotFound, or Invalid for an ambiguous name. To give a right, use FindGrantee.
func FindUser(v *View, name string) (*User, error) {
	u, namesakes := NewResolver(v).resolve(name)
	switch {
	case u != nil && len(namesakes) > 0:
		return nil, ais.NounErrorf(ais.Invalid, ais.NounUser, "%.300q has never signed in, and is also the display name of %s", name, alternatives(namesakes))
	case u != nil:
		return u, nil
	case len(namesakes) == 1:
		return namesakes[0], nil
	case len(namesakes) > 1:
		return nil, ais.NounErrorf(ais.Invalid, ais.NounUser, "%.300q is the display name of several users: write %s", name, alternatives(namesakes))
	}
	if _, ok := ProviderOf(v, name); ok {
		return nil, ais.NounErrorf(ais.NotFound, ais.NounUser, "user %.300q does not exist or has not signed in yet: see 'ais user ls'", name)
	}
	return nil, notThere("user", name)
}

// FindGrantee is Resolver.Grantee for a single name.
func FindGrantee(v *View, name string) (u *User, warning string, err error) {
	return NewResolver(v).Grantee(name)
}

// Resolver finds the users of one state by what people call them. It is not safe for concurrent use.
type Resolver struct {
	view    *View
	signOns map[string]*SignOnUser // by key; made when it is first needed
}

// NewResolver returns the resolver of a state.
func NewResolver(v *View) *Resolver { return &Resolver{view: v} }

// Grantee resolves the name of a user who is to get a right. It refuses display names, which people choose themselves.
// It accepts a provider's user who has not signed in yet, with a warning.
func (r *Resolver) Grantee(name string) (u *User, warning string, err error) {
	u, namesakes := r.resolve(name)
	if u != nil {
		return u, "", nil
	}
	if len(namesakes) > 0 {
		return nil, "", ais.NounErrorf(ais.Invalid, ais.NounUser, "%.300q is a display name, which its user can change: write %s", name, alternatives(namesakes))
	}
	u, ok := ExternalUser(r.view, access.NameOf(name))
	if !ok {
		return nil, "", notThere("user", name)
	}
	return u, fmt.Sprintf("nobody has signed in as %.300q yet: check that the provider spells the name exactly so", u.Name), nil
}

// ExternalUsers returns the known users of all providers by name, with what the rules give to their latest claims.
func (r *Resolver) ExternalUsers() (users []*User) {
	known := r.known()
	for _, key := range slices.Sorted(maps.Keys(known)) {
		if u, ok := UserWithClaims(r.view, known[key].Name, known[key].Claims); ok {
			users = append(users, u)
		}
	}
	return users
}

// resolve returns the user that has a name and, unless a provider has vouched for that one, those that have it as their display name.
func (r *Resolver) resolve(name string) (exact *User, namesakes []*User) {
	name = access.NameOf(name)
	if u, ok := r.view.User(name); ok {
		return u, nil
	}
	if root := RootUser(r.view); name == root.Name || name == root.ID {
		return root, nil
	}
	if i := slices.IndexFunc(r.view.users, func(u *User) bool { return u.ID == name }); i >= 0 {
		return r.view.users[i], nil
	}
	wanted, ok := ExternalUser(r.view, name)
	if !ok {
		return nil, nil
	}
	if s := r.known()[foldName(r.view, wanted.Name)]; s != nil {
		exact, _ = UserWithClaims(r.view, s.Name, s.Claims) // of the same provider
		if len(s.Claims) > 0 {
			return exact, nil
		}
	}
	provider, displayName, _ := strings.Cut(wanted.Name, ":")
	for _, s := range r.known() {
		if strings.EqualFold(s.DisplayName, displayName) && strings.HasPrefix(s.Name, provider+":") {
			u, _ := UserWithClaims(r.view, s.Name, s.Claims) // as above
			namesakes = append(namesakes, u)
		}
	}
	return exact, namesakes
}

// known adds to the remembered users those that own a bucket or have a login, which is all that earlier releases kept.
func (r *Resolver) known() map[string]*SignOnUser {
	if r.signOns != nil {
		return r.signOns
	}
	r.signOns = map[string]*SignOnUser{}
	for _, b := range r.view.byID {
		if u, ok := ExternalUser(r.view, b.Owner); ok && u.ID == b.Owner {
			r.signOns[foldName(r.view, u.Name)] = &SignOnUser{Name: u.Name}
		}
	}
	for _, l := range r.view.logins {
		r.signOns[foldName(r.view, l.User())] = &SignOnUser{Name: l.User(), DisplayName: l.DisplayName, Claims: l.Claims}
	}
	for _, s := range r.view.signOns {
		if s.SeenUnix != 0 || r.signOns[s.Key] == nil {
			r.signOns[s.Key] = s
		}
	}
	return r.signOns
}

func alternatives(users []*User) string {
	var names []string
	for _, u := range users {
		names = append(names, u.Name)
	}
	slices.Sort(names)
	return strings.Join(names[:min(len(names), namesakesShown)], " or ")
}

// UserWithClaims is ExternalUser with the groups and policies that the provider's rules give to some claims.
func UserWithClaims(v *View, name string, claims Claims) (*User, bool) {
	u, ok := ExternalUser(v, name)
	if !ok {
		return nil, false
	}
	p, _ := ProviderOf(v, name) // ExternalUser has found it
	groups, policies := p.Grants(claims)
	u.Groups = slices.Compact(slices.Sorted(slices.Values(groups)))
	u.Policies = slices.Compact(slices.Sorted(slices.Values(policies)))
	return u, true
}
