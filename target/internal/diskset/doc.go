// Package diskset owns the stores of a target. It opens and closes them, moves slots between them, and alone writes
// their claims and drops their slots. It decides none of that: it gathers facts, and does what package holding says.
//
//	mountpath.Set ─► layout ─┐
//	ledger of each store ────┼─► holding.Facts ─► View ─► the target reads and writes through it
//	cluster map ─────────────┘                      └───► holding.Step ─► withdraw claims, drop, write claims
//
// Goroutines: Run starts one for each store, one that deals with losses and one for the resilver.
//
// Locks, in order: arranging for a change of the disks, which may take minutes; writing while claims or the order of a
// slot change; reading, which readers of several stores hold against drops.
//
// After a crash every claim is true, and Run repeats what was left undone.
package diskset
