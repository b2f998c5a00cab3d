package control

import (
	"slices"

	"github.com/ais/ais/internal/access"
)

// NamedPolicy returns the document that a policy name stands for, or "". A stored policy hides the role of its name.
func (v *View) NamedPolicy(name string) string {
	if document := access.Canned[name]; document != "" {
		return document
	}
	if p, ok := v.PolicyDocument(name); ok {
		return p.Document
	}
	if access.AWSPolicies[name] != "" {
		return access.AWSPolicies[name]
	}
	return access.Role(name)
}

// IsRole reports whether a policy name stands for a built-in role.
func (v *View) IsRole(name string) bool {
	_, stored := v.PolicyDocument(name)
	return !stored && access.Role(name) != ""
}

// QualifyRole returns the commands that rename a role to its name with access.RolePrefix wherever it is attached. They
// change nobody's permissions, and must precede a stored policy of that name, which would otherwise replace the role.
func (v *View) QualifyRole(name string) (commands []Command) {
	if access.Roles[name] == "" || !v.IsRole(name) {
		return nil
	}
	for _, u := range v.users {
		if slices.Contains(u.Policies, name) {
			put := UserPut{User: *u}
			put.User.Policies = access.QualifyRole(u.Policies, name)
			commands = append(commands, put)
		}
	}
	for _, g := range v.groups {
		if slices.Contains(g.Policies, name) {
			put := GroupPut{Group: *g}
			put.Group.Policies = access.QualifyRole(g.Policies, name)
			commands = append(commands, put)
		}
	}
	for _, p := range v.providers {
		if slices.ContainsFunc(p.Rules, func(r ProviderRule) bool { return slices.Contains(r.Policies, name) }) {
			put := ProviderPut{Provider: *p}
			put.Provider.Rules = slices.Clone(p.Rules)
			for i, r := range p.Rules {
				put.Provider.Rules[i].Policies = access.QualifyRole(r.Policies, name)
			}
			commands = append(commands, put)
		}
	}
	return commands
}
