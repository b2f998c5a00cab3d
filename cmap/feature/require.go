package feature

import "github.com/ais/ais"

// Require returns nil if a cluster at the given level has a feature. Otherwise the error names the feature as what, and
// says which step makes it available.
//
// A level up to Automatic can arrive at any moment, so the error is of kind Unavailable. A higher one can take days,
// so the error is of kind Precondition, which clients do not retry.
func Require(level, needed uint32, what string) error {
	switch {
	case level >= needed:
		return nil
	case needed > Automatic:
		return ais.Errorf(ais.Precondition, "%s is not available until the upgrade is finalized: upgrade every node, then run 'ais cluster finalize'", what)
	default:
		return ais.Errorf(ais.Unavailable, "%s is not available until every node is upgraded: it needs command level %d, the cluster is at level %d",
			what, needed, level)
	}
}
