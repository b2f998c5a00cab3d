package control

import (
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/access"
	"github.com/ais/ais/policy"
)

// PrincipalLevel is the command level from which bucket policies can name groups, and lose the principals that are removed.
const PrincipalLevel = 13

// dropPrincipals removes principals from all bucket policies, so that nothing passes to a later holder of a name.
func dropPrincipals(next *View, at ais.ControlIndex, principals ...string) {
	if next.Level() < PrincipalLevel {
		return
	}
	gone := func(principal string) bool { return slices.Contains(principals, principal) }
	for _, old := range next.byName {
		before := old.Properties[access.PolicyProperty]
		if before == "" {
			continue
		}
		after := policy.DropPrincipals(before, gone)
		if after == before {
			continue
		}
		b := *old
		b.Properties = maps.Clone(old.Properties)
		b.Properties[access.PolicyProperty] = after
		if after == "" {
			delete(b.Properties, access.PolicyProperty)
		}
		revision := at
		if old.Deleting {
			revision = old.Revision // the command that ends the delete names it
		}
		next.put(&b, revision)
	}
}
