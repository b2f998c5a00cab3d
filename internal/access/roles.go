package access

import (
	"slices"
	"strings"
)

// Roles are the built-in policies for administration, by name. A cluster can store policies of these
// names. Such a policy takes the name, and the role is then reached with RolePrefix.
var Roles = map[string]string{
	"admin": `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["ais-admin:*","ais:*","s3:*"],"Resource":"*"}]}`,
	"operator": `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["ais-admin:View*","ais-admin:ManageNodes",` +
		`"ais-admin:ManageDisks","ais-admin:ManageJobs","ais-admin:ChangeConfig"],"Resource":"*"}]}`,
	"monitor": `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"ais-admin:View*","Resource":"*"}]}`,
}

// RolePrefix makes the name of a role unambiguous: no stored policy has a colon in its name.
const RolePrefix = "ais:"

// Role returns the document of a role, named with or without RolePrefix, or "".
func Role(name string) string { return Roles[strings.TrimPrefix(name, RolePrefix)] }

// QualifyRole returns a copy of a list of policy names, in which one role has RolePrefix.
func QualifyRole(policies []string, role string) []string {
	policies = slices.Clone(policies)
	for i, name := range policies {
		if name == role {
			policies[i] = RolePrefix + role
		}
	}
	return policies
}
