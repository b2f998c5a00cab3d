// Package localstore is this node's target as requests reach it.
//
//	S3, REST, jobs ─► Store ────► lease ─► target ─► lease ─► event ─► reply
//	other targets ──► Receiver ─► target
//
// A Store adds the two rules that hold for every client operation: an answer counts only if the node still has its
// lease when the answer is ready, and a change is acknowledged only after its event is stored. A write is not begun
// without a lease either, because its version would come from a map that may be outdated. After a write that fails
// the second check, the outcome is unknown, as after any 503.
//
// Both types exist before the target has opened its disks, and on nodes that are not targets. They refuse requests
// until Attach. They take no lock, start no goroutine and keep nothing on disk.
//
// A Handover carries the commit of an upload to the key's new home. A body can take hours to arrive. If its slot has
// moved by then, the target that received it sends the extents to the new replica set (target/forward.go), and then
// asks the new home to commit them.
package localstore
