// Package tablestore keeps the tables of shards on the targets that store those shards. It implements member.Store.
//
//	Save ─▶ every replica of the shard ─▶ a file on the mountpath of its slot
//	Load ◀─ this node's file, else another replica's
//	Run  ─▶ moves files after a change of the map or the mountpaths, and removes those whose version is gone
//
// A table is a cache, and no part of its object: the package only reads the index, and never writes to a store. A file names
// the content that it describes and has a checksum, so a table is either right or absent. Files are not synced, and a
// crash may cost the newest ones. docs/internals/disk-format.md has their layout.
//
// Run is the only goroutine. Store.mu and folder.mu are never held over I/O or together.
package tablestore
