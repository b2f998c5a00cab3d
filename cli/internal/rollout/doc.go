// Package rollout replaces the outdated pods of a Kubernetes StatefulSet, one at a time.
//
// Nodes need a quorum to become ready, so their pods must start in parallel. Under that policy, Kubernetes' own rolling
// update deletes a ready pod while another is down. The Helm chart therefore uses the strategy OnDelete, and runs this.
//
//	StatefulSet, pods ──▶ next ──▶ Controller.MayStop ──▶ eviction
//
// Each step decides from the current objects alone, so the process may end at any time. Ready pods are evicted, not
// deleted: the disruption budget then arbitrates between this process, a second one, and the drain of a machine.
//
// Preflight runs in a Helm hook. It refuses to remove pods that hold data, and guards the first step of Kubernetes' own
// rolling update where a release uses that.
package rollout
