// Package liveness tells a replica that has failed from one whose disks are busy.
//
// A home that waits for a write pings the replica, which answers from memory. The replica is reported to the primary if
// it answers neither writes nor pings, or no write for so long that a queue does not explain it.
//
// Watch.Run starts one goroutine for each ping, and at most one for a node. Nothing survives a crash.
package liveness
