// Package slots owns the state of the replication protocol at one target: for each slot, whether the target may serve
// it, and which operations are under way (docs/internals/replication.md). It sends no message and writes no record.
//
// Invariant: only a ready home stamps. A slot is ready from a takeover until the target ceases to be its home or the
// slot is interrupted. A client's write gets its Permit from a ready home, and is enlisted only if that still holds
// once it has a stamp. A repair that restamps a record is fenced by its Tenure instead.
//
//	takeover  Untaken ─► BeginTakeover ─► the caller reconciles ─► FinishTakeover or Park; Interrupt starts over
//	write     BeginWrite ─► Write.Enlist ─► Follow, Dispatch, ... ─► MayAcknowledge ─► End
//	replica   Receive ─► Receipt.Applied
//	read      Role; a backfilling home adds BeginLook ─► EndLook
//	new map   Apply ─► Quiesce ─► Seal.Done, which the takeovers of all targets wait for
//	new disk  Freeze ─► thaw
//
// Each method of Slot, Permit, Write and Receipt is one critical section, and reads the disks inside it. Most first
// bring the slot up to the newest map; the others say so.
//
// Locks: the caller may hold the latch of a key. Slot.mu comes next, and never two at once. Under it, the mutexes of
// Seal, Flights, Watermarks and untaken are taken singly, and the disks, Buckets and Leases are asked. No such question
// may lead back into this package.
//
// Goroutines: none. Quiesce, Freeze, Stage, BeginWrite and InspectFor may block their caller, without holding a lock.
//
// Nothing survives a crash: a new process begins with no slot ready.
package slots
