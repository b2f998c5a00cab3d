// Package relink repairs the index rows of a target that point into coded sets which were freed without its consent:
// while the target was out, while one of its disks was away, or after the state that it was restored to.
//
// The other replicas know where those records are now. Nothing here is durable: the cluster map says that a target has
// returned until it settles, and it does not settle before the repair. The package starts no goroutine.
package relink
