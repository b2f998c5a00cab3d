package control

import (
	"slices"

	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/access"
)

// RequireRoles returns an error of kind Unavailable, which names the feature, while the cluster is below feature.Roles.
func RequireRoles(v *View, what string) error {
	return feature.Require(v.level, feature.Roles, what)
}

// RequirePolicy returns an error if a name is that of a built-in policy which the cluster's level does not have yet.
func RequirePolicy(v *View, name string) error {
	switch {
	case v.IsRole(name):
		return RequireRoles(v, "the policy "+name)
	case access.AWSPolicies[name] != "":
		return feature.Require(v.level, feature.AWSPolicies, "the policy "+name)
	}
	return nil
}

// NamedPolicy returns the document that a policy name stands for, or "". A stored policy hides the role of its name.
// No name is a role below feature.Roles, where an older node could still store a policy under it.
func (v *View) NamedPolicy(name string) string {
	if document := access.Canned[name]; document != "" {
		return document
	}
	if p, ok := v.PolicyDocument(name); ok {
		return p.Document
	}
	if v.level < feature.Roles {
		return ""
	}
	if v.level >= feature.AWSPolicies && access.AWSPolicies[name] != "" {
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
	if v.level < feature.Roles || access.Roles[name] == "" || !v.IsRole(name) {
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
