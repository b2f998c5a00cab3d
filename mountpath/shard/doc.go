// Package shard is the files of the shards of coded sets that lie on one mountpath: written once, verified, read in ranges,
// removed.
//
// It does not know why a shard is here, nor what is in it: which node holds which shard, and what is computed from what, is
// package erasure's. docs/internals/disk-format.md draws the bytes.
//
//	CreateFor ─ Take … Take ─ Finish ─▶ <volume id>.shard ─▶ ReadAs, Verify ─▶ Remove
//	   └───────── <volume id>.tmp ──────────┘
//
// What survives a crash: a shard of which Finish has returned nil, whole, under its final name. The next start removes
// the temporary files. A file of which Finish failed is removed at once.
//
// Every byte that leaves was held to the hash of its block. A shard in which something was found to be damaged stays, for its
// other blocks may be needed; it is told apart (Damaged), and one of the same id may be written over it.
//
// Goroutines: a Writer writes one run in the background, and shards that finish together share a commit. Both end before
// Finish or Abort returns.
//
// Memory: a row of 24 bytes for each shard, and an object only for one that is open or in use.
//
// Locks: Folder.mu guards which files there are; no I/O is done under it but opening, removing and renaming
// files. Descriptors of files that were read last stay open, at most filesOpen of them.
package shard
