// Package clusterspace turns what the targets report of their disks into the room of the cluster.
//
//	control.View, Disks ── Of ──▶ Survey ─┬─▶ api.Space and api.Room, as things are
//	                                      └─ Outlook, with the usage of the buckets ─▶ the room after a change
//
// The status, the metrics and the checks all read a Survey, and every figure of it comes from package room. Nothing here
// does I/O or knows a caller: whoever shows a result removes what its caller may not see.
package clusterspace
