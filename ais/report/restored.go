package report

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/tolerance"
)

// restored reports whether the cluster has its redundancy back, or no repair is left that could add to it. Data that
// only moves does not count, because its old replicas stay until the new ones are in sync.
func restored(m *cmap.Map, impact tolerance.Impact, policies map[ais.BucketID]ais.Policy) bool {
	if impact.Repaired() {
		return true
	}
	if !impact.Known() || impact.Repair.Rebuild > 0 {
		return false
	}
	for id, bucket := range impact.Buckets {
		if bucket.Unreadable() || bucket.Now.Nodes < expectedTolerance(m, policies[id]) {
			return false
		}
	}
	return true
}

// expectedTolerance returns the node failures that a bucket survives if nothing of it is missing. It leaves out what
// new members will add, except the first: without that, the drain that readiness allows would make data unreadable.
func expectedTolerance(m *cmap.Map, p ais.Policy) int {
	before := tolerance.Achievable(p, len(m.SettledHomes()))
	after := tolerance.Achievable(p, len(m.Members()))
	return min(max(before, 1), after)
}
