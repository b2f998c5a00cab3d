// Package volume keeps the objects of one disk: volumes, index, slot logs, recovery and vacuum. The
// volumes are the truth, the index (Pebble) is a cache of them. Package format has the bytes of
// records, which docs/internals/disk-format.md specifies. Type index reads the index; keys.go has its keys.
//
// It is not the place for placement, conditions or dialects, and knows nothing of other disks.
//
//	home ─────┬─ Stage: extents ──────► upload lane ─┐ sync
//	          └─ Tx.Prepare, Write ──┐               ├─────┬───────────► committer ─► one index batch ─► done
//	                                 ├► small lane ──┘     │                 ▲   ▲
//	          ┌─ Adopt: records ─────┘  one write,         ▼                 │   │
//	other ────┤                         one sync for all   pending ─ Release ┘   │ compare-and-set repoints
//	copy      ├─ AdoptExtent ─────────► upload lane                              │
//	          └─ either, to fill ─────► fill lanes                            vacuum ─► cold lane, sync
//
// # Records of the home, and of others
//
// The home of a slot stamps and forms a record (Tx.Prepare), makes it durable here (Pending.Write) while it
// carries it to the other copies (Pending.Records), and shows it when all have it (Release): until then
// it is pending, in no index, and what it replaces is still seen. Another copy adopts it (Adopt): verified,
// given a place and an LSN of its own, else verbatim, and shown at once. Adopting is put-if-newer, in any
// order and any number of times; a record is refused if it refers to bytes that are not here.
//
// Extents come before the record that names them, and are staged until then. Who is about to name a write
// holds it (writeTable), so that nobody takes its extents out in between; what nobody names goes by
// DropWrite, DropIdleWrites, or the next opening.
//
// A bulk copy reads one store with a Walker, in volume order, and writes another with a Filler, which syncs rarely.
//
// Stable (slots.go) is per slot and count of copies. The home's moves when what it stamped has landed, that
// of another copy by SetStable alone: what lies above it may be on some copies only.
//
// # What holds
//
//	R1  A volume's row in the index says exactly which of its records the index covers: all before
//	    IndexedTo, and single ones above (volRow). So each record is applied exactly once.
//	R2  Applying is a maximum by version, in whatever order records come (batch.mergeEntry).
//	R3  Nothing is destroyed before the index state that no longer needs it is flushed
//	    (Store.removeRetired, vacuumRun.truncate).
//	R4  Floors, marks, losses, purges, limits and the list of volumes are records too (system.go), so a
//	    rebuild restores them. It cannot restore which objects a damaged or missing volume held: only the
//	    index knows that, so recovery keeps it. Commit watermarks have a copy in a file of their own.
//
// Floors (floor.go, dropname.go) say what was given up: of slots, of buckets in slots, of one name. What came
// before a floor is dead at once; its rows go later, and at the latest when somebody touches the slot, so
// that a slot never has dead rows and live ones side by side. The Ledger keeps the target's claim for each slot, and
// reports damage beside it, as precisely as the table of the damaged volume tells (else for all slots). Marks
// (marks.go) are what earlier releases wrote instead; a floor of the slot voids them, and so does damage.
//
// Shadows (row.Shadows) count the records of a key, other than the one that the index points at, that
// lie in the indexed part of a volume at or behind its vacuum progress. A tombstone may leave a volume
// only when its purge is agreed, its shadows are 0, and no other volume is part-vacuumed, in quarantine
// or missing: else a rebuild could find an old record of the key, and nothing that says it is deleted.
//
// The only node of a cluster can be copied file by file while it runs: emptied files wait (waiting.go), and recovery
// recognizes the copy (inventory.go, copied.go) and takes it back to a moment of which it has everything (rollback.go).
//
// # What is in memory
//
// Two packages own state that the store reaches only through their operations: internal/facts has what the system records
// say, and internal/files has each volume's descriptors, durable end, coverage and damage. internal/evidence decides for
// recovery whether a volume is missing, short or damaged. The lanes stay here, because the limit of a failed volume is a
// record that goes through a lane and the committer.
//
// Each volume has a small structure, and volumeTable sums and ranks them, so that no timer or probe visits all. A data shard
// has only its row in the index (shardRow). The batch that changes rows also writes their totals and the lists of pending
// work, of which shardTable holds a bounded part. Recount verifies all of that.
//
// # Goroutines
//
// Open starts none but Pebble's. Run owns: the small lane and the fill lanes (appends, syncs), the committer
// (alone changes the index and the rows of volumes), the keeper (seals, flushes, lists volumes), the reaper
// (takes the extents of dead entries out of the index), the dropper (takes the rows of slots out that were
// given up), the vacuum, the late checks (latecheck.go), and one that refreshes the space account and its ballast. They end in the order in which
// they need each other. Adopt has none of its own: its records join the lanes' groups, and the committer
// tells when they are done. Lock order stands above Store.
//
// # What survives a crash
//
// What a call has returned nil for; and what was pending, which is seen afterwards. The index is behind the
// volumes by what it has not flushed, after kill -9 too; recovery replays that. A record whose
// write or sync failed is never seen again: its volume's limit says so, in another volume, before anything
// else is written.
package volume
