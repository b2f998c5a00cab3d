package control

import (
	"maps"
	"slices"
)

// AttachedPolicy is a policy that applies to a user.
type AttachedPolicy struct {
	Name     string
	Group    string // through which the user has it; "" for its own
	Inline   bool
	Document string
}

// String says where the policy is attached.
func (p AttachedPolicy) String() string {
	text := "policy " + p.Name
	if p.Inline {
		text = "inline " + text
	}
	if p.Group != "" {
		text += " of group " + p.Group
	}
	return text
}

// PoliciesOf returns the policies of a user, and then those of its groups.
func PoliciesOf(v *View, u *User) (all []AttachedPolicy) {
	add := func(group string, names []string, inline map[string]string) {
		for _, name := range names {
			if document := v.NamedPolicy(name); document != "" {
				all = append(all, AttachedPolicy{Name: name, Group: group, Document: document})
			}
		}
		for _, name := range slices.Sorted(maps.Keys(inline)) {
			all = append(all, AttachedPolicy{Name: name, Group: group, Inline: true, Document: inline[name]})
		}
	}
	add("", u.Policies, u.Inline)
	for _, name := range ActiveGroups(v, u) {
		if g, ok := v.Group(name); ok {
			add(name, g.Policies, g.Inline)
		}
	}
	return all
}

// ActiveGroups returns the groups of a user that are not disabled.
func ActiveGroups(v *View, u *User) []string {
	return slices.DeleteFunc(slices.Clone(u.Groups), func(name string) bool {
		g, ok := v.Group(name)
		return ok && g.Disabled
	})
}
