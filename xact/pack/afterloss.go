package pack

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Interim is erasure.Sets.InterimSet.
type Interim func(ctx context.Context, data, parity int, weaker bool) (ais.SetID, error)

// AfterLoss returns the interim set that takes the place of a refused set of the policy auto, or else the refusal.
//
// The code of that policy fits the hardware, so the cluster is too small for it only while it lacks a node or a disk.
// The code stays until those are replaced or removed, which may take weeks. A node that is merely away is awaited.
func (interim Interim) AfterLoss(ctx context.Context, m *cmap.Map, policy ais.Policy, refusal error) (ais.SetID, error) {
	away := slices.ContainsFunc(m.Members(), func(n *cmap.Node) bool { return n.State != cmap.Alive })
	if interim == nil || !policy.Auto || !ais.IsKind(refusal, ais.Precondition) || away {
		return 0, refusal
	}
	set, err := interim(ctx, policy.Data, policy.Parity, false)
	if data, _, _ := set.Shape(); err != nil || data < NarrowestData(policy) {
		return 0, refusal
	}
	return set, nil
}

// NarrowestData returns the fewest data shards that AfterLoss accepts for a policy. With one, a set would save no space.
func NarrowestData(policy ais.Policy) int {
	if policy.Auto {
		return min(policy.Data, 2)
	}
	return policy.Data
}
