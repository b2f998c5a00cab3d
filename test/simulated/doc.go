// Package simulated is machines in memory, on which real nodes run under testing/synctest.
//
//	Network ── Host ── Process ── machine.Machine ── node.Run
//	            └── Disk, Disk, ...
//
// A Host outlives its processes, and a Disk its hosts. The package knows nothing of ais above machine.Machine.
//
// Goroutines cannot be killed or stopped. A process that has ended therefore runs on until it notices, but has no more
// effect: its sockets fail, and its disks are discarded copies. A paused process blocks in its next call to the machine.
//
// Network.mu guards all sockets and Host.mu all mounts. Neither is held while time passes.
package simulated
