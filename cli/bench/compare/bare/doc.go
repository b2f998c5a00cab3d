// Command bare is the floor of a comparison: a server on loopback that does only the work that no cluster can avoid.
//
//	PUT  compute MD5, send the bytes once to each replica over TLS, hash them there, append, sync
//	GET  read and verify the bytes here if this node is a replica, or else at a replica, over TLS
//
// It has no authentication, no metadata, no index on disk, no order among writes and no recovery. It cannot list.
// docs/internals/compare.md says how to read its figures.
package main
