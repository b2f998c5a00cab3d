// Package nodedir keeps who a node is in the node's directory, and decides at a start whether the node is new, is known, or
// has lost its state. It talks to no other node, except through Config.AskLine.
//
//	lock                    held for as long as the process uses the directory
//	node.json               the node's ids, its epoch and its peers (Record)
//	secret, secret.before   a cluster secret that was generated or that an earlier release stored, and those that such a release replaced
//	secret*.spare           a checksummed copy of each of those
//	secret.fingerprint      JSON: what tells a configured secret that is not stored from others
//	root-key                the generated root key, if no terminal could show it
//	control/                the control log (package raftlog)
//	control.spare           on a node alone, the same in one file that can be copied at any time
//	mirrored                the epoch of the last start that mirrored the directory on the mountpaths, twice
//	origin                  JSON: what tells this directory from a copy of it
//	ahead                   JSON: what the stores had from beyond the control state (AheadError)
//	isolated                empty: the node was restored, and has yet to find every node of its map
//	tls/                    the node's key and certificates (package clusterca)
//	restoring               a sealed copy of the control state, between force-new and the next start
//	root-key.reset          a request to replace the root keys (package rootreset)
//	incomplete              JSON: the node at each address of the bootstrap list, until all have joined
//
// A file that has a bad sector or does not decode is damaged. The start treats it as lost if the other nodes, the mountpaths or
// the configuration can supply it, and otherwise fails with the remedy. No other error changes a file.
//
// Each file is replaced whole. A start calls Lock, AwaitDrives, CheckSecret, Guard, LoadToStart, Identify, OpenSecret, OpenState,
// RecordSecret, BeginEpoch and OpenMirrors, in this order and from one goroutine. If it is killed after any of them, the next start succeeds.
package nodedir
