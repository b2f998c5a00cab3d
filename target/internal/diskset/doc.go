// Package diskset owns the stores of a target. It opens and closes them, moves slots between them, and alone writes
// their claims and drops their slots. It decides none of that: it gathers facts, and does what package claims says.
//
//	mountpath.Set ─► layout ─┐
//	ledger of each store ────┼─► claims.Facts ─► View ─► the target reads and writes through it
//	cluster map ─────────────┘                      └───► claims.Step ─► withdraw claims, drop, write claims
//
// A Set has these parts. Each has its own state, and uses only those before it:
//
//	views        the map and the layout in use, and the View of each slot
//	claimWriter  writes claims and drops records, through an edit
//	pauses       the lost disks that are expected back, whose slots are not backfilled, and the slow ones
//	storeRunner  opens the stores, also after a fault, and pauses a disk for which that takes long
//	relinks      repairs what revived disks have in freed coded sets, before they become in sync
//	standIns     fills the disks that stand in for an absent node
//	losses       records that a disk is lost, and when it is no longer needed
//	resilver     moves slots to their assigned disks, and retires drained ones
//
// Goroutines: Start starts one for each store, and an opening has one that watches it. Run starts one for losses and one for the resilver, which has workers.
//
// Locks, in order: arranging for a change of the disks, which may take minutes; claimWriter.writing while claims or the
// order of a slot change; claimWriter.mapping, with which that also keeps the map; claimWriter.reading, which readers of
// several stores hold against drops. Disk.marking is taken last.
//
// After a crash every claim is true, and Run repeats what was left undone.
package diskset
