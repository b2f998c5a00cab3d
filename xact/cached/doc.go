// Package cached has the jobs that fill and empty cached buckets.
//
// prefetch is leased. Its runner names the keys, and the home of each downloads it. evict is partitioned, and also works
// while the remote is down. It starts by itself in two ways:
//
//	a bucket exceeds its limit ─► the primary samples the ranks of all copies ─► a job for those up to one rank
//	a disk nears its reserve ───► its target samples its own copies ───────────► it evicts those with the lowest ranks
//
// Ranks are random, and high for the copies that are read most (ranking.go).
//
// Both jobs are safe to repeat. The package keeps nothing but their checkpoints.
package cached
