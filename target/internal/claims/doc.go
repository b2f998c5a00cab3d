// Package claims decides what a disk may claim to hold of a slot, and what may be dropped from it. It has no I/O, lock,
// clock or goroutine: package diskset gathers the Facts and carries out the Effects.
//
//	Claim of each disk ─┐
//	placement history ──┼─► Facts ─┬─► Judge ─► Verdict: the disks to read and write, in sync, witness
//	order of the disks ─┘          ├─► Step ──► Effects: claims to write, records to drop
//	                               └─► Plan ──► Transfers of a resilver
//
// A claim states facts about one disk, in map versions. It means the same wherever the disk is in the slot's order. A
// disk gets a slot's writes for as long as it claims to, so a claim stays true without being edited. The table of
// states and events is in docs/internals/replication.md.
//
// A slot has one replica set for each copy count. Every rule applies to each count separately, and is computed for all
// at once: a variable of type Counts is "the counts for which this is true".
//
// The rules keep these invariants, which the tests check in every state that they enumerate:
//
//   - A disk has every write that it claims, also after a crash between any two effects.
//   - No drop removes the last copy of an acknowledged write.
//   - Outdated records are not read before they are checked, so no deleted object returns.
//   - Once the faults end, every assigned disk gets in sync, and the other disks are emptied.
package claims
