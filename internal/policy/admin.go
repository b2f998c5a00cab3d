package policy

import (
	"slices"
	"strings"
)

// AdminPrefix begins the actions that administer a cluster. Only a pattern that begins with it can allow them, so "*" and
// NotAction never do. A Deny matches them as it matches any action.
const AdminPrefix = "ais-admin:"

// adminActions are in lower case, without the prefix.
var adminActions = strings.Fields("viewcluster viewlogs viewusers managenodes managedisks managejobs changeconfig administer")

func (s *statement) matchAction(action string, r *Request) bool {
	if s.deny || !strings.HasPrefix(action, AdminPrefix) {
		return s.actions.match(action, r) && !s.actions.exemptsIAM(action, r)
	}
	return !s.actions.not && slices.ContainsFunc(s.actions.globs, func(g glob) bool {
		return strings.HasPrefix(g.text, AdminPrefix) && g.match(action, r)
	})
}

// unknownAdminAction reports whether a pattern with AdminPrefix matches no action.
func unknownAdminAction(g glob) bool {
	return strings.HasPrefix(g.text, AdminPrefix) && !slices.ContainsFunc(adminActions, func(a string) bool { return matchGlob(g.text, AdminPrefix+a) })
}

// HasDeny reports whether any statement is a Deny.
func (p *Policy) HasDeny() bool {
	return slices.ContainsFunc(p.statements, func(s statement) bool { return s.deny })
}

// Unrestricted reports whether some policies together allow every action on every resource: they have no Deny, and
// allow "s3:*", "ais:*" and "ais-admin:*" without a condition. Nothing that another policy allows is then beyond them.
func Unrestricted(policies ...*Policy) bool {
	star := string([]byte{anyText})
	everywhere := func(g glob) bool { return g.text == star || g.text == ResourcePrefix+star }
	allowed := map[string]bool{}
	for _, p := range policies {
		for i := range p.statements {
			s := &p.statements[i]
			if s.deny {
				return false
			}
			if len(s.conditions) > 0 || s.actions.not || s.resources.not || !slices.ContainsFunc(s.resources.globs, everywhere) {
				continue
			}
			for _, g := range s.actions.globs {
				allowed[g.text] = true
			}
		}
	}
	return allowed[AdminPrefix+star] && (allowed[star] || allowed["s3:"+star] && allowed["ais:"+star])
}
