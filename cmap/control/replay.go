package control

import "github.com/ais/ais"

// The command levels at which a rule of View.Apply changed. They are for ever.
//
// A node that starts replays its log since the last snapshot, and each entry must have the effect that it had when it
// was first applied, under the level of that time. The log can be from any release, and even a new cluster begins at
// level 1 or 7. For example, release 0.5.0 accepted a bucket "photos--monday" beside the snapshot photos@monday. Without
// the comparison with levelVisibleSnapshots, a replay would refuse that bucket, and its objects would vanish.
//
// Only code that View.Apply reaches compares with these levels. The levels that a proposal waits for are in package
// feature.
const (
	levelCopyCountChanges  = 3  // a change of a bucket's policy begins a conversion
	levelCapacities        = 7  // the map records the capacities of targets
	levelRemovedBuckets    = 7  // the state records removed buckets
	levelAlwaysGraceful    = 9  // the state records that no grant has included the grace period
	levelJoinOut           = 9  // a new node can join in the state out
	levelPrincipals        = 13 // bucket policies lose the principals that are removed
	levelUserLifecycle     = 13 // the users of identity providers are remembered
	levelRepeatedJoins     = 14 // a repeated join leaves a new node out
	levelVisibleSnapshots  = 15 // no bucket gets the S3 name of a snapshot
	levelLastingDenials    = 16 // a Deny passes to the user when the access key or email address that it names ends
	levelSelectiveRewrites = 16 // a change of names reads only the statements that may have them, also behind blanks that JSON lacks
)

// FoundingLevel is the level of a new cluster whose first node has joined with a capacity.
const FoundingLevel = levelCapacities

// checkLevel refuses a join with a capacity below levelCapacities. The first node of a cluster is exempt: its join
// raises the level, and the first map, which is settled from the start, needs no correction.
//
// NodeJoin.apply calls it too, and the state keeps the text of a refusal, so the text must not change.
func (c NodeJoin) checkLevel(v *View) error {
	founds := len(v.nodes.Nodes()) == 0 && c.Node.Versions.Command >= levelCapacities
	if c.Node.Capacity == 0 || v.level >= levelCapacities || founds {
		return nil
	}
	return ais.Errorf(ais.Unavailable, "%s is not available until every node is upgraded: it needs command level %d, the cluster is at level %d",
		c.Kind(), levelCapacities, v.level)
}
