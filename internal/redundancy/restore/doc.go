// Package restore detects that a node or one of its disks has gone back in time.
//
// A disk that was restored from a snapshot, or that lost its last synced records, still has its in-sync marks. Only
// other nodes can tell that it lacks acknowledged writes. There are four checks:
//
//   - The control state (recall.go). Before a node sends any other message, it asks its peers for its incarnation.
//   - The objects (checker.go). Before a target serves, it compares its disks with what each peer saw it confirm.
//   - The last writes (tails.go). A peer that is not in sync cannot tell which of its records were acknowledged. If the
//     target lacks one, it stops claiming that record's map in that slot, and so do the nodes that may have backfilled
//     from it (doubts.go). This also happens after an ordinary crash. Until the map settles, the last records that a
//     backfill has copied are compared with their originals in the same way (copies.go).
//   - The ticks (ticks.go). While a disk is written, a number on it rises, which the node, its other disks and a few peers
//     remember. A disk that starts with a lower one has gone back, also if no peer had its writes.
//
// The second check has two steps, so that an ordinary start reads few records:
//
//	starting target                                 peer
//	position in each slot  ◄── confirmations ────── ledger ◄── commit watermarks of its stores
//	  │ behind, and the digests differ
//	  ▼
//	its records of the slot ◄── records ─────────── its stores
//
// A confirmation only selects slots. The proof is always a record: one that the target claims to hold and lacks, or one
// that it still holds after its tombstone was purged. The rules are the pure functions of rules.go.
//
// The package does not repair anything. The node records a finding with Disks.Outdate or Disks.Doubt.
//
// # Files
//
// The node's directory has four files. The first three are a CRC-32C (4 bytes, little-endian) and a MessagePack value,
// and so is the file "tick" of each mountpath. If one of those is damaged, a restore may go unnoticed, but none is reported wrongly.
//
//	confirmed   for each peer, slot and copy count: the newest committed record that the peer has stored
//	unchecked   the peers that were unreachable at a start, with this target's positions at that start
//	ticks       the newest ticks of this target's disks, and of the peers that have sent theirs
//	restored    a finding that the mountpaths have not recorded yet: the highest incarnation used, in decimal
//
// A Checker starts no goroutine that outlives the call of Check or Run, except a write to a disk that hangs.
package restore
