// Package files owns the file of each volume: its descriptors, its readers, how far it is written, durable and indexed, and
// where it is damaged. It knows nothing of the index's rows, of system records, or of which lane writes to a file.
//
//	New ─┬─ Begin ─► Append, AppendDirect ─► SyncTo ─► Indexed ─► Retire ─► Seal ─────────┬─► CloseWriting
//	     │                    └─────── failure ─┴───────────────► CutAtDurable ───────────┘
//	     └─ Recovered ─► Found ─► Indexed
//
//	readers: Acquire ─► Open ─► ReadAt ─► Release        removal: Withdraw ─► Idle ─► Close
//
// # Invariants
//
//   - When SyncTo returns nil, all bytes before that offset are durable. Each record says how far the file was durable when
//     it was placed.
//   - After a failed sync, or CutAtDurable, no append or sync begins. A later sync could succeed although the kernel has
//     dropped the pages.
//   - Coverage has only records that are both indexed and durable.
//   - Once Idle is true, no reader has the file pinned, and none will.
//
// # Goroutines
//
// There are none. One goroutine at a time appends to a file, any may sync or read it, and the store's committer alone says
// what is indexed. A file's lock is held during Append, Trim, the reserving of space and the opening of a handle, so
// most methods can wait for the disk. Pinning a file that is not withdrawn, reading through a cached handle, Reserved and the
// methods on damage do not take it.
//
// # What survives a crash
//
// The bytes that were synced, and any part of the others. Nothing else does: recovery takes the coverage and the damage from
// the index, and scans the rest. The caller syncs the directory of a new file, and writes the limit of a failed one.
package files
