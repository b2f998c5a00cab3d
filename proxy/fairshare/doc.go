// Package fairshare divides a node's public port between users.
//
//	request ─ one user and no limit? ─ yes ────────────────────────────────────────→ handler
//	                 └ no ─ verify the signature ─ rate limits ─ the user's queue ─→ handler
//
// The scheduler, the disks and the network all serve in order of arrival, so a request waits behind everything that was
// admitted before it. While several users are active, the node therefore admits only a window of requests: enough to keep
// it busy (window.go). The others wait here, where the order can be chosen (queue.go).
//
// Goroutines: Run hands out the places that have become free. It is woken through a pipe, because Go polls the network only
// when nothing is runnable: if each request woke the next, new requests would stay unread in their sockets.
//
// Locks: Sharer.mu guards the queue and the users, and nothing is locked under it. A single user without limits takes no
// lock. Nothing here survives a crash.
package fairshare
