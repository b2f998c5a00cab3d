// Package feed assembles the pages of a bucket's change feed from the homes of all slots. It also defines positions,
// cursors, the feed's state in the bucket, and the messages. It does no I/O of its own and keeps no state.
//
//	reader ─► Read ─┬─ round 1: every home's version counter
//	                └─ round 2: every home's changes ─► other targets' rows, for slots that are backfilling
//
// docs/internals/feed.md has the safety argument.
package feed
