package control

import (
	"github.com/ais/ais"
	"github.com/ais/ais/access"
)

// RolesLevel is the command level from which every node has roles, limited access keys and the quotas of users.
const RolesLevel = 10

// RequireRoles returns an error of kind Unavailable, which names the feature, while the cluster is below RolesLevel.
func RequireRoles(v *View, feature string) error {
	if v.level >= RolesLevel {
		return nil
	}
	return ais.Errorf(ais.Unavailable, "%s is not available until every node is upgraded: it needs command level %d, the cluster is at level %d",
		feature, RolesLevel, v.level)
}

// NamedPolicy returns the document that a policy name stands for, or "". A stored policy hides the role of its name.
// No name is a role below RolesLevel, where an older node could still store a policy under it.
func (v *View) NamedPolicy(name string) string {
	if document := access.Canned[name]; document != "" {
		return document
	}
	if p, ok := v.PolicyDocument(name); ok {
		return p.Document
	}
	if v.level < RolesLevel {
		return ""
	}
	return access.Role(name)
}

// IsRole reports whether a policy name stands for a built-in role.
func (v *View) IsRole(name string) bool {
	_, stored := v.PolicyDocument(name)
	return !stored && access.Role(name) != ""
}
