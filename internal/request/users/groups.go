package users

import (
	"maps"
	"slices"

	"github.com/ais/ais/access"
	"github.com/ais/ais/control"
	"github.com/ais/ais/policy"
)

// policiesOf returns the policies of a user and its groups, each once, and named after where it is attached. parse
// returns nil for a document that it cannot read.
func policiesOf(v *control.View, u *control.User, parse func(document string) *policy.Policy) (list []*policy.Policy) {
	seen := map[string]bool{}
	add := func(document, name string) {
		if p := parse(document); p != nil && !seen[document] {
			list = append(list, p.Named(name))
			seen[document] = true
		}
	}
	attach := func(names []string, inline map[string]string, holder string) {
		for _, name := range names {
			add(v.NamedPolicy(name), "policy "+name+holder)
		}
		for _, name := range slices.Sorted(maps.Keys(inline)) {
			add(inline[name], "inline policy "+name+holder)
		}
	}
	attach(u.Policies, u.Inline, "")
	for _, name := range u.Groups {
		if g, ok := v.Group(name); ok {
			attach(g.Policies, g.Inline, " of group "+name)
		}
	}
	return list
}

// Member returns an imaginary user who has only the rights of a group.
func Member(v *control.View, group string) *access.User {
	name := access.GroupPrefix + group
	u := &access.User{ID: name, Name: name, Groups: []string{group}}
	u.Policies = policiesOf(v, &control.User{Groups: u.Groups}, parsePolicy)
	return u
}

// parsePolicy returns nil for a document that cannot be read, which then says nothing.
func parsePolicy(document string) *policy.Policy {
	p, _ := policy.Parse([]byte(document))
	return p
}

// HasGroup implements access.Groups. It is false until all nodes are upgraded, because an older one would ignore a Deny.
func (d *Directory) HasGroup(name string) bool {
	v := d.state.View()
	_, ok := v.Group(name)
	return ok && v.Level() >= control.PrincipalLevel
}
