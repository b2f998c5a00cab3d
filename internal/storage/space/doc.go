// Package space accounts for the free space of a disk. Every writer reserves its bytes from an Account before it writes
// them, and holds the Reservation until they are on the disk or given up.
//
// A Priority says how much a writer must leave to more important ones. R is the reserve (Account.SetReserve):
//
//	free ─────────────────────► R ─────────► 3/4 R ─────────► at most 32 MiB ─────────► 0
//	     Client                   Restore          Reclaim                     System
//
// The filesystem is the truth. An account asks it after every few MiB that were written, and before each refusal.
// In between it subtracts what was reserved, so it writes nothing and has nothing to recover. Accounts of one
// filesystem (Accounts) share their reservations.
//
// The package starts no goroutine, and its locks are leaves.
package space
