package apply

import (
	"context"
	"slices"
	"strings"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
)

const (
	disabledUsers = "disabled_users" // of a provider, by the names after the colon
	knownUsers    = "known users"    // holds a provider's *people; it is no field
)

// people is the users of one provider that the cluster knows.
type people struct {
	ignoresCase bool
	byName      map[string]*api.User // also by canonical id
	byDisplay   map[string]*api.User // by PROVIDER:DISPLAY-NAME, in lower case
	disabled    []string
}

func newPeople(provider *api.IdentityProvider, users []api.User) *people {
	all := &people{ignoresCase: provider.Kind == control.ProviderLDAP, byName: map[string]*api.User{}, byDisplay: map[string]*api.User{}}
	for _, u := range users {
		if u.Provider != provider.Name {
			continue
		}
		all.byName[all.fold(u.Name)] = &u
		all.byName[all.fold(u.ID)] = &u
		all.byDisplay[strings.ToLower(access.ExternalName(provider.Name, u.DisplayName))] = &u
		if u.Disabled {
			all.disabled = append(all.disabled, ownName(u.Name))
		}
	}
	return all
}

func (all *people) fold(name string) string {
	if all.ignoresCase {
		return strings.ToLower(name)
	}
	return name
}

func ownName(user string) string {
	_, own, _ := strings.Cut(user, ":")
	return own
}

// signOnUser returns the known user of a provider who has a name or id, and one who has it as a display name. Both may be nil.
func (p *planner) signOnUser(ctx context.Context, name string) (exact, namesake *api.User) {
	if !access.IsExternal(name) || !p.caller.seesUsers() {
		return nil, nil
	}
	provider := p.held(ctx, sectionIdentity, name[:strings.IndexAny(name, "~:")])
	if provider == nil {
		return nil, nil
	}
	all, _ := provider.values[knownUsers].(*people)
	return all.byName[all.fold(name)], all.byDisplay[strings.ToLower(name)]
}

// signOnName returns how the cluster spells a provider's user, and refuses a display name. Other names pass unchanged.
func (p *planner) signOnName(ctx context.Context, field, name string) string {
	switch exact, namesake := p.signOnUser(ctx, name); {
	case exact != nil:
		return exact.Name
	case namesake != nil:
		p.refuse(field, "%s: %q is a display name, which its user can change: write %s", field, name, namesake.Name)
	case access.IsExternal(name) && !strings.HasPrefix(name, "arn:"):
		p.note("%s: %s: no sign-in of %q is known: check that the provider spells the name so", title(p.kind, p.want.name), field, name)
	}
	return name
}

// nameSignOnUsers replaces the ids of providers' users in a bucket by their names, because such an id may be valid in one
// cluster only. nameOf returns "" for any other principal.
func nameSignOnUsers(b *resource, nameOf func(id string) string) {
	for _, field := range []string{"acl", "bucket_policy"} {
		for _, id := range principalsIn(b, field) {
			if name := nameOf(id); access.IsExternal(name) && name != id {
				b.values[field] = replacePrincipal(b.values[field], id, name, false)
			}
		}
	}
}

func checkDisabledUsers(ctx context.Context, p *planner, want *resource) {
	if !want.has(disabledUsers) {
		return
	}
	var names []string
	for _, own := range nameList(want.values[disabledUsers]) {
		name := p.signOnName(ctx, disabledUsers, access.ExternalName(want.name, own))
		if err := control.Check(control.SignOnSwitch{Name: name}); err != nil {
			p.refuse(disabledUsers, "%s: %v", disabledUsers, err)
		} else if name == p.caller.User {
			p.refuse(disabledUsers, "%s: this command is signed in as %s", disabledUsers, name)
		}
		names = append(names, ownName(name))
	}
	want.values[disabledUsers] = nameSet(names)
}

func writeDisabledUsers(ctx context.Context, c *api.Client, s *step) error {
	before := nameList(s.have.value(s.kind.field(disabledUsers)))
	after := nameList(s.merged()[disabledUsers])
	for _, own := range slices.Concat(before, after) {
		_, was := slices.BinarySearch(before, own)
		_, disabled := slices.BinarySearch(after, own)
		if was == disabled {
			continue
		}
		if _, err := c.ChangeUser(ctx, access.ExternalName(s.want.name, own), api.UserChange{Disabled: &disabled, Force: true}); err != nil {
			return err
		}
	}
	return nil
}
