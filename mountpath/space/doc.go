// Package space accounts for the free space of a disk. Every writer reserves its bytes from an Account before it writes
// them, and holds the Reservation until they are on the disk or given up.
//
// A Priority says how much a writer must leave to more important ones. R is the reserve (Account.SetReserve):
//
//	free ─────────────────────► R ─────────► 3/4 R ─────────► 1/4 of ballast ─────────► 0
//	     Client                   Restore          Reclaim                     System
//
// While the cluster makes up for a disk or a node, Restore stops before Client instead (Account.SetRepairing).
//
// The filesystem is the truth. An account asks it after every few MiB that were written, and before each refusal.
// In between it subtracts what was reserved, so it has nothing to recover. Accounts of one
// filesystem (Accounts) share their reservations.
//
// Other programs do not ask. Against them an account keeps a ballast of preallocated files, which counts as free space
// and is given up when a write above Restore needs it (Guard, Yield), or one that cannot be taken back (Lend).
// A program that takes every freed block gets the ballast too, but not the Spares.
// What an index has yet to flush is the account's debt (Owe, Pay): it raises the limit of Reclaim and enlarges the ballast.
//
// A snapshot keeps the space of removed files. The account notices that, and has vacuum stop copying (Expect, MayCopy).
//
// The package starts no goroutine. Its locks are leaves, but that of the ballast is held during I/O.
package space
