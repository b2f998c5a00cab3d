// Package spread decides where the shards of a coded set should be, from where they are and which disks exist.
//
//	cmap.Map.Holders ── Place ──▶ a node for each shard, and which moves can start
//	                    Pick  ──▶ a disk of that node for a shard that arrives
//	                    Keep  ──▶ the disk on which a shard that is there should stay
//
// Writing, maintenance and the audit use the same functions, so they cannot disagree. Nothing here does I/O, and no
// result permits a removal: package erasure confirms the other copy first. docs/internals/coding.md has the rules.
package spread
