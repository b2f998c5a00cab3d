// Package batch reads many objects, members and ranges as one tar stream, in the order of the request.
//
//	Start ─▶ authorize all ─▶ plan ─┬─ lane: this node ──┬─▶ in order ─▶ tar ─▶ WriteTo
//	                                ├─ lane: node B ─────┤
//	                                └─ lane: node C ─────┘
//	                  what no lane delivers ─▶ gate.Caller.Open, as a single read
//
// A lane asks one node for its share of the entries, in calls that return up to 1 MiB each. That node decrypts the
// objects and extracts the members. A lane is at most two replies ahead of the client.
//
// A lane announces the members that it will read from each shard. The node then keeps those shards open between the
// calls, in a session (sessions.go). The connected node does the same for the members that it reads singly.
//
// Lanes only make a batch fast. An entry that is too large for a reply, or that a node cannot read, is read singly, with
// the retries, the failover and the errors of any other read. After a node has failed or the map has changed, the
// remaining entries are planned again.
//
// A stream that fails ends inside a file (tar.go), because tar readers take an end between two files for success.
//
// A Batch belongs to one goroutine. Each lane has another, which ends before Close returns. A session belongs to the
// call that has taken it. sessions.mu is never held over I/O, nor together with the lock of a shard.
package batch
