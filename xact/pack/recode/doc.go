// Package recode moves the live records of coded sets into new sets, to reclaim space or to follow a changed policy.
//
// Each set has one owner, the target that has its first shard. The owner takes a few sets at a time through these steps:
//
//	survey   every target says how many bytes it uses in each set
//	list     the targets that use a set say which of its records they point to
//	encode   the owner reads those records from the old shards and stores a new set
//	repoint  the replicas of each record, and the targets that listed it, get its new location
//	leave    stores release the shards in which they have nothing live
//	free     the holders remove the old sets; only then does the owner begin the next
//
// An owner surveys only the sets that have lost live bytes (journal.go, watch.go), and a page of a slow sweep over all.
// It remembers a bounded number of those that need work. Conversions and requested vacuums take all sets, page by page.
//
// No step is durable here, and none decides whether data is still needed: a store repoints only an identical record,
// releases only a shard that it no longer points into, and package erasure frees only a set that no store refers to. An
// interruption at any point leaves sets with few or no live records, which a later pass finds like any others.
package recode
