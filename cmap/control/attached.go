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

// ofDisabledGroup takes the place of a disabled group's policies. Leaving those out would lift their Deny statements.
var ofDisabledGroup = map[string]string{"disabled": `{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":"*","Resource":"*"}]}`}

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
	for _, name := range u.Groups {
		switch g, ok := v.Group(name); {
		case !ok:
		case g.Disabled:
			add(name, nil, ofDisabledGroup)
		default:
			add(name, g.Policies, g.Inline)
		}
	}
	return all
}

// InDisabledGroup reports whether a group denies a user everything.
func InDisabledGroup(v *View, u *User) bool {
	return slices.ContainsFunc(u.Groups, func(name string) bool {
		g, ok := v.Group(name)
		return ok && g.Disabled
	})
}
