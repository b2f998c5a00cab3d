// Package backfill brings a target's replicas in sync, by copying what they lack from other disks and nodes. One
// procedure serves a join, a return and the repair of lost data (docs/internals/replication.md). It does not answer
// other targets, and leaves the writing of claims to package diskset.
//
//	views of all slots ─► Facts ─► Next ─► Action ─► Runner waits, reports being in sync, or runs a Pass
//
//	Pass: compare in bulk ─► pre-copy in disk order ─► copy slot by slot ─► reconcile ─► claim
//
// Next has no I/O, lock or clock. The Runner knows its target only through the interfaces of Options, and is slowed
// only by Options.Budget and by the schedulers of the disks.
//
// Goroutines: Run is one loop. A Pass adds workers and a watcher of the map, which all end before it does.
//
// Locks: the mutexes of progress and of copiedSlots are taken last.
//
// A crash loses the progress figures. Records and claims are durable, so the next pass does only what is left.
package backfill
