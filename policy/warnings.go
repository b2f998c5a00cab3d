package policy

import (
	"fmt"
	"slices"
	"strings"
)

// Warnings describes the names in an identity policy that may be misspelled, where a mistake would widen access.
// Like IAM, Parse accepts them, because policies from other systems name actions and keys that ais does not have.
func (p *Policy) Warnings() (warnings []string) {
	for _, s := range p.statements {
		for _, c := range s.conditions {
			if !KnownKey(c.key) {
				warnings = append(warnings, fmt.Sprintf("the condition key %.80q is unknown, so no request has it", c.key))
			}
		}
		if slices.ContainsFunc(s.actions.globs, unknownAdminAction) {
			warnings = append(warnings, "an action that begins with "+AdminPrefix+" is unknown, so naming it has no effect")
		}
		if s.deny == s.actions.not {
			continue // an unknown action can only narrow access here
		}
		for _, g := range s.actions.globs {
			action := strings.NewReplacer(string([]byte{anyText}), "*", string([]byte{anyRune}), "?").Replace(g.text)
			if strings.HasPrefix(action, "s3:") && !actionKnown(action) && !matchGlob(g.text, "s3:listallmybuckets") {
				warnings = append(warnings, fmt.Sprintf("the action %.80q is unknown, so naming it restricts nothing", action))
			}
		}
	}
	slices.Sort(warnings)
	return slices.Compact(warnings)
}
