package grants

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// PrincipalsOf returns the names in a bucket's policy, each once. Of a broken policy, it returns those before the fault.
func PrincipalsOf(b *ais.Bucket) (names []string) {
	document, ok := b.Properties[access.PolicyProperty]
	if !ok {
		return nil
	}
	_, _ = policy.ParseBucket([]byte(document), b.Name, func(principal string) bool {
		names = append(names, principal)
		return true
	})
	slices.Sort(names)
	return slices.Compact(names)
}
