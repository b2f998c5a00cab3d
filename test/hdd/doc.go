// Package hdd gives tests simulated hard disks, which count their seeks, flushes and head time, and can lose
// their power. It needs root.
//
//	test process                                 rack process
//	Rack, Disk ────────── calls on a socket ───► rackServer
//	filesystem ─► loop device ─► FUSE file ────► drive: pages in memory, one head
//
// The drives run in a second process, because a process can deadlock on a FUSE mount that it serves itself. That
// process is the test binary again, so TestMain must call Main. It outlives the test process, however that ends, and
// removes the rack's mounts and directory. The kernel then frees the loop devices.
//
// Each drive has one goroutine, which moves its head, and one lock. docs/internals/hdd.md describes the model,
// and power.go a power cut.
package hdd
