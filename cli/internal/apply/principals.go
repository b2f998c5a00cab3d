package apply

import (
	"context"
	"slices"
	"strings"

	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

const (
	// optionalPrincipals is the key of a bucket for the principals that need not exist. The cluster does not store it.
	optionalPrincipals = "optional_principals"
	// absentPrefix makes a principal that every cluster accepts, and that matches nobody.
	absentPrefix = "arn:aws:iam::" + access.Account + ":absent/"
)

// roster holds whom a bucket policy may name, so that access.Known judges a principal as it does in the cluster.
type roster struct {
	users     map[string]string // names, by name, id, email and access key
	groups    map[string]bool
	providers map[string]bool
}

func newRoster(of func(section string) []*resource) *roster {
	r := &roster{users: map[string]string{rootName: rootName}, groups: map[string]bool{}, providers: map[string]bool{}}
	for _, key := range of(sectionKeys) {
		r.users[key.name] = key.text(keyUser)
	}
	users := of(sectionUsers)
	for _, u := range users {
		r.users[u.text("email")] = u.name
	}
	for _, u := range users { // these count before an address
		r.users[u.name] = u.name
		r.users[u.text("id")] = u.name
	}
	delete(r.users, "")
	for _, g := range of(sectionGroups) {
		r.groups[g.name] = true
	}
	for _, provider := range of(sectionIdentity) {
		r.providers[provider.name] = true
	}
	return r
}

// User implements access.Users.
func (r *roster) User(name string) (*access.User, bool) {
	if provider, own, _ := strings.Cut(name, ":"); own != "" && r.providers[provider] {
		return &access.User{Name: name}, true
	}
	name, ok := r.users[name]
	return &access.User{Name: name}, ok
}

// HasGroup implements access.Groups.
func (r *roster) HasGroup(name string) bool { return r.groups[name] }

// principalsIn returns whom one field of a bucket names.
func principalsIn(b *resource, field string) (names []string) {
	switch value := b.values[field].(type) {
	case string:
		names = append(names, value)
	case []grant:
		for _, g := range value {
			if g.ID != "" {
				names = append(names, g.ID)
			}
		}
	case map[string]any:
		_, _ = policy.ParseBucket(toJSON(value), b.name, func(principal string) bool { // only the principals matter here
			names = append(names, principal)
			return true
		})
	}
	return names
}

// strangers returns the principals of a bucket that the roster lacks.
func (r *roster) strangers(b *resource) []string {
	named := slices.Concat(principalsIn(b, "acl"), principalsIn(b, "bucket_policy"))
	return nameSet(slices.DeleteFunc(named, func(principal string) bool { return access.Known(r, principal) }))
}

// finalRoster returns who will exist when the buckets are written. The sections before them must have been planned.
func (p *planner) finalRoster(ctx context.Context) *roster {
	if p.roster == nil {
		p.roster = newRoster(func(section string) []*resource {
			return slices.DeleteFunc(slices.Concat(p.live(ctx, section), p.sections[section]), func(r *resource) bool { return p.skipped[r] })
		})
	}
	return p.roster
}

// checkPrincipals refuses the names in a changed ACL or bucket policy that mean nobody, except the optional ones.
func checkPrincipals(ctx context.Context, p *planner, want, have *resource) {
	optional := nameList(want.values[optionalPrincipals])
	delete(want.values, optionalPrincipals)
	if !p.caller.seesUsers() { // the cluster decides
		return
	}
	nameSignOnUsers(want, func(id string) string {
		if u, _ := p.signOnUser(ctx, id); u != nil && u.ID == id {
			return u.Name
		}
		return ""
	})
	for _, field := range []string{"acl", "bucket_policy"} {
		if want.values[field] == nil || show(want.values[field]) == show(have.values[field]) {
			continue
		}
		for _, principal := range nameSet(principalsIn(want, field)) {
			skippedKey := p.skipped[p.listed(sectionKeys, principal)]
			switch {
			case access.Known(p.finalRoster(ctx), principal):
				p.signOnName(ctx, field, access.NameOf(principal))
			case skippedKey || slices.Contains(optional, principal):
				p.note("bucket %s: %s: %q does not exist here, so what names it applies to nobody", want.name, field, principal)
				want.values[field] = withoutPrincipal(want.values[field], principal)
			default:
				p.refuse(field, "%s: %q is no user, group or access key: correct it, or list it under %s", field, principal, optionalPrincipals)
			}
		}
	}
}

// withoutPrincipal returns an ACL or a policy in which a principal has no effect.
func withoutPrincipal(value any, principal string) any {
	grants, isACL := value.([]grant)
	if !isACL {
		return replacePrincipal(value, principal, absentPrefix+access.NameOf(principal), false)
	}
	grants = slices.DeleteFunc(grants, func(g grant) bool { return g.ID == principal })
	if len(grants) == 0 {
		return nil
	}
	return grants
}

// replacePrincipal edits an ACL or a part of a policy. inside says that the part lies below Principal or NotPrincipal.
func replacePrincipal(value any, principal, by string, inside bool) any {
	switch v := value.(type) {
	case []grant:
		for i := range v {
			if v[i].ID == principal {
				v[i].ID = by
			}
		}
	case map[string]any:
		for key, member := range v {
			v[key] = replacePrincipal(member, principal, by, inside || key == "Principal" || key == "NotPrincipal")
		}
	case []any:
		for i, item := range v {
			v[i] = replacePrincipal(item, principal, by, inside)
		}
	case string:
		if inside && v == principal {
			return by
		}
	}
	return value
}
