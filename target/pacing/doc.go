// Package pacing has the one Budget of a node, on which backfill, resilver and shard maintenance draw.
//
//	clients ── Served, Wrote ──► delays ── do clients wait? ──► Rest, Yield   CPU time
//	                                                        └─► SyncDue       disk time at a stretch
//	rebalance.bandwidth ───────► Allowance ───────────────────► Wait, Spend   bytes
//
// Work is known by the disktime.Class of its context, by which each disk's scheduler also gives it its share of time.
// Every delay has a bound that does not depend on the clients, so they cannot starve a repair.
//
// The package has one timer, starts no goroutine and stores nothing. No mutex is held during a wait, or with another.
package pacing
