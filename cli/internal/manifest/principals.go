package manifest

import (
	"context"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/access"
	"github.com/ais/ais/policy"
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

// bareName returns the name in the ARN of a user, and any other principal as it is.
func bareName(principal string) string {
	principal = strings.TrimPrefix(principal, "arn:aws:iam::"+access.Account+":user/")
	return strings.TrimPrefix(principal, "arn:aws:iam:::user/")
}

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
	for _, field := range []string{"acl", "bucket_policy"} {
		if want.values[field] == nil || show(want.values[field]) == show(have.values[field]) {
			continue
		}
		for _, principal := range nameSet(principalsIn(want, field)) {
			skippedKey := p.skipped[p.listed(sectionKeys, principal)]
			switch {
			case access.Known(p.finalRoster(ctx), principal):
				p.signOnName(ctx, field, bareName(principal))
			case skippedKey || slices.Contains(optional, principal):
				p.note("bucket %s: %s: %q does not exist here, so what names it applies to nobody", want.name, field, principal)
				want.values[field] = withoutPrincipal(want.values[field], principal, false)
			default:
				p.refuse(field, "%s: %q is no user, group or access key: correct it, or list it under %s", field, principal, optionalPrincipals)
			}
		}
	}
}

// signOnName asks the cluster how it spells a provider's user, and refuses a display name. Other names pass unchanged.
func (p *planner) signOnName(ctx context.Context, field, name string) string {
	provider, _, external := strings.Cut(name, ":")
	if !external || !p.caller.seesUsers() || p.held(ctx, sectionIdentity, provider) == nil {
		return name
	}
	u, err := p.client.User(ctx, name)
	switch {
	case ais.IsKind(err, ais.NotFound):
		p.note("%s: %s: %s has never signed in; check the name", title(p.kind, p.want.name), field, name)
	case ais.IsKind(err, ais.Invalid):
		p.refuse(field, "%s: %v", field, err)
	case err != nil:
		p.readErr = err
	case !strings.EqualFold(u.Name, name):
		p.refuse(field, "%s: %q is a display name: write %s", field, name, u.Name)
	default:
		return u.Name
	}
	return name
}

// withoutPrincipal edits an ACL or a part of a policy. inside says that the part lies below Principal or NotPrincipal.
func withoutPrincipal(value any, principal string, inside bool) any {
	switch v := value.(type) {
	case []grant:
		v = slices.DeleteFunc(v, func(g grant) bool { return g.ID == principal })
		if len(v) == 0 {
			return nil
		}
		return v
	case map[string]any:
		for key, member := range v {
			v[key] = withoutPrincipal(member, principal, inside || key == "Principal" || key == "NotPrincipal")
		}
	case []any:
		for i, item := range v {
			v[i] = withoutPrincipal(item, principal, inside)
		}
	case string:
		if inside && v == principal {
			return absentPrefix + bareName(principal)
		}
	}
	return value
}
