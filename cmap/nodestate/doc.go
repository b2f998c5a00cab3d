// Package nodestate is the control state as one node sees it: the newest view, the node's own configuration, and
// whether the node holds the lease that lets it answer from them.
//
// Every method is safe for concurrent use. Only Await, Reach and Watch block; the others answer from memory without a
// lock, because requests call them.
package nodestate
