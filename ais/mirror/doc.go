// Package mirror keeps on each mountpath of a sole node what that node needs if it loses its directory.
//
//	.ais/control.spare   the sealed control log, in the format of its spare (package raftlog)
//	.ais/node            a Header: CRC32C in 8 hexadecimal digits, a newline, and JSON
//
// A write of the control log returns only when each mountpath in service has it. A mountpath that cannot take it gives up
// its spare, so that no start relies on it. If that fails too, it leaves service.
//
// The package does not decide when a node has mirrors, nor which of them a start takes: package nodedir does.
//
// # Goroutines and locks
//
// Keeper.mu is taken after the lock of the log. Each update has one goroutine for each mountpath, and waits for all of them.
// A disk that hangs holds up the log until the health checker or the update itself abandons that disk.
package mirror
