// Package bootstrap lets nodes that start with the same list of addresses form exactly one cluster.
//
// A node without a cluster asks every listed address for its status (package discovery), passes the answers to Decide,
// does what that returns, and repeats. It recognizes its own entry by the node id in the answer.
//
//	       every listed node is Empty,          every listed node has
//	       and this one is the founder          stored the id
//	Empty ─────────────────────────► Proposing ──────────────────► founds the cluster
//	  │    a listed node is Proposing
//	  └────────────────────────────► Accepted
//
//	in any phase: a listed node is a Member ─────────────────────► joins its cluster
//
// The founder is the first listed proxy that has a root key configured, or the first listed proxy if none has.
//
// # Safety
//
// Three rules hold.
//
//  1. A node stores at most one cluster id, and syncs it to disk before it reports it. Only a proposer gives its id
//     up again, to join a running cluster, and it has founded nothing then.
//  2. Only the node that generated an id founds that cluster, and only after each listed address has reported the id,
//     each from a different node.
//  3. A node that has been a member takes no part. It restarts from its own state, or waits to join. The id in its
//     directory or on a mountpath is enough for that.
//
// Suppose that cluster X was founded. By rule 2 every listed node had stored X before. A second cluster Y needs every
// listed node to report Y, and by rules 1 and 3 a node that still has its directory never does. So there is no second
// cluster while one listed node keeps its directory, whether that node is up, down or unreachable. The argument uses
// neither timeouts nor the choice of the founder, so it holds for any start order, delay or partition.
//
// A majority would not do. Of three nodes, one that was never reached and one that lost its directory would outvote
// the node that has the data. The round of Accepted is needed too: without it, a founder could admit an unlisted node,
// lose its directory before any listed node had joined, and find them all Empty again.
//
// # Progress
//
// The cluster forms once all listed nodes run and reach each other. A node that is killed resumes in its stored phase.
// If the founder loses its directory after another node has accepted and before one has joined, the nodes cannot tell
// whether the cluster exists. They wait, and the log says how to start over.
//
// # Goroutines
//
// Run serves the public port while it waits, and closes it before it returns.
package bootstrap
