// Package erasure is a node's part in the coded sets of its cluster: it computes parity and rebuilds what is lost, brings shards to
// their holders, reads ranges of them wherever they lie, looks after those that it holds, and frees what nobody needs.
//
// It does not know what is in a shard, nor who points into it: what is packed, and the rows, are the stores' (package volume); Home is
// asked for both. The files are package shard's, where a shard belongs is computed by package spread, from cmap.Map.Holders.
// docs/internals/coding.md has the whole.
//
//	Encode ── k bodies of a plan, from their home ──┐
//	                                                ├─ flow: read ▶ code ▶ write ─▶ holders ─▶ shard.Folder
//	Tend ──── k shards that are there, for lost ones┘
//
//	OpenStripe ── a body as it arrives ─ deal ▶ code ▶ write ─▶ holders
//
//	ReadShard ─ here? ─ the holder ─ whoever has it ─┬─▶ verified bytes
//	                         └ late, lost, damaged ─ k others, computed
//
// What survives a crash: nothing but the files. What is half written is removed by the next start of its holder; sets that are left
// unfinished are freed, for nobody refers to them.
//
// Goroutines: each call ends all that it has started, but may leave a stream idle, which its holder ends. Locks: none is held over I/O; Sets.mu comes before that of a shard.Folder.
package erasure
