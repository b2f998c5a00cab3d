// Package holding decides what a disk may claim to hold of a slot, and what may be dropped from it. It has no I/O, lock,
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
package holding
