// Package listmerge makes one page of a list out of the pages of many sources.
//
// Sources are the mountpaths of a target, or the homes of a cluster. Each lists names of its own in byte order; no
// name is at two of them, but a common prefix may be. It asks nobody: whoever uses it is given what is to be asked.
// It is no place for looks: entries that differ about one name are the target's to reconcile.
//
//	List ──one round of asks──→ fetch ─→ pages ─→ the lowest limit rows ─→ page
//	           ↑                                            │
//	           └── sources that could still change them ────┘
//
// The first round asks each of n sources for about limit/n rows, the second for an estimate of the rest, and the third
// for all that a source could still contribute. A page therefore takes at most three rounds, unless a source returns
// less than it was asked for, or a round would exceed 131,072 rows. Keys cost about one row each. A common prefix costs
// one row for each source that has it. Only the page itself is kept between rounds.
//
// No goroutine, no lock, nothing that survives a crash.
package listmerge
